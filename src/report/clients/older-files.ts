/** A shard said this if there were more shards than seeds. */
export function hadNoSeed(nothingTested: string): boolean {
  return nothingTested === NO_RUN;
}

export const NO_RUN = 'nothing was tested: the campaign has no run';

/** Up to version 9, the database kept only the lines of a search for races. */
export function hadTriedRaces(lines: readonly string[]): boolean {
  return lines[0]?.startsWith('The search for races tried nothing') === false;
}
