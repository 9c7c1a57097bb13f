import { plainText } from '../../report/plain-text.ts';

/** What has happened so far in a long command. */
export interface ProgressState {
  readonly label: string;
  readonly total: number;
  readonly done: number;
  /** The latest run, in a few words. */
  readonly latest: string;
}

const BAR_CELLS = 30;

/** A bar in brackets; an empty one where nothing is to be done. */
export function barText(done: number, total: number): string {
  const filled = total <= 0 ? 0 : Math.floor((BAR_CELLS * done) / total);
  return `[${'#'.repeat(filled)}${'.'.repeat(BAR_CELLS - filled)}]`;
}

/** A bar, the count and the latest run. */
export function runLines({ label, total, done, latest }: ProgressState): string[] {
  return [plainText(`${label} ${barText(done, total)} ${done}/${total} ${latest}`)];
}
