/**
 * Earlier releases had the facts of a run among its marks, by their names. Databases, the list `reached` of
 * `run --json` and the lists `marks` of reports keep that form, and only this file reads and writes it.
 */
import { FactLog } from './fact-log.ts';
import type { WithFacts } from './facts.ts';
import { FLAG_NAMES, FLAGS, FORMS, KINDS, nameOfFact, TOTAL_NAMES, TOTALS } from './names.ts';
import { noticesOf } from './notices.ts';

type Named = readonly [name: string, count: number];

interface Observed extends WithFacts {
  readonly reached: readonly Named[];
}

const IS_FACT = /^(work|jvm|jvm-no-archive|caveat|tied|unsupported|module-form):/;

/** The marks and the facts of a run in one list. */
export function toStoredMarks({ reached, facts }: Observed): readonly Named[] {
  if (facts === undefined) return reached;
  const all: Named[] = [
    ...reached,
    ...KINDS.flatMap((kind) => facts[kind]?.map((fact): Named => [nameOfFact(kind, fact), fact.count]) ?? []),
    ...TOTALS.filter((total) => facts[total]).map((total): Named => [TOTAL_NAMES[total], facts[total]!]),
    ...FLAGS.filter((flag) => facts[flag]).map((flag): Named => [FLAG_NAMES[flag], 1]),
  ];
  return all.sort(([one], [other]) => (one < other ? -1 : 1));
}

/** The marks and the notices, without the other facts. The lists `marks` of reports have these. */
export function toReportedMarks({ reached, facts }: Observed): readonly Named[] {
  return facts === undefined ? reached : toStoredMarks({ reached, facts: noticesOf(facts) });
}

export function fromStoredMarks(stored: readonly Named[]): Observed {
  const reached = stored.filter(([name]) => !IS_FACT.test(name));
  if (reached.length === stored.length) return { reached };
  const log = new FactLog();
  for (const [name, count] of stored) if (IS_FACT.test(name)) enter(log, name, count);
  return { reached, ...log.result() };
}

function enter(log: FactLog, name: string, count: number): void {
  const kind = KINDS.find((each) => name.startsWith(FORMS[each].start));
  if (kind !== undefined) log.add(kind, FORMS[kind].read(name.slice(FORMS[kind].start.length)), count);
  for (const total of TOTALS) if (name === TOTAL_NAMES[total]) log.totals[total] += count;
  for (const flag of FLAGS) if (name === FLAG_NAMES[flag]) log.flags.add(flag);
}
