import type { Extent } from '../../campaign/workers/tasks.ts';
import { plainText } from '../../report/plain-text.ts';

/** What has happened so far in a long command. */
export interface ProgressState extends Extent {
  readonly label: string;
  readonly total: number;
  readonly done: number;
  /** The latest run, in a few words. */
  readonly latest: string;
  /** How many parts are made at a time. Before each worker has ended one, the time so far says too little. */
  readonly atOnce?: number;
  /** How long the rest will take. By default it follows from the pace so far. */
  readonly left?: string;
}

const BAR_CELLS = 30;

/** A bar in brackets; an empty one where nothing is to be done. */
export function barText(done: number, total: number): string {
  const filled = total <= 0 ? 0 : Math.floor((BAR_CELLS * Math.min(done, total)) / total);
  return `[${'#'.repeat(filled)}${'.'.repeat(BAR_CELLS - filled)}]`;
}

const countOf = ({ total, done, left }: ProgressState): string => `${done}/${total}${left ? ` (${left})` : ''}`;

/** A bar, the count and the latest run. */
export function runLines(state: ProgressState): string[] {
  return [plainText(`${state.label} ${barText(state.done, state.total)} ${countOf(state)} ${state.latest}`)];
}

/** The same for a log. */
export function runLine(state: ProgressState): string {
  return `${state.label} ${countOf(state)}${state.latest === '' ? '' : `: ${state.latest}`}`;
}
