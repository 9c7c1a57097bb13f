import { createHash } from 'node:crypto';
import { activeConfig } from '../../campaign/active-config.ts';
import { signatureOf } from '../../campaign/known-failures/signature.ts';
import { differingCallLines } from '../../campaign/settle/differing-call.ts';
import { type ConfirmedRun, confirmedEnd } from '../../campaign/settle/settle.ts';
import { addedSystems, FIRST_SYSTEM_ID, systemOf } from '../../cluster/registry/registry.ts';
import type { System } from '../../engine/system.ts';
import { addedSystemOf } from '../../engine/systems/known.ts';
import type { ChosenValues } from '../../plan/chosen-values.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import type { RunPlan, Variant } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { NONDETERMINISM } from '../../plan/run-record.ts';
import { explanation } from '../../report/findings.ts';
import type { ScenarioEntry, ScenarioSource } from '../../scenarios/selection/scenario-source.ts';
import { SEED_MAX } from '../../scenarios/selection/select.ts';
import { againOf } from '../report/context.ts';
import type { GatePolicy } from './policy/policy.ts';
import type { GateRun, RequiredGroup } from './rules/evidence.ts';
import { onRelease, type Upgrade, upgradePlans } from './upgrade-plans.ts';

/** One run of a gate with what is judged of it. */
export interface GatedRun {
  readonly result: RunResult;
  /** What a replay of its plan gives, where the gate judged it by more than that. */
  readonly replayed?: RunResult;
  readonly run: GateRun;
  readonly wallMs: number;
}

/** Which seeds a gate tries: a function of the commit under test, so that a commit cannot be tried until it passes. */
export function gateSeed(commit: string, count: number): number {
  const word = createHash('sha256').update(`firedrill gate ${commit}`).digest().readUInt32BE(0);
  return word % Math.max(1, SEED_MAX - count);
}

/** The variants of the scenarios that a policy requires, in the order of the scenarios. */
export function requiredGroups({ scenarios }: GatePolicy, source: ScenarioSource): RequiredGroup[] {
  if (scenarios === undefined) return [];
  const { systems = [], names: ids = [], variants, profiles } = scenarios;
  const wanted = (entry: ScenarioEntry): boolean =>
    !entry.variants.includes('swarm') && (systems.includes(entry.system) || ids.includes(entry.id));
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
 * The seeds of a standard incident take the clusters in turn. The first is always the config's first, and the others begin at
 * `shift`, so that incidents with few seeds meet different ones. A user's scenario may name hosts, so it keeps its cluster.
 */
function clustersOfIncident(
  id: string,
  source: ScenarioSource,
  shift: number,
): (index: number) => ChosenValues | undefined {
  const entry = source.list().find((each) => each.id === id && each.file === undefined);
  const [, ...others] = (entry && addedSystemOf(entry.system)?.clusters?.all) ?? [];
  const fitting = others.filter(({ system }) => system.own?.replicated?.unfit[id] === undefined);
  return (index) => {
    const turn = index % (fitting.length + 1);
    return turn > 0 ? fitting[(shift + turn) % fitting.length]?.values : undefined;
  };
}

/**
 * The plans of the required scenarios. A variant that fails on some seeds only also runs its pinned one. A literal variant
 * is judged by what it declares of the profile. A safe one has to pass: a known defect opens no gate without an accepted failure.
 */
export function scenarioPlans(
  groups: readonly RequiredGroup[],
  from: number,
  count: number,
  source: ScenarioSource,
): RunPlan[] {
  return groups.flatMap(({ scenario, variant, profile }, place) => {
    const valuesAt = clustersOfIncident(scenario, source, from + place);
    const there = source.expectedIn?.(scenario, variant as Variant, profile);
    const planOf = (seed: number): RunPlan => {
      const plan = source.plan(scenario, variant as Variant, seed, valuesAt(seed - from));
      if (plan.profile === profile) return plan;
      return { ...plan, profile, ...(variant === 'literal' && there !== undefined && { expectedFailure: there }) };
    };
    const plans = Array.from({ length: count }, (_, index) => planOf(from + index));
    const declared = plans[0]?.expectedFailure ?? there;
    return declared?.seeds === 'some' ? [...plans, planOf(declared.pinned)] : plans;
  });
}

/** The plans that a gate with an upgrade judges, and the twins of its scenarios on the last release. */
export function withUpgrade(
  scenarios: readonly RunPlan[],
  upgrade: Upgrade | null,
  from: number,
): { readonly judged: readonly RunPlan[]; readonly twins: readonly RunPlan[] } {
  if (upgrade === null) return { judged: scenarios, twins: [] };
  const { id, own } = upgrade.system;
  const ofCandidate = (plan: RunPlan): RunPlan =>
    plan.system === id && upgrade.to !== own!.replicated!.release ? onRelease(plan, upgrade.to) : plan;
  const compared = scenarios.filter(({ system, variant }) => system === id && variant === 'safe');
  return {
    judged: [...scenarios.map(ofCandidate), ...upgradePlans(upgrade, from)],
    twins: compared.map((plan) => onRelease(plan, upgrade.from)),
  };
}

/** Each kind of upgrade must have a run with a verdict, whatever share of inconclusive runs the policy allows. */
export function upgradeGroups(upgrade: Upgrade | null): RequiredGroup[] {
  const plans = upgrade === null ? [] : upgradePlans({ ...upgrade, seeds: 1 }, 1);
  return plans.map(({ scenario, variant, profile }) => ({ scenario, variant, profile }));
}

/** The systems that a policy gives random faults: the one that it names, else all of the user's, else the first built-in one. */
export function searchedSystems({ random, scenarios }: GatePolicy): readonly System[] {
  const named = random?.system ?? scenarios?.systems?.[0];
  if (named !== undefined) return [systemOf(named)];
  const problem = activeConfig()?.problem;
  if (problem !== undefined && random !== undefined) throw problem;
  return addedSystems().length > 0 ? addedSystems() : [systemOf(FIRST_SYSTEM_ID)];
}

export function gatedRun(first: Pick<ConfirmedRun, 'run' | 'result' | 'second'>): GatedRun {
  const { judged, end } = confirmedEnd(first);
  const { plan, alertToRecoveryUs } = judged;
  const { scenario, variant, profile, seed } = plan;
  const run: GateRun = {
    scenario,
    variant,
    profile,
    seed,
    derived: plan.derived,
    ...end,
    signature: signatureOf(judged),
    recoveryUs: alertToRecoveryUs,
    alerts: alertTimes(judged),
    again: againOf(plan),
    ...(end.reason === NONDETERMINISM && {
      difference: differingCallLines(first.run, first.second!)
        .map((line) => line.trim())
        .join(' '),
    }),
    ...placedFinding(judged),
    ...whyOf(judged),
  };
  return {
    result: judged,
    ...(judged !== first.run.result && { replayed: first.run.result }),
    run,
    wallMs: first.run.wallMs,
  };
}

function whyOf(result: RunResult): Pick<GateRun, 'why'> {
  if (result.reason === 'vacuous') return { why: explanation(result) };
  if (result.verdict === 'inconclusive') return result.pending === '' ? {} : { why: result.pending };
  if (result.verdict !== 'failed' || !result.facts?.hasLostSharedMemory) return {};
  return { why: 'a power loss in this run took the files in /dev/shm; if they hold data, keep it on a disk instead' };
}

/** A failure that lies in one of the user's files is reported with that file and line. */
function placedFinding({ findings, property }: RunResult): Pick<GateRun, 'placed'> {
  const { place, step, alert, problem, value, printed, output } = readFacts(
    findings.find((each) => each.property === property)?.args,
  );
  if (place === undefined) return {};
  const subject = step === undefined ? `the alert ${alert} does not fire` : `the step ${step} fails`;
  const cause = printed ?? (step === undefined ? (problem ?? value ?? '') : `${problem}: ${output}`);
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
