/** Canaries that need no other build: bugs that firedrill plants in the candidate itself. */

import { signatureOf } from '../../campaign/known-failures/signature.ts';
import type { System } from '../../engine/system.ts';
import { systemOf } from '../../engine/systems/known.ts';
import { type BuiltInCanary, ONLY_RESTART, withPlanted } from '../../plan/planted.ts';
import { isLost, type RunResult } from '../../plan/result.ts';
import { withoutFaults } from '../../plan/without.ts';
import { countText } from '../../report/explain/words.ts';
import { canaryRuns, type Hunt, openFailures } from './hunt.ts';
import type { GatePolicy } from './policy/policy.ts';
import type { HuntRecord } from './records.ts';
import { onRelease } from './upgrade-plans.ts';

/** The property that fails when the workload's answers contradict each other. */
const CHECK_OF_DATA = 'INV-WORKLOAD';

/** Old disks lose nearly all data, so a check that misses that three times will always miss it. */
const CALM_RUNS_MAX = 3;
const AS_CANARY = { isUrgent: true, isCanary: true } as const;

/** Where no durability is promised, a lost sync is no bug, but the reads must still be checked. */
export function builtInCanariesOf({ canaries, durability }: GatePolicy): BuiltInCanary[] {
  return [...new Set(canaries?.built_in?.map((id) => (durability === 'none' ? 'old-disks' : id)))];
}

/** After elections or changes of members, old disks would break the checks of the states before any data is read. */
async function* calmRuns(
  { work, stream, records: { shard } }: Hunt,
  system: System,
  record: HuntRecord,
): AsyncGenerator<RunResult> {
  if (shard.index !== shard.count - 1) return;
  for (let at = 0; at < Math.min(CALM_RUNS_MAX, work.policy.canaries!.seeds_max); at++) {
    const calm = withoutFaults(system.draw(work.from + at));
    const plan = system === work.upgrade?.system ? onRelease(calm, work.upgrade.to) : calm;
    const [control, planted] = await Promise.all([
      // A store without durability may keep all in memory. There the restart itself is the planted loss.
      stream.run(work.policy.durability === 'none' ? plan : withPlanted(plan, ONLY_RESTART), AS_CANARY),
      stream.run(withPlanted(plan, 'old-disks'), AS_CANARY),
    ]);
    if (control.result.verdict === 'passed') yield planted.result;
    else if (isLost(control.result)) record.hasLostRun = true;
    else record.builtIn!.control ??= signatureOf(control.result) || control.result.reason;
  }
}

export async function huntBuiltIn(system: System, id: BuiltInCanary, hunt: Hunt): Promise<void> {
  const builtIn: NonNullable<HuntRecord['builtIn']> = { unfired: 0 };
  const record: HuntRecord = { id, system: system.id, runs: 0, idle: 0, inconclusive: 0, builtIn };
  hunt.records.hunts.push(record);
  if (system.scope?.workload === undefined) return;
  // A crash does not show that the adapter's reads are checked, and one canary has to.
  const needsData = id === 'old-disks' || !builtInCanariesOf(hunt.work.policy).includes('old-disks');
  const runs =
    id === 'old-disks' ? calmRuns(hunt, system, record) : canaryRuns(hunt, system, (plan) => withPlanted(plan, id));
  for await (const result of runs) {
    record.runs++;
    const failures = openFailures(result, hunt.work);
    const failure = failures.find(({ finding }) => finding.property === CHECK_OF_DATA || !needsData);
    if (isLost(result)) record.hasLostRun = true;
    else if (!result.facts?.hasPlantedBugFired) builtIn.unfired++;
    else if (result.facts.hasReadFromMemory) {
      builtIn.remembers = true;
      return;
    } else if (failure !== undefined) {
      record.found = { result, failure: failure.exact, property: failure.finding.property };
      return;
    } else if (failures.length > 0) builtIn.noticed ??= failures[0]!.exact;
    else if (result.verdict !== 'passed') record.inconclusive++;
  }
}

const NO_PROMISE = 'if the store promises no durability, write "durability: none" in the policy';

/** Why such a canary was not found, with the remedy. `hunts` has its record from each shard. */
export function survivalText(hunts: readonly HuntRecord[]): string {
  const { id, system } = hunts[0]!;
  const sum = (countOf: (hunt: HuntRecord) => number): number =>
    hunts.reduce((total, each) => total + countOf(each), 0);
  const runs = sum((each) => each.runs);
  const passed = runs - sum(({ builtIn, inconclusive }) => builtIn!.unfired + inconclusive);
  const noticed = hunts.find(({ builtIn }) => builtIn!.noticed)?.builtIn?.noticed;
  if (systemOf(system).scope?.workload === undefined)
    return `${system} has no programs with a workload, so nothing checks its data; add \`workload\` and an adapter (docs/guides/your-log.md)`;
  const control = hunts.at(-1)!.builtIn!.control;
  if (runs === 0 && control !== undefined)
    return `a restart of all nodes ends in ${control} even without it; fix that, or ${NO_PROMISE}`;
  if (runs === 0) return `${system} has passed no plan to plant it in; fix the other failures first`;
  if (hunts.some(({ builtIn }) => builtIn!.remembers))
    return 'a read returned a value that the canary had taken from all disks; let the adapter return what the node answers, and nothing from its own memory';
  if (noticed !== undefined)
    return `it showed as ${noticed}, but no check of the data has failed; demand old-disks, and let the adapter's reads return what a node has, also if that is less than before`;
  if (id === 'no-sync' && sum(({ builtIn }) => builtIn!.unfired) === runs)
    return `${system} synced no file in ${countText(runs, 'run')}; turn its syncs on, or ${NO_PROMISE}`;
  if (passed === 0)
    return `its ${countText(runs, 'run')} proved nothing, or ended in an accepted failure; make the accepted failures more specific`;
  if (id === 'no-sync')
    return `${countText(passed, 'run')} passed although no sync worked; test power losses, and check that the adapter reads from the nodes, or ${NO_PROMISE}`;
  return `${countText(passed, 'run')} passed although the disks had lost nearly all writes; let the adapter return what the node answers, and nothing from its own memory`;
}
