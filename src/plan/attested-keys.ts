/** The beginning of the name of each part of a build that is the digest of a key of the definition. */
export const KEY_PART = 'the key ';
export const isKey = (name: string): boolean => name.startsWith(KEY_PART);

/** Likewise for what the cluster adds to a pod, and for each part of the manifests that runs do without. */
export const POD_PART = 'the limits, policies and groups of the pod ';
export const NOT_SIMULATED = 'not simulated: ';

/** Likewise for a Node service's code, and for what its requests for modules lead to in the run without faults. */
export const [CODE_PART, MODULES_PART] = ['the code of ', 'the resolved modules of '];

/** Among the files of a build, these follow a path that a program has only asked about, and a folder that it has listed. */
export const [LOOKED_FOR, LISTED] = [' (looked for)', ' (listed)'];
/** This follows the request of a Node program for a module. */
export const RESOLVED = ' (resolved)';
export const isLookup = (name: string): boolean => [LOOKED_FOR, LISTED, RESOLVED].some((use) => name.endsWith(use));

/** Joins the parts of the answer to a lookup. */
export const ANSWER_PARTS = '; ';

/** These take the place of a digest. No build matches a file of which the runs have seen two versions. */
export const [MISSING, CHANGED] = ['missing', 'changed while the gate ran'];
