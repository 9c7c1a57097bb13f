/** One sample of a scrape, in the shape that the engine's monitor takes. */
export interface Sample {
  readonly name: string;
  readonly labels: readonly (readonly [string, string])[];
  readonly value: number;
}

/** Labels in ascending order of their names. */
export function sample(name: string, value: number, ...labels: readonly (readonly [string, string])[]): Sample {
  return { name, labels, value };
}
