import type { RunPlan } from './plan.ts';
import { canaryWords } from './planted.ts';

interface Named extends Pick<RunPlan, 'settings'> {
  readonly seed: number;
  readonly derived?: string | undefined;
  readonly isBaseline?: boolean | undefined;
}

/** A run as messages name it: `seed 17`, or `branch-15` for a derived run, which its seed does not give again. */
export function runName({ seed, derived, isBaseline }: Named): string {
  return isBaseline ? 'the run without faults' : (derived ?? `seed ${seed}`);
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
