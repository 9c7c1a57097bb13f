/** What earlier releases stored in the columns that have text or JSON, in today's form. */

import { UNIDENTIFIED } from '../../../plan/circumstance.ts';
import { ONCE_UNIDENTIFIED } from '../../../plan/older-files/names.ts';
import type { RunPlan } from '../../../plan/plan.ts';

/** The text of a signature in a query. Two rows of that table may differ only in the wording of their circumstance. */
export const SIGNATURE_TEXT = `replace(signature.text, ': ${ONCE_UNIDENTIFIED}', ': ${UNIDENTIFIED}')`;

type Counts = Readonly<Record<string, number>>;

interface OfBranches {
  readonly visits: readonly (readonly [string, number])[];
  readonly stems: readonly { plan: RunPlan; depth: number; marks: readonly (readonly [string, number])[] }[];
}

interface Earlier {
  readonly branch?: OfBranches;
  readonly crash?: { tries: Counts; ages: Counts; stems: readonly { plan: RunPlan; points: readonly string[] }[] };
}

/** They stored a memory for each source of the search. This makes the table of targets out of them. */
export function upgradedMemory(json: string): string {
  const stored: { readonly targets: object } | OfBranches | Earlier = JSON.parse(json);
  if ('targets' in stored) return json;
  const { branch, crash }: Earlier = 'stems' in stored ? { branch: stored } : stored;
  const { tries = {}, ages = {}, stems = [] } = crash ?? {};
  const fresh = (counts: Iterable<readonly [string, number]>) =>
    [...counts].map(([key, count]) => [key, count, 0] as const);
  const targets = {
    'crash point': {
      targets: Object.entries(ages).map(([key, age]) => [key, tries[key] ?? 0, age]),
      runs: stems.map(({ plan, points }) => ({ plan, depth: 0, passed: points.map((key) => [key, 1]) })),
    },
    circumstance: { targets: fresh(Object.entries(tries).filter(([key]) => !Object.hasOwn(ages, key))), runs: [] },
    mark: {
      targets: fresh(branch?.visits ?? []),
      runs: (branch?.stems ?? []).map(({ plan, depth, marks }) => ({ plan, depth, passed: marks })),
    },
  };
  return JSON.stringify({ targets });
}

/** Up to version 9, the database kept only the lines of a search for races. */
export function hadTriedRaces([first]: readonly string[]): boolean | undefined {
  return first === undefined ? undefined : !first.startsWith('The search for races tried nothing');
}
