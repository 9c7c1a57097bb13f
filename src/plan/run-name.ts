import { type Naming, valuesText } from './chosen-values.ts';
import { INCIDENTS } from './incident-names.ts';
import type { RunPlan } from './plan.ts';
import { canaryWords } from './planted.ts';

interface Named extends Pick<RunPlan, 'settings'>, Pick<Naming, 'cluster'> {
  readonly seed: number;
  readonly derived?: string | undefined;
  readonly isBaseline?: boolean | undefined;
}

/** A plan names its source, as in `crash-9`, which means nothing to a reader. Only in a search is the number the run's own. */
function derivedWords(derived: string): string {
  const [, source, number] = /^(.+)-(\d+)$/.exec(derived) ?? [];
  if (source === 'variation') return 'a variation of the saved plan';
  if (source === 'spared') return 'a run behind an accepted failure';
  return source === undefined ? derived : `derived run ${number}`;
}

export const clusterWords = ({ cluster }: Naming): string =>
  cluster?.chosen ? ` on ${valuesText(cluster.chosen)}` : '';

/** A run as messages name it. A derived run is not named by its seed, which does not give it again. */
export function runName(run: Named): string {
  const { seed, derived, isBaseline } = run;
  if (isBaseline) return `the run without faults${clusterWords(run)}`;
  return (derived === undefined ? `seed ${seed}` : derivedWords(derived)) + clusterWords(run);
}

interface Scripted {
  readonly scenario: string;
  readonly variant: string;
  readonly profile?: string | undefined;
}

const RANDOM = /(^|-)swarm$/;

/** A scenario by the name that people type. The id of random faults, `SYSTEM-swarm`, means nothing to a reader. */
export function scenarioName(scenario: string, isRandom = RANDOM.test(scenario)): string {
  const system = scenario.replace(RANDOM, '');
  if (isRandom) return system === '' ? 'random faults' : `${system} with random faults`;
  const [name = scenario] = [...INCIDENTS].find(([, id]) => id === scenario) ?? [];
  return name;
}

/** The same with its variant, for a sentence. */
export function scenarioWords({ scenario, variant }: Scripted): string {
  const name = scenarioName(scenario, variant === 'swarm');
  if (variant === 'swarm') return name;
  return `scenario ${name}${variant === 'literal' ? ' with the runbook as written' : ''}`;
}

/** The same with the profile of a model, unless that is the usual one. */
export function groupWords(group: Scripted): string {
  const { profile = 'intended' } = group;
  return scenarioWords(group) + (profile === 'intended' ? '' : ` in the profile ${profile}`);
}

/** A run with its scenario. */
export function runTitle(run: Named & Scripted): string {
  const system = run.scenario.replace(/-?swarm$/, '');
  if (run.variant === 'swarm' && run.isBaseline) return `${system} without faults${clusterWords(run)}`;
  if (run.variant === 'swarm' && canaryWords(run) !== '') return `${system} ${canaryWords(run)}, ${runName(run)}`;
  return `${scenarioWords(run)}, ${runName(run)}`;
}

/** For lines of progress. A gate repeats its plans with canaries and on other releases, which must not look like a loop. */
export function progressTitle(plan: RunPlan): string {
  const { variant, system, faults, settings } = plan;
  const canary = canaryWords(plan);
  const release = settings?.['release'] ? `, on the release ${settings['release']}` : '';
  if (faults.length === 0 && canary === '') return `${system} without faults${clusterWords(plan)}${release}`;
  if (variant === 'swarm') return runTitle(plan) + release;
  return `${scenarioWords(plan)}${canary && ` ${canary}`}, ${runName(plan)}${release}`;
}
