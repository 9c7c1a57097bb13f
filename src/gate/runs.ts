import { createHash } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { activeConfig } from '../campaign/active-config.ts';
import { differingCallLines } from '../campaign/differing-call.ts';
import type { GateRun, RequiredGroup } from '../campaign/gate/evidence.ts';
import { runFurtherSeeds } from '../campaign/gate/further-seeds.ts';
import type { GatePolicy } from '../campaign/gate/policy.ts';
import { onRelease, type Upgrade, upgradePlans } from '../campaign/gate/upgrade-plans.ts';
import { CampaignOrder } from '../campaign/order.ts';
import type { Pool, PoolRun } from '../campaign/pool.ts';
import { NONDETERMINISM } from '../campaign/run-row.ts';
import { deriversOfStrategy } from '../campaign/search/derivers.ts';
import { runSearch } from '../campaign/search/loop.ts';
import { Search } from '../campaign/search/search.ts';
import { type SecondRuns, sameOutcome, serialisedPlan } from '../campaign/second-run.ts';
import { signatureOf } from '../campaign/signature.ts';
import { DEFAULT_NAMES, GENERATION, strategyOf } from '../campaign/strategy.ts';
import { drawnId } from '../cluster/registry/drawn.ts';
import { addedSystems, FIRST_SYSTEM_ID, systemOf } from '../cluster/registry/registry.ts';
import type { Outcome } from '../engine/deriver.ts';
import type { System } from '../engine/system.ts';
import { isBuiltIn } from '../engine/systems/known.ts';
import { isExpected } from '../plan/expected.ts';
import type { RunPlan, Variant } from '../plan/plan.ts';
import type { RunResult } from '../plan/result.ts';
import { againOf } from '../results/context.ts';
import type { ScenarioEntry, ScenarioSource } from '../scenarios/selection/scenario-source.ts';
import { SEED_MAX } from '../scenarios/selection/select.ts';

/** One run of a gate with what is judged of it. */
export interface GatedRun {
  readonly result: RunResult;
  /** What a replay of its plan gives, where the gate judged it by more than that. */
  readonly replayed: RunResult;
  readonly run: GateRun;
  readonly wallMs: number;
}

/** Which seeds a gate tries: a function of the commit under test, so that a commit cannot be tried until it passes. */
export function gateSeed(commit: string, count: number): number {
  const word = createHash('sha256').update(`firedrill gate ${commit}`).digest().readUInt32BE(0);
  return word % Math.max(1, SEED_MAX - count);
}

/** The variants of the scenarios that a policy requires, in the order of the scenarios. */
export function requiredGroups({ rehearsals }: GatePolicy, source: ScenarioSource): RequiredGroup[] {
  if (rehearsals === undefined) return [];
  const { systems = [], scenarios = [], variants, profiles } = rehearsals;
  const wanted = (entry: ScenarioEntry): boolean =>
    !entry.variants.includes('swarm') && (systems.includes(entry.system) || scenarios.includes(entry.id));
  return source
    .list()
    .filter(wanted)
    .flatMap(({ id, variants: own }) =>
      own.flatMap((variant) => {
        if (variant === 'swarm' || !variants.includes(variant)) return [];
        const declared = source.plan(id, variant, 1).profile;
        return (profiles ?? [declared]).map((profile) => ({ scenario: id, variant, profile }));
      }),
    );
}

/**
 * The plans of the required rehearsals. A variant that fails on some seeds only also runs its pinned one. A literal variant
 * is judged by what it declares of the profile. A safe one has to pass: a known defect opens no gate without a waiver.
 */
export function rehearsalPlans(
  groups: readonly RequiredGroup[],
  from: number,
  count: number,
  source: ScenarioSource,
): RunPlan[] {
  return groups.flatMap(({ scenario, variant, profile }) => {
    const there = source.expectedIn?.(scenario, variant as Variant, profile);
    const planOf = (seed: number): RunPlan => {
      const plan = source.plan(scenario, variant as Variant, seed);
      if (plan.profile === profile) return plan;
      return { ...plan, profile, ...(variant === 'literal' && there !== undefined && { expectedFailure: there }) };
    };
    const plans = Array.from({ length: count }, (_, index) => planOf(from + index));
    const declared = plans[0]?.expectedFailure ?? there;
    return declared?.seeds === 'some' ? [...plans, planOf(declared.pinned)] : plans;
  });
}

/** The plans that a gate with an upgrade judges, and the twins of its rehearsals on the last release. */
export function withUpgrade(
  rehearsals: readonly RunPlan[],
  upgrade: Upgrade | null,
  from: number,
): { readonly judged: readonly RunPlan[]; readonly twins: readonly RunPlan[] } {
  if (upgrade === null) return { judged: rehearsals, twins: [] };
  const { id, own } = upgrade.system;
  const ofCandidate = (plan: RunPlan): RunPlan =>
    plan.system === id && upgrade.to !== own!.replicated!.release ? onRelease(plan, upgrade.to) : plan;
  const compared = rehearsals.filter(({ system, variant }) => system === id && variant === 'safe');
  return {
    judged: [...rehearsals.map(ofCandidate), ...upgradePlans(upgrade, from)],
    twins: compared.map((plan) => onRelease(plan, upgrade.from)),
  };
}

/** Each kind of upgrade must have a run with a verdict, whatever share of inconclusive runs the policy allows. */
export function upgradeGroups(upgrade: Upgrade | null): RequiredGroup[] {
  const plans = upgrade === null ? [] : upgradePlans({ ...upgrade, seeds: 1 }, 1);
  return plans.map(({ scenario, variant, profile }) => ({ scenario, variant, profile }));
}

/** The systems whose plans a policy has drawn: the one that it names, else all of the user's, else the first built-in one. */
export function drawnSystems({ drawn, rehearsals }: GatePolicy): readonly System[] {
  const named = drawn?.system ?? rehearsals?.systems?.[0];
  if (named !== undefined) return [systemOf(named)];
  const problem = activeConfig()?.problem;
  if (problem !== undefined && drawn !== undefined) throw problem;
  return addedSystems().length > 0 ? addedSystems() : [systemOf(FIRST_SYSTEM_ID)];
}

/** How drawn plans are tried: strategy by strategy, so many seeds of each or for so long. */
export interface DrawnOptions {
  readonly drawn: NonNullable<GatePolicy['drawn']>;
  readonly systems: readonly System[];
  readonly from: number;
  readonly jobs: number;
  /** The plan of a seed where a configuration is tried; null: the strategies draw. */
  readonly planOf: ((seed: number) => RunPlan) | null;
}

/** A configuration is tried with plans of the plain generator: only that one draws for any number of replicas. */
const CONFIGURED = ['swarm'] as const;

/** A gate's searches recall no campaign and do not branch. They derive only the runs that the system itself asks for. */
function searchesOf({ drawn, systems, from, planOf }: DrawnOptions): Search[] {
  return (planOf === null ? drawn.strategies : CONFIGURED).flatMap((name) =>
    systems.map((system) => {
      const order = new CampaignOrder(
        [{ scenario: drawnId(system.id), variant: 'swarm' }],
        from,
        from + (drawn.seeds ?? SEED_MAX) - 1,
      );
      const derivers = DEFAULT_NAMES.includes(name) ? system.derivers?.() : deriversOfStrategy(system, name);
      return new Search(order, planOf ?? strategyOf(name, { system }), derivers ?? []);
    }),
  );
}

interface Replacing {
  readonly waivedMax: number;
  run(plans: readonly RunPlan[]): Promise<unknown>;
  /** Whether an accepted failure has ended the run of this plan before its data was read back. */
  isCutShort(plan: RunPlan): boolean;
}

/** To be called after `runDrawn`. Returns how many further seeds have run. A search for a time has no number to keep up. */
export async function replaceCutShort({ drawn, systems, from }: DrawnOptions, how: Replacing): Promise<number> {
  const { seeds = 0, strategies } = drawn;
  let further = 0;
  for (const system of systems.filter(({ id }) => !isBuiltIn(id)))
    for (const name of strategies) {
      const planOf = strategyOf(name, { system });
      const plansAt = (places: readonly number[]): RunPlan[] => places.map((at) => planOf((from + at) % SEED_MAX));
      const cutShort = plansAt([...Array(seeds).keys()]).filter(how.isCutShort).length;
      further += await runFurtherSeeds({ seeds, cutShort, waivedMax: how.waivedMax }, async (places) => {
        const plans = plansAt(places);
        await how.run(plans);
        return plans.filter(how.isCutShort).length;
      });
    }
  return further;
}

/** Runs the searches in turns, and returns how many seeds each has run at least. */
export async function runDrawn(
  options: DrawnOptions,
  execute: (plans: readonly RunPlan[]) => Promise<readonly (Outcome | undefined)[]>,
): Promise<number> {
  const { seeds, time } = options.drawn;
  const searches = searchesOf(options);
  const beganMs = performance.now();
  const endsMs = beganMs + (time ?? 0) / 1_000;
  const counts = searches.map(() => 0);
  let done = 0;
  while (seeds === undefined ? performance.now() < endsMs : done < seeds) {
    // A batch cannot be cut short, so a turn gets only the seeds that fit into half of the time that is left.
    const fitting = Math.floor((done * (endsMs - performance.now())) / (2 * (performance.now() - beganMs + 1)));
    const step = seeds === undefined ? Math.max(options.jobs, Math.min(done, fitting, GENERATION)) : GENERATION;
    done = Math.min(seeds ?? Infinity, done + step);
    for (const [place, search] of searches.entries())
      await runSearch(search, {
        width: () => 1,
        // Derived runs come on top of the seeds, and must not make a batch longer.
        batch: () => step,
        isOver: () =>
          (done !== seeds && search.seeds >= done) ||
          (seeds === undefined && counts[place]! > 0 && performance.now() >= endsMs),
        async run(slots) {
          counts[place]! += slots.filter(({ derived }) => derived === undefined).length;
          const outcomes = await execute(slots.map((slot) => search.planOf(slot)));
          for (const [at, outcome] of outcomes.entries()) if (outcome) search.report(slots[at]!, outcome);
        },
      });
  }
  return Math.min(done, ...counts);
}

/** Runs plans. Each new failure and a sample of the other runs are repeated from their serialised plans, and must end alike (R28). */
export async function runGated(
  pool: Pool,
  plans: readonly RunPlan[],
  offset: number,
  seconds: SecondRuns,
  heard?: (first: GatedRun) => void,
): Promise<GatedRun[]> {
  const first = await pool.run(plans, undefined, (run) => heard?.(gatedRun(run, null)));
  const twice = first.flatMap(({ result }, index) => (seconds.reasonFor(offset + index, result) ? [index] : []));
  const second = await pool.run(twice.map((index) => serialisedPlan(first[index]!.result.plan)));
  const again = new Map(twice.map((index, place) => [index, second[place]!]));
  return first.map((run, index) => gatedRun(run, again.get(index) ?? null));
}

export function gatedRun(first: PoolRun, second: PoolRun | null): GatedRun {
  const { result, wallMs } = first;
  const drifts = second !== null && !sameOutcome(result, second.result);
  const judged: RunResult = drifts
    ? { ...result, verdict: 'inconclusive', property: '', pending: 'it ended differently when it was run again' }
    : result;
  const { plan, verdict, property, alertToRecoveryUs } = judged;
  const { scenario, variant, profile, seed } = plan;
  const run: GateRun = {
    scenario,
    variant,
    profile,
    seed,
    derived: plan.derived,
    verdict,
    reason: drifts ? NONDETERMINISM : judged.reason,
    property,
    signature: drifts ? '' : signatureOf(judged),
    expected: !drifts && isExpected(judged),
    recoveryUs: alertToRecoveryUs,
    alerts: alertTimes(judged),
    again: againOf(plan),
    ...(drifts && {
      difference: differingCallLines(first, second)
        .map((line) => line.trim())
        .join(' '),
    }),
    ...placedFinding(judged),
  };
  return { result: judged, replayed: result, run, wallMs };
}

/** A failure that lies in one of the user's files is reported with that file and line. */
function placedFinding({ findings, property }: RunResult): Pick<GateRun, 'placed'> {
  const { place, step, alert, problem, value, printed, output } =
    findings.find((each) => each.property === property)?.args ?? {};
  if (place === undefined) return {};
  const subject = step === undefined ? `the alert ${alert} does not fire` : `the step ${step} fails`;
  const cause = String(printed ?? (step === undefined ? (problem ?? value ?? '') : `${problem}: ${output}`));
  return { placed: [place, subject, cause.trim().replace(/\s+/g, ' ')].filter(Boolean).join(': ') };
}

/** From the first fault to the first firing of each alert that must fire. */
function alertTimes({ plan, alerts, firstFaultUs }: RunResult): GateRun['alerts'] {
  if (firstFaultUs === undefined) return [];
  return (plan.alerts?.mustFire ?? []).flatMap(({ id }) => {
    const fired = alerts.filter((alert) => alert.id === id && alert.firingUs >= 0);
    if (fired.length === 0) return [];
    const firingUs = Math.min(...fired.map((alert) => alert.firingUs));
    return [{ id, severity: fired[0]!.severity, afterUs: Math.max(0, firingUs - firstFaultUs) }];
  });
}
