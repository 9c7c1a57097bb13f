/**
 * Releases before 0.6.0 gave some failures other names, and users have stored those. Only a run can tell which name such
 * a release would have given. So runs work that out, but only after a reader has met a file that may need it.
 */

/** A config may have loaded another copy of firedrill than the command did. */
const shared = globalThis as unknown as Record<symbol, boolean | undefined>;
const WANTED = Symbol.for('firedrill.formerNames');
const IN_FIRST_RUN = Symbol.for('firedrill.formerNamesInFirstRun');

export const areFormerNamesWanted = (): boolean => shared[WANTED] === true || shared[IN_FIRST_RUN] === true;

/** It holds for the rest of this process, and for the runs that it hands to workers. It changes no run and no hash. */
export function wantFormerNames(areWanted = true): void {
  shared[WANTED] = areWanted;
}

/** The run without faults comes before any such file is read, and its failure is cached for later commands. */
export function withFormerNames<Result>(firstRun: () => Promise<Result>): Promise<Result> {
  shared[IN_FIRST_RUN] = true;
  return firstRun().finally(() => {
    shared[IN_FIRST_RUN] = false;
  });
}

/** For a bundle, a campaign or an attestation, which says what wrote it. */
export function noteWriter(firedrill: unknown): void {
  if (/^0\.[0-5]\./.test(`${firedrill}`)) wantFormerNames();
}

/** Corpus files and lists of accepted failures name no release. Those of version 1 may have former names. */
export function noteVersion(version: 1 | 2): void {
  if (version === 1) wantFormerNames();
}

/** A name that is stored now may come from an older file. */
export const versionForNames = (): 1 | 2 => (areFormerNamesWanted() ? 1 : 2);
