/** A user's canaries: releases of their system that the gate's own plans must fail. */

import { signatureOf } from '../../campaign/known-failures/signature.ts';
import { saveBundle } from '../../campaign/storage/bundles/bundle.ts';
import { commandFor } from '../../campaign/target-words.ts';
import type { System } from '../../engine/system.ts';
import { systemOf } from '../../engine/systems/known.ts';
import { countText } from '../../plan/count-text.ts';
import { isLost, type RunResult } from '../../plan/result.ts';
import { scenarioName } from '../../plan/run-name.ts';
import { unlessUserError } from '../../plan/user-error.ts';
import { withoutFaults } from '../../plan/without.ts';
import type { ReportContext } from '../report/context.ts';
import { survivalText } from './built-in-canaries.ts';
import { canaryRuns, type Hunt, openFailures } from './hunt.ts';
import type { CanaryRow, HuntRecord } from './records.ts';
import type { Canary } from './rules/evidence.ts';
import { onRelease } from './upgrade-plans.ts';

export function replayOf(result: RunResult, { reports, engine }: ReportContext): Pick<Canary, 'replay'> {
  const bundle = unlessUserError(() => saveBundle(`${reports}/canaries`, result, engine.versions), null);
  return bundle === null ? {} : { replay: commandFor('replay', bundle) };
}

function rowOf({ id, system, builtIn }: HuntRecord, runs: number, status: string, failed?: RunResult): CanaryRow {
  const [seeds, spentUs] = failed === undefined ? [-1, -1] : [runs, failed.virtualUs];
  return {
    id,
    system,
    part: builtIn ? 'built-in' : 'release',
    property: failed?.property ?? '',
    killed: failed !== undefined,
    killingSeed: failed?.plan.seed ?? -1,
    status,
    runs,
    fired: runs,
    medianSeeds: seeds,
    p95Seeds: seeds,
    maxSeeds: seeds,
    medianVirtualUs: spentUs,
    p95VirtualUs: spentUs,
    maxVirtualUs: spentUs,
  };
}

/** A release that cannot even start fails every test, and so says nothing about these tests. */
function hasWorked({ firstRun }: System, { acknowledged }: RunResult): boolean {
  return acknowledged > 0 || firstRun?.acknowledged === 0;
}

/** Where no operations are recorded, only a run without faults can show whether the release works at all. */
async function isBroken({ acknowledged, plan }: RunResult, { stream }: Hunt): Promise<boolean> {
  if (acknowledged > 0) return false;
  const calm = await stream.run(withoutFaults(plan), { isUrgent: true, isCanary: true });
  return calm.result.property === 'INV-RECOVERS' || calm.result.property === 'INV-NO-EXCEPTION';
}

export async function huntRelease(system: System, release: string, hunt: Hunt): Promise<void> {
  const record: HuntRecord = { id: release, system: system.id, runs: 0, idle: 0, inconclusive: 0 };
  hunt.records.hunts.push(record);
  for await (const result of canaryRuns(hunt, system, (plan) => onRelease(plan, release))) {
    record.runs++;
    const [failure] = openFailures(result, hunt.work);
    if (isLost(result)) record.hasLostRun = true;
    else if (!hasWorked(system, result)) record.idle++;
    else if (result.verdict === 'inconclusive') record.inconclusive++;
    else if (failure !== undefined) {
      if (await isBroken(result, hunt)) record.isBroken = true;
      else record.found = { result, failure: failure.exact, property: failure.finding.property };
      return;
    }
  }
}

/**
 * `hunts` has the record of one canary from each shard. It is found if any of them has found it. `ofCandidate` has the
 * signatures with which the candidate itself has failed the gate.
 */
export function huntRow(
  hunts: readonly HuntRecord[],
  ofCandidate: ReadonlySet<string>,
  context: ReportContext,
): CanaryRow {
  const canary = hunts[0]!;
  const { system, builtIn } = canary;
  const sum = (key: 'runs' | 'idle' | 'inconclusive'): number => hunts.reduce((total, each) => total + each[key], 0);
  const survived = (status: string): CanaryRow => rowOf(canary, sum('runs'), status);
  const undecided = (status: string): CanaryRow => ({ ...survived(status), isUndecided: true });
  if (hunts.some(({ isBroken }) => isBroken))
    return survived('it crashes or stays down even without faults, so it says nothing about the tests');
  const [first] = hunts.filter(({ found }) => found).sort((one, other) => one.runs - other.runs);
  if (first?.found !== undefined) {
    const { result, failure, property } = first.found;
    if (builtIn && ofCandidate.has(signatureOf(result)))
      return undecided(`it failed with ${failure}, but so does the unchanged ${system}; fix that first`);
    const where = hunts.length > 1 ? ` of shard ${hunts.indexOf(first) + 1}` : '';
    const status = `${system} failed in run ${first.runs} (${scenarioName(result.plan.scenario)})${where}: ${failure}`;
    return { ...rowOf(canary, first.runs, status, result), ...replayOf(result, context), foundBy: property };
  }
  if (hunts.some(({ hasLostRun }) => hasLostRun))
    return { ...survived('one of its runs crashed or hung its worker'), hasLostRun: true };
  if (sum('runs') === 0 && ofCandidate.size > 0 && (!builtIn || systemOf(system).scope?.workload))
    return undecided(`${system} has passed no plan to try it on; fix the other failures first`);
  if (builtIn) return survived(survivalText(hunts));
  const why = sum('idle') === 0 ? '' : `, and in ${sum('idle')} of them it completed no operation`;
  const open = sum('inconclusive') === 0 ? '' : `; ${sum('inconclusive')} of its runs proved nothing`;
  return survived(`it ran ${countText(sum('runs'), 'plan')} that the candidate of ${system} has passed${why}${open}`);
}
