/** A gate retests the stored failures of the systems that it has run, and names the other entries of the corpus. */

import { type CorpusEntry, type KeptEntry, storedFailure } from '../../campaign/known-failures/corpus.ts';
import { plannedRuns } from '../../campaign/reduce/retest/experiments.ts';
import { isRetested, type Retest, retest, retestText } from '../../campaign/reduce/retest/retest.ts';
import type { Execute } from '../../campaign/reduce/runner.ts';
import { WINDOW_DEFAULT } from '../../campaign/search/window.ts';
import { announceWait } from '../../campaign/workers/run-progress.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { isInShard, type Shard } from '../../plan/shard.ts';
import { checkPlanNames } from '../../scenarios/selection/plan-files.ts';
import type { Reason } from '../verdict/rules.ts';
import { reason } from '../verdict/rules.ts';
import { FIRST_PLACE, type GateRecords } from './records.ts';
import type { RunStream } from './stream.ts';
import { onRelease, UPGRADE_SCENARIOS } from './upgrade-plans.ts';
import type { GateWork } from './work.ts';

/** Why the gate leaves an entry out, or '' if it retests it. */
function omissionOf({ expect, plan }: CorpusEntry, systems: ReadonlySet<string>): string {
  if (!systems.has(plan.system)) return `because the gate has no run of ${plan.system}`;
  return expect === 'passes' && isRetested(plan) ? '' : 'because only corpus run replays such plans';
}

function omissionLine(omission: string, entries: readonly KeptEntry[]): string {
  const names = entries.map(({ name }) => name).join(', ');
  return `not retested, ${omission}: corpus ${entries.length === 1 ? 'file' : 'files'} ${names}`;
}

const groupsOf = ({ corpus, systems }: GateWork): Map<string, KeptEntry[]> =>
  Map.groupBy(corpus, ({ entry }) => omissionOf(entry, systems));

/** For each entry that this shard retests, about how many runs a pass takes. */
export function plannedRetests(work: GateWork, shard: Shard): number[] {
  const entries = (groupsOf(work).get('') ?? []).filter((_, number) => isInShard(number, shard));
  return entries.map(({ entry }) => plannedRuns(storedFailure(entry)));
}

/** The entries take turns, and their runs go first, because each has a limit of real time. `others` are the rest of the gate. */
export async function retestCorpus(
  work: GateWork,
  stream: RunStream,
  records: GateRecords,
  others: Promise<unknown>,
  onEntryEnd: () => void,
): Promise<void> {
  const { upgrade, policy, acceptedFile } = work;
  const onCandidate = (plan: RunPlan): RunPlan =>
    plan.system === upgrade?.system.id && !UPGRADE_SCENARIOS.includes(plan.scenario)
      ? onRelease(plan, upgrade.to)
      : plan;
  const execute: Execute = (plans, endsAtMs) => {
    const how = { isUrgent: true, isRetest: true, endsAtMs };
    return Promise.all(plans.map(async (plan) => (await stream.run(onCandidate(plan), how)).result));
  };
  const acceptedFailures = [...acceptedFile.inForce, ...policy.waivers];
  const forMs = policy.corpus_time && policy.corpus_time / 1_000;
  // A retest may make more runs than it needs. They count for the coverage of code, which must not depend on the workers.
  const width = policy.coverage?.functions === undefined ? stream.workers : WINDOW_DEFAULT;
  let isAlone = false;
  const alone = Promise.allSettled([others]).then(() => (isAlone = true));
  const entries = groupsOf(work).get('') ?? [];
  const failing: { readonly plan: RunPlan; readonly place: number }[] = [];
  for (const [number, { name, entry }] of entries.entries()) {
    if (!isInShard(number, records.shard)) continue;
    checkPlanNames(entry.plan, `${name}: plan`);
    announceWait(`retesting corpus file ${name} with variations of its plan; corpus_time in the policy limits that`);
    const release = entry.plan.system === upgrade?.system.id ? upgrade.to : undefined;
    const attempt = (): Promise<Retest> =>
      retest(storedFailure(entry), { execute, width, forMs, acceptedFailures, release });
    const wasAlone = isAlone;
    const first = await attempt();
    // Time that went to the gate's other runs must not cost the verdict.
    const tested = first.isOutOfTime && !wasAlone ? await alone.then(attempt) : first;
    onEntryEnd();
    const text = `corpus file ${name}: ${retestText(tested)}`;
    // The failure runs again, and is then accepted or reported like any other. If it does not repeat, it must still count.
    const place = FIRST_PLACE.retests + tested.others.length * entries.length + number;
    const again = tested.failure && (await stream.settle(tested.failure.result.plan, place));
    const hasAnswer = tested.answer === 'passes' || again?.result.verdict === 'failed';
    records.retests.push({ name, text, ...(!hasAnswer && { reason: reason('verdict-not-allowed', text) }) });
    for (const [at, { plan }] of tested.others.entries())
      failing.push({ plan, place: FIRST_PLACE.retests + at * entries.length + number });
  }
  await Promise.all(failing.map(({ plan, place }) => stream.settle(plan, place)));
}

export function judgedCorpus(
  work: GateWork,
  shards: readonly GateRecords[],
): { readonly lines: string[]; readonly reasons: Reason[] } {
  const all = shards.flatMap(({ retests }) => retests);
  const retests = work.corpus.flatMap(({ name }) => all.filter((each) => each.name === name));
  const omitted = [...groupsOf(work)].flatMap(([omission, entries]) =>
    omission === '' ? [] : omissionLine(omission, entries),
  );
  return {
    lines: [...retests.flatMap((each) => (each.reason === undefined ? each.text : [])), ...omitted],
    reasons: retests.flatMap((each) => each.reason ?? []),
  };
}
