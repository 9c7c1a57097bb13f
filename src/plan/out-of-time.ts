/** A run has been cut off, so it has no result. The message names the run. */
export class OutOfTime extends Error {
  constructor(run: string) {
    super(`the time of --for ended during ${run}`);
    this.name = 'OutOfTime';
  }
}

/** For a `catch` that can do without the run. */
export function ignoreOutOfTime(error: unknown): undefined {
  if (!(error instanceof OutOfTime)) throw error;
  return undefined;
}
