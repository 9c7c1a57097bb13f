import { profilesOf } from '../../cluster/registry/profiles.ts';
import type { Expectation } from '../../plan/expected.ts';
import { scenarioNamed } from '../../plan/incident-names.ts';
import type { RunPlan, Variant } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { planWithout, type Without } from '../../plan/without.ts';
import type { ScenarioEntry, ScenarioSource } from './scenario-source.ts';
import { scenarioRemedy } from './topics.ts';

/** The seed of a run for which none was given: fixed, so that CI sees the same runs every time. */
export const DEFAULT_SEED = 1;
export const SEED_MAX = 0xffff_ffff;

/** Seeds from and to, both included; `unset`: none was given. */
export type Seeds = { readonly kind: 'unset' } | { readonly kind: 'range'; readonly from: number; readonly to: number };

export interface Selection {
  readonly scenarios: readonly string[];
  readonly system: string | null;
  readonly variant: Variant | null;
  readonly seeds: Seeds;
  readonly without: Without | null;
  /** Fidelity profiles to run (R30); undefined: the one that each scenario declares. */
  readonly profiles?: readonly string[] | 'all';
}

/** One run to make, and against what it is judged. */
export interface Job {
  readonly plan: RunPlan;
  readonly expectation: Expectation;
  /** Of one of the user's own scenarios. */
  readonly file?: string | undefined;
}

/** Whether a scenario was named by the path of its file. */
export function isScenarioPath(name: string): boolean {
  return /\.ya?ml$/i.test(name);
}

/**
 * The seeds of a selection. One scenario without a seed gets one from `entropy`, the only place where entropy enters;
 * anything else without a seed gets the default.
 */
export function resolveSeeds({ seeds, scenarios }: Selection, entropy: () => number): Seeds & { kind: 'range' } {
  if (seeds.kind === 'range') return seeds;
  const seed = scenarios.length === 1 ? entropy() : DEFAULT_SEED;
  return { kind: 'range', from: seed, to: seed };
}

/**
 * The jobs of a selection, ordered by scenario (as listed), variant (safe first) and seed. A literal variant that fails
 * only on some seeds runs on its pinned seed when none was given: the one that must show the failure.
 */
export function selectJobs(selection: Selection, seeds: Seeds & { kind: 'range' }, source: ScenarioSource): Job[] {
  checkSelection(selection, source);
  const jobs: Job[] = [];
  for (const entry of selectEntries(selection, source.list())) {
    for (const variant of variantsToRun(entry, selection)) {
      for (let seed = seeds.from; seed <= seeds.to; seed++) {
        const plan = planWithout(planOf(source, entry.id, variant, seed, selection), selection.without);
        const expectation = expectationOf(selection.without, entry.healsAlone);
        for (const profile of profilesFor(plan, selection)) {
          const declared =
            profile === plan.profile ? plan : selection.without === null && declaredIn(plan, profile, source);
          if (declared) jobs.push({ plan: declared, expectation, file: entry.file });
          else jobs.push({ plan: { ...plan, profile }, expectation: { kind: 'observed' }, file: entry.file });
        }
      }
    }
  }
  return jobs;
}

/** The name of an incident stands for one run, with the procedure that works, unless a variant is asked for. */
function variantsToRun(entry: ScenarioEntry, selection: Selection): readonly (Variant | 'swarm')[] {
  const { scenarios, variant } = selection;
  const isIncident = scenarios.length > 0 && !scenarios.some((name) => name === entry.id || name === entry.file);
  const isSafeOnly = isIncident && variant === null && entry.variants.includes('safe');
  return isSafeOnly ? ['safe'] : variantsOf(entry, selection);
}

/** A plan in another profile, where its scenario says how it ends there. */
function declaredIn(plan: RunPlan, profile: string, source: ScenarioSource): RunPlan | null {
  const expectedFailure =
    plan.variant === 'swarm' ? undefined : source.expectedIn?.(plan.scenario, plan.variant, profile);
  return expectedFailure === undefined ? null : { ...plan, profile, expectedFailure };
}

function profilesFor({ system, profile }: RunPlan, { profiles }: Selection): readonly string[] {
  if (profiles === undefined) return [profile];
  return profilesOf(system).filter((each) => profiles === 'all' || profiles.includes(each));
}

/** Throws a `UserError` for names that there are not, and where nothing would run. */
export function checkSelection(selection: Selection, source: ScenarioSource): void {
  if (selection.scenarios.length === 0) refuseBroken(source);
  const entries = selectEntries(selection, source.list());
  const systems = entries.filter((entry) => variantsOf(entry, selection).length > 0).map(({ system }) => system);
  if (systems.length === 0) {
    throw new UserError('no run is left by these options', 'leave out --variant or --system; see firedrill list');
  }
  if (selection.profiles === 'all') return;
  for (const profile of selection.profiles ?? []) checkProfile(profile, systems);
}

/** Throws a `UserError` unless one of the systems has the profile. */
export function checkProfile(profile: string, systems: readonly string[]): void {
  const known = [...new Set(systems.flatMap(profilesOf))];
  if (known.includes(profile)) return;
  const whose = [...new Set(systems)].join(', ');
  throw new UserError(`--profile ${profile} is not a profile of ${whose}`, `use one of ${known.join(', ')}`);
}

/** For whoever asks for all scenarios: without some of them the answer must not be green. */
export function refuseBroken({ broken = [] }: ScenarioSource): void {
  if (broken.length === 0) return;
  throw new UserError(
    `all scenarios are asked for, and ${broken.join(', ')} cannot be read`,
    'fix or remove it, or name the scenarios to run',
  );
}

/** What `--without` has to show; `declared` without it. */
export function expectationOf(without: Without | null, healsAlone: boolean): Expectation {
  switch (without) {
    case null:
      return { kind: 'declared' };
    case 'faults':
      return { kind: 'without-faults' };
    case 'resolve':
      return { kind: 'without-resolve', healsAlone };
  }
}

/** The scenarios that a selection names; throws a `UserError` for a name that there is not. */
export function selectEntries(
  { scenarios: names, system }: Pick<Selection, 'scenarios' | 'system'>,
  entries: readonly ScenarioEntry[],
): readonly ScenarioEntry[] {
  const systems = [...new Set(entries.map((entry) => entry.system))];
  if (system !== null && !systems.includes(system)) {
    throw new UserError(
      `there is no system ${system}`,
      `use one of ${systems.join(', ')}, or name the module of your own with --config`,
    );
  }
  const ids = entries.map(({ id }) => id);
  const scenarios = names.map((name) => scenarioNamed(name, ids));
  for (const id of scenarios) {
    if (!ids.includes(id) && !entries.some(({ file }) => file === id))
      throw new UserError(`there is no scenario ${id}`, scenarioRemedy(id, entries));
  }
  const usual = entries.filter((entry) => entry.usual === true && (system === null || entry.system === system));
  const hasFiles = entries.some((entry) => entry.system === system && entry.file !== undefined);
  if (scenarios.length === 0 && usual.length > 0 && !hasFiles) return usual;
  // Random plans belong to campaigns: they run only when they are asked for by name.
  const named = (entry: ScenarioEntry): boolean =>
    scenarios.length === 0
      ? !entry.variants.includes('swarm') && entry.aside !== true
      : scenarios.some((name) => name === entry.id || name === entry.file);
  return entries.filter((entry) => named(entry) && (system === null || entry.system === system));
}

/** Without its repair a literal run fails anyway and shows nothing, so R17 speaks of safe variants only. */
export function variantsOf(
  entry: ScenarioEntry,
  { variant, without }: Pick<Selection, 'variant' | 'without'>,
): readonly (Variant | 'swarm')[] {
  const order = ['safe', 'literal', 'swarm'] as const;
  const wanted = variant ?? (without === 'resolve' ? 'safe' : null);
  return order.filter((each) => entry.variants.includes(each) && (wanted === null || each === wanted));
}

function planOf(
  source: ScenarioSource,
  id: string,
  variant: Variant | 'swarm',
  seed: number,
  { seeds }: Selection,
): RunPlan {
  const plan = source.plan(id, variant, seed);
  const declared = plan.expectedFailure;
  if (seeds.kind === 'unset' && declared?.seeds === 'some' && declared.pinned !== seed) {
    return source.plan(id, variant, declared.pinned);
  }
  return plan;
}
