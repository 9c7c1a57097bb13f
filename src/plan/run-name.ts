import type { RunPlan } from './plan.ts';
import { canaryWords } from './planted.ts';

interface Named extends Pick<RunPlan, 'settings'> {
  readonly seed: number;
  readonly derived?: string | undefined;
  readonly isBaseline?: boolean | undefined;
}

/** A plan names its source, as in `copies-9`, which means nothing to a reader. Only in a search is the number the run's own. */
function derivedWords(derived: string): string {
  const [, source, number] = /^(.+)-(\d+)$/.exec(derived) ?? [];
  if (source === 'variation') return 'a variation of the saved plan';
  if (source === 'spared') return 'a run behind an accepted failure';
  return source === undefined ? derived : `derived run ${number}`;
}

/** A run as messages name it. A derived run is not named by its seed, which does not give it again. */
export function runName({ seed, derived, isBaseline }: Named): string {
  if (isBaseline) return 'the run without faults';
  return derived === undefined ? `seed ${seed}` : derivedWords(derived);
}

/** The same with its scenario. The id of random faults, `SYSTEM-swarm`, means nothing to a reader, so it is put in words. */
export function runTitle(run: Named & { readonly scenario: string; readonly variant: string }): string {
  const { scenario, variant, isBaseline } = run;
  if (variant !== 'swarm') return `${scenario} ${variant} ${runName(run)}`;
  const system = scenario.replace(/-?swarm$/, '');
  if (isBaseline) return `${system} without faults`;
  if (canaryWords(run) !== '') return `${system} ${canaryWords(run)}, ${runName(run)}`;
  return `${system === '' ? '' : `${system} with `}random faults, ${runName(run)}`;
}

/** For lines of progress. A gate repeats its plans with canaries and on other releases, which must not look like a loop. */
export function progressTitle(plan: RunPlan): string {
  const { scenario, variant, system, faults, settings } = plan;
  const canary = canaryWords(plan);
  const release = settings?.['release'] ? `, on the release ${settings['release']}` : '';
  if (faults.length === 0 && canary === '') return `${system} without faults${release}`;
  if (variant === 'swarm') return runTitle(plan) + release;
  const words = ['scenario', scenario, variant === 'literal' && 'with the runbook as written', canary];
  return `${words.filter(Boolean).join(' ')}, ${runName(plan)}${release}`;
}
