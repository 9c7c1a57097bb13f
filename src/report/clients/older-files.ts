/** Older files have only sentences, where newer ones have fields. These patterns must never change. */

interface StoredStep {
  readonly text: string;
  readonly operation?: { readonly number: number; readonly node?: string | undefined };
}

/** The contradicting operation that a step is about. */
export function operationOf({ operation, text }: StoredStep): StoredStep['operation'] {
  if (operation !== undefined) return operation;
  const [, number, node] = /^#(\d+) (?:.*? on ([\w.-]+))?/.exec(text) ?? [];
  return number === undefined ? undefined : { number: Number(number), node };
}

export function formerLabel(text: string): string[] {
  return /^(.*? on \S+) (?:is (?:reported as )?|has an )?(.*)$/s.exec(text)?.slice(1) ?? [text];
}

export function wasTrouble(outcome: string): boolean {
  return /^(ERROR|waits)|lost|rolled back/.test(outcome);
}

/** What a row of the terminal view is about. */
export function formerTopic(text: string): 'output' | 'answer' | undefined {
  if (text.startsWith('workload: ')) return 'answer';
  const what = text.slice(text.indexOf(': ') + 2).replace(/^\[\d+\] /, '');
  const isOutput = /^(prints |starts again$|exits with |gets SIG|crashes: |is denied |is lost )/.test(what);
  return isOutput || text.startsWith('kubelet: ') ? 'output' : undefined;
}

const SHORTFALLS = [
  ['stopped', /^STOPPED BY AN ERROR/],
  ['untested', /^NOTHING TESTED/],
  ['partial', /^PARTIAL/],
] as const;

/** Of the problems in the report of a campaign. */
export function formerShortfalls(
  problems: readonly string[],
): { kind: (typeof SHORTFALLS)[number][0]; text: string }[] {
  return problems.flatMap((text) => SHORTFALLS.flatMap(([kind, words]) => (words.test(text) ? { kind, text } : [])));
}

export function wasGivenUp(pending: string): boolean {
  return pending.startsWith('the run was given up, because ');
}

/** A shard said this if there were more shards than seeds. */
export function hadNoSeed(nothingTested: string): boolean {
  return nothingTested === NO_RUN;
}

export const NO_RUN = 'nothing was tested: the campaign has no run';

/** Up to version 9, the database kept only the lines of a search for races. */
export function hadTriedRaces(lines: readonly string[]): boolean {
  return lines[0]?.startsWith('The search for races tried nothing') === false;
}
