import { DEFAULT_STRATEGY, strategyInAnySystem } from '../../campaign/strategy.ts';
import { addedSystems, plantedBugs } from '../../cluster/registry/registry.ts';
import { systemOf } from '../../engine/systems/known.ts';
import { countText } from '../../plan/count-text.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { isInShard } from '../../plan/shard.ts';
import type { ReportContext } from '../report/context.ts';
import type { Execute } from '../selfcheck/hunt.ts';
import { runMutants } from '../selfcheck/mutants.ts';
import { builtInCanariesOf, huntBuiltIn } from './built-in-canaries.ts';
import type { Hunt } from './hunt.ts';
import { huntRelease, huntRow } from './own-canaries.ts';
import type { CanaryRow, GateRecords } from './records.ts';
import type { Canary } from './rules/evidence.ts';

/** Seeds that are tried at a time. */
const BATCH = 8;

/** Looks for the known bugs that a policy names, to show that the tests can fail. */
export async function huntCanaries(hunt: Hunt): Promise<void> {
  const { work, records } = hunt;
  if (work.policy.canaries === undefined) return;
  const { releases = [], mutants = [], seeds_max: seedsMax } = work.policy.canaries;
  const ofReleases = [...new Set(releases)].flatMap((release) => {
    const owners = addedSystems().filter(({ own }) => own?.releases.includes(release));
    const tested = owners.filter(({ id }) => work.systems.has(id));
    return (tested.length > 0 ? tested : owners).map((system) => huntRelease(system, release, hunt));
  });
  // A web service beside a cluster needs none. If no system has a workload, their records say so.
  const clusters = [...work.systems].filter((id) => systemOf(id).scope?.workload);
  const planted = (clusters.length > 0 ? clusters : [...work.systems]).flatMap((system) =>
    builtInCanariesOf(work.policy).map((id) => huntBuiltIn(systemOf(system), id, hunt)),
  );
  const own = [...new Set(mutants)].filter((_, at) => isInShard(at, records.shard));
  await Promise.all([
    ...ofReleases,
    ...planted,
    huntMutants(own, seedsMax, hunt).then((rows) => records.mutants.push(...rows)),
  ]);
}

export function canaryRows(
  shards: readonly GateRecords[],
  ofCandidate: ReadonlySet<string>,
  context: ReportContext,
): CanaryRow[] {
  const hunts = Map.groupBy(
    shards.flatMap((each) => each.hunts),
    ({ id, system, builtIn }) => `${system} ${id} ${builtIn !== undefined}`,
  );
  return [
    ...shards.flatMap(({ mutants }) => mutants),
    ...[...hunts.values()].map((each) => huntRow(each, ofCandidate, context)),
  ];
}

function placeOf(system: string | undefined): string {
  if (addedSystems().some(({ id }) => id === system)) return `in ${system}`;
  const place = `in the built-in model ${system}`;
  return addedSystems().length === 0 ? place : `${place}, which says nothing about your system`;
}

export function foundText(canaries: readonly Canary[]): string {
  const found = `${canaries.filter(({ killed }) => killed).length} of ${countText(canaries.length, 'canary', 'canaries')} found`;
  const undecided = canaries.filter(({ isUndecided }) => isUndecided).length;
  return undecided === 0 ? found : `${found} and ${undecided} undecided`;
}

/** A line for each system with canaries, and how each of the user's releases has failed. */
export function canaryLines(canaries: readonly Canary[]): string[] {
  return [...Map.groupBy(canaries, ({ system }) => system)].flatMap(([system, own]) => [
    `${foundText(own)} ${placeOf(system)}`,
    ...own.flatMap(({ id, status, replay }) => (replay === undefined ? [] : [`  ${id}: ${status}`, `    ${replay}`])),
  ]);
}

/** Reports have no column for the system, so a mutant's status names it. */
export function withPlace(row: CanaryRow): CanaryRow {
  return row.part === 'release' || row.part === 'built-in'
    ? row
    : { ...row, status: `${row.status} ${placeOf(row.system)}` };
}

async function huntMutants(mutants: readonly string[], seedsMax: number, { stream, work }: Hunt): Promise<CanaryRow[]> {
  // Without ids, all mutants would be hunted.
  if (mutants.length === 0) return [];
  const scenarioPlan = (scenario: string, seed: number): RunPlan => work.source.plan(scenario, 'safe', seed);
  const options = {
    seedsMax,
    starts: 1,
    batch: BATCH,
    scenarioPlan,
    planOf: strategyInAnySystem(DEFAULT_STRATEGY),
  };
  const execute: Execute = (plans) =>
    Promise.all(plans.map(async (plan) => (await stream.run(plan, { isCanary: true })).result));
  const rows = await runMutants({ ...options, ids: mutants }, execute, () => {});
  return rows.map((row) => ({ ...row, system: plantedBugs().find(({ id }) => id === row.id)!.system }));
}
