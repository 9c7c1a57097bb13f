/** How far a retest has come, and what lets the next one go on from there. */
import { countText } from '../../../plan/count-text.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import type { AcceptedFailure } from '../../known-failures/failure-key.ts';
import type { Setting } from './setting.ts';

/** The runs that retests of one failure have made on this build. */
export interface KeptRuns {
  /** How many results have come from earlier runs. */
  readonly taken: number;
  /** How many runs of earlier retests nobody has asked for yet. */
  readonly unused: number;
  /** The real time of each kept run. */
  readonly wallTimesMs: readonly number[];
  /** Makes the run only if it is not kept. */
  resultOf(plan: RunPlan, endsAtMs?: number): Promise<RunResult>;
}

/** Undefined where no runs can be kept. */
export type Keeping = (stem: RunPlan, acceptedFailures: readonly AcceptedFailure[]) => KeptRuns | undefined;

export interface Progress {
  readonly runs: number;
  /** About how many runs a pass takes, with those that are made. */
  readonly needed: number;
  /** A retest of this build with `--resume` will find runs of this one. */
  readonly canGoOn: boolean;
}

export interface RetestRunner extends Setting {
  readonly keeping?: Keeping | undefined;
  /** The real time of the stored plan's run, if that has been made already. */
  readonly ownMs?: number | undefined;
  /** Is called at the start of a retest, and after each run. */
  onProgress?(progress: Progress): void;
}

export const shareText = ({ runs, needed }: Pick<Progress, 'runs' | 'needed'>): string =>
  `${runs} of about ${countText(needed, 'run')}`;

export const goingOnText = ({ canGoOn }: Progress): string =>
  canGoOn ? '; with --resume, the next retest of this build goes on from there' : '';

/** What Ctrl-C prints of the retest that is under way. */
export function progressLines(progress: Progress | undefined): string[] {
  if (progress === undefined) return [];
  return [
    `the retest has made ${shareText(progress)} without the failure, which shows no fix yet${goingOnText(progress)}`,
  ];
}

function timeText(ms: number): string {
  const seconds = Math.max(1, Math.round(ms / 1_000));
  return seconds < 100 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
}

export interface Cost {
  /** The real time of one run. */
  readonly runMs: number;
  readonly width: number;
  readonly leftMs: number;
}

/** What a retest says once the stored plan has passed, and whenever that has become wrong. `kept` of the runs that are left need not be made. */
export function costText({ runs, needed }: Progress, kept: number, { runMs, width, leftMs }: Cost): string {
  const left = Math.max(0, needed - runs - kept);
  const ms = Math.ceil(left / width) * runMs;
  return [
    `the retest needs about ${countText(needed, 'run')}`,
    ...(kept > 0 ? [`${kept} more ${kept === 1 ? 'is' : 'are'} kept from an earlier command`] : []),
    ...(left > 0 ? [`the ${left} still to make will take about ${timeText(ms)}`] : []),
    ...(ms > leftMs ? ['that is more than its time limit, which --for raises'] : []),
    ...(left > 0 ? ['that number may still grow'] : []),
  ].join('; ');
}
