/**
 * The window of a search is the number of its runs that may be under way at once. A run does not depend on the others in
 * its window, so a wider one keeps more workers busy, but learns later. It is stored, and never taken from `--jobs`.
 */
export const WINDOW_DEFAULT = 4;
export const WINDOW_MAX = 4_097;

/** A search waits for its oldest run, so it needs this many for each worker (scripts/measure/simulate-workers.mjs). */
const RUNS_PER_WORKER = 3;

/** A long search widens its window by itself. */
export const windowAt = (index: number, window: number): number =>
  Math.min(WINDOW_MAX, Math.max(window, Math.floor(index / 8) + 1));

/** The default for a search of a known size, which still lets it learn from its results several times over. */
export const windowFor = (runs: number): number => Math.max(WINDOW_DEFAULT, Math.floor(runs / 6));

/** The window to suggest for so many workers. Undefined if the present one has a run for each. */
export const widerWindow = (window: number, workers: number): number | undefined =>
  workers > window ? Math.min(WINDOW_MAX, RUNS_PER_WORKER * workers) : undefined;
