/** TCP may split any message, so a split read is no fault of a plan. A failure can need one all the same. */

import { shortestPrefix } from '../../../campaign/reduce/shrink/prefix.ts';
import type { FailedRun } from '../../../engine/narrator.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { type Shown, shownBy } from '../../../plan/same-failure.ts';
import { ignoreUserError } from '../../../plan/user-error.ts';
import type { Decision } from '../../../sim/decisions.ts';
import { MS } from '../../../sim/time.ts';
import { type Run, resultOf } from './changed-runs.ts';

/** A program that takes a part for the whole message usually goes wrong at once. */
const NEAR_US = 20 * MS;

const isSplit = (decision: Decision): boolean => decision.kind === 'rarity' && decision.name === 'split-segment';

/** The place of the split read that the failure needs. If it needs faults, only a split just before its symptom is suspected. */
export async function neededSplit(
  { plan, records, finding }: FailedRun,
  symptomPlace: number,
  needsNoFault: boolean,
  run: Run,
): Promise<number | undefined> {
  const symptomUs = records[symptomPlace]?.atUs ?? finding.atUs;
  const fromUs = needsNoFault ? 0 : symptomUs - NEAR_US;
  if (!records.some(({ event, atUs }) => event?.type === 'split-read' && atUs >= fromUs && atUs <= symptomUs))
    return undefined;
  const taken = (await run(plan, { recording: false, recordDecisions: true }).catch(ignoreUserError))?.decisions ?? [];
  const splits = taken.filter(({ decision, atUs }) => isSplit(decision) && atUs >= fromUs);
  const shownOn = async (changed: RunPlan): Promise<Shown> => shownBy(await resultOf(changed, run), finding);
  const tryFirst = (count: number): Promise<Shown> => {
    const dropped = new Set(splits.slice(count));
    return shownOn({ ...plan, decisions: taken.filter((each) => !dropped.has(each)).map(({ decision }) => decision) });
  };
  if ((await tryFirst(0)) !== 'gone') return undefined;
  // A split also shifts the timing, on which any race depends.
  const { decisions: _listed, ...undecided } = plan;
  if (needsNoFault && (await shownOn({ ...undecided, rarities: false, seed: plan.seed === 1 ? 2 : 1 })) === 'same')
    return undefined;
  const { count } = await shortestPrefix(
    splits.length,
    splits.filter(({ atUs }) => atUs <= symptomUs).length,
    tryFirst,
  );
  const place = records.findIndex(
    ({ event, atUs }) => event?.type === 'split-read' && atUs === splits[count - 1]?.atUs,
  );
  return place < 0 ? undefined : place;
}
