/** What a replay of Linux programs says beside its own run: how it differs from its recording, and how the pack's run ended. */

import { differenceInReruns, differingLineOf } from '../../campaign/settle/differing-call.ts';
import type { RunOptions } from '../../engine/run.ts';
import { countText } from '../../plan/count-text.ts';
import type { RunResult } from '../../plan/result.ts';
import { plainText } from '../../report/plain-text.ts';
import { withoutData } from '../../report/recording/calls.ts';
import type { SavedRun } from '../../report/recording/load.ts';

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
  const { items, leftOut } = saved.calls();
  return differingLineOf(
    items.map(({ line }) => withoutData(line)),
    leftOut,
    heard.map(withoutData),
  );
}

export function packLines(
  { reproduced }: OnPack,
  { traceHash, events, verdict }: RunResult,
  saved: SavedRun | undefined,
): string[] {
  const headline = reproduced ? saved?.summary.account.explanation.headline : undefined;
  return [
    reproduced
      ? `reproduced with the bundle's own programs: hash ${traceHash}, ${countText(events, 'event')}. --pack shows that run.`
      : `With the bundle's own programs, the run differs from the bundle's: it ends as ${verdict}, with the hash ${traceHash}.`,
    ...(headline === undefined ? [] : [`  ${headline}`]),
    'Now the plan runs on the programs of this machine.',
  ].map(plainText);
}
