/** The beginning of the name of each part of a build that is the digest of a key of the definition. */
export const KEY_PART = 'the key ';

/** Likewise for what the cluster adds to a pod, and for each part of the manifests that runs do without. */
export const POD_PART = 'the limits, policies and groups of the pod ';
export const NOT_SIMULATED = 'not simulated: ';
