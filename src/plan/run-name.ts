interface Named {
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
  return `${system === '' ? '' : `${system} with `}random faults, ${runName(run)}`;
}
