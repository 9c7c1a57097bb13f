/** What a replay of Linux programs says beside its own run: how it differs from its recording, and how the pack's run ended. */

import {
  differenceInReruns,
  differingCallLines,
  differingLineOf,
  packedCalls,
} from '../../campaign/settle/differing-call.ts';
import type { RunOptions, RunOutcome } from '../../engine/run.ts';
import { countText } from '../../plan/count-text.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import type { RunResult } from '../../plan/result.ts';
import { headlineOf } from '../../report/explanation.ts';
import { plainText } from '../../report/plain-text.ts';
import { withoutData } from '../../report/recording/calls.ts';
import type { SavedRun } from '../../report/recording/load.ts';
import { SECOND } from '../../sim/time.ts';
import type { CommandOutput } from '../terminal/output.ts';

export interface OnPack {
  readonly reproduced: boolean;
  readonly hash: string;
  readonly verdict: string;
}

/** Without a recording, only further runs can show a differing call. `rerun` is undefined where they would all be equal. */
export async function callDifference(
  saved: SavedRun | undefined,
  heard: readonly string[],
  rerun: ((options: RunOptions) => Promise<unknown>) | undefined,
): Promise<string[]> {
  if (saved === undefined) return rerun === undefined ? [] : differenceInReruns(rerun);
  const {
    items,
    leftOut,
    gapsUs: [gapUs = Infinity],
  } = saved.calls();
  // Behind a gap, the numbers of the calls no longer agree.
  const beforeGap = (lines: readonly string[]): string[] =>
    lines.filter((line) => Math.round(Number.parseFloat(line) * SECOND) < gapUs).map(withoutData);
  return differingLineOf(beforeGap(items.map(({ line }) => line)), leftOut, beforeGap(heard));
}

const compared = (outcome: RunOutcome) => ({ result: outcome.result, ...packedCalls(outcome) });

/** For two runs of one replay that differ from each other. */
export function showUnsteady(first: RunOutcome, second: RunOutcome, out: CommandOutput): number {
  const [one, other] = [first, second].map(({ result }) => `${result.verdict} with the hash ${result.traceHash}`);
  const lines = [
    `The plan ran twice here. The first run ended as ${one}, and the second as ${other}.`,
    ...differingCallLines(compared(first), compared(second)),
    'NOT REPRODUCED: the same build gave another run',
  ];
  out.stdout(`${lines.map(plainText).join('\n')}\n`);
  return EXIT.nondeterminism;
}

export function packLines(
  { reproduced }: OnPack,
  { traceHash, events, verdict }: RunResult,
  saved: SavedRun | undefined,
): string[] {
  const headline = reproduced ? saved && headlineOf(saved.summary.account.explanation) : undefined;
  return [
    reproduced
      ? `reproduced with the bundle's own programs: hash ${traceHash}, ${countText(events, 'event')}. --pack shows that run.`
      : `With the bundle's own programs, the run differs from the bundle's: it ends as ${verdict}, with the hash ${traceHash}.`,
    ...(headline === undefined ? [] : [`  ${headline}`]),
    'Now the plan runs on the programs of this machine.',
  ].map(plainText);
}
