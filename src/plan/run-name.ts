/** A run as messages name it: `seed 17`, or `branch-15` for a derived run, which its seed does not give again. */
export function runName({ seed, derived }: { readonly seed: number; readonly derived?: string | undefined }): string {
  return derived ?? `seed ${seed}`;
}
