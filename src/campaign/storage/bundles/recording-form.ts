/** The parts of a recording, as far as their readers rely on them. `src/report/recording/saved.ts` says what they mean. */
import { z } from 'zod';
import { accountForm } from '../../../plan/account-form.ts';

const text = z.string();
const number = z.number();
const count = z.int().min(0);
const objects = z.array(z.looseObject({}));
/** These bound what the terminal view allocates, and are far above the figures of any run. */
const [HOSTS_MAX, CELLS_MAX, CHUNKS_MAX] = [256, 65_536, 1_000];

/** Rows of values of these types. A run has so many that a schema for each row would take longer than the rest of a view. */
function rowsOf<Row extends unknown[]>(...types: readonly string[]) {
  const isRow = (row: unknown): boolean => Array.isArray(row) && types.every((type, at) => typeof row[at] === type);
  return z.custom<Row[]>((rows) => Array.isArray(rows) && rows.every(isRow));
}

/** A list that loses its beginning if it is too large. */
const listOf = <Items extends z.ZodType>(items: Items) => z.object({ leftOut: count, items });

/** The numbers of each row of a chunk. One flat list is read faster than a list for each row. */
export const ROW_NUMBERS = 9;
const numbers = z.custom<number[]>((list) => Array.isArray(list) && list.every((each) => typeof each === 'number'));

const chunk = z.object({
  firstRow: count,
  firstEvent: count,
  keyframe: numbers,
  rows: numbers.refine(({ length }) => length > 0 && length % ROW_NUMBERS === 0),
  /** Pairs of a cell and its new value. */
  changes: numbers,
  texts: z.custom<string[]>((list) => Array.isArray(list) && list.every((each) => typeof each === 'string')),
});

const layout = z.looseObject({
  hosts: z.array(z.object({ name: text, kind: text })).max(HOSTS_MAX),
  // Version 1 has the second form.
  heads: z
    .object({ term: text, opNumber: text, commitNumber: text })
    .or(z.object({ term: text, held: text, settled: text })),
  columns: z.array(z.looseObject({ head: text, width: count.max(100) })).max(100),
  words: z.array(text),
  serverCount: count.max(HOSTS_MAX),
  unused: z.array(count),
  clientCount: count.max(HOSTS_MAX),
  faultCount: count.max(CELLS_MAX),
  alertCount: count.max(CELLS_MAX),
});

const trace = z.looseObject({ hosts: objects, records: objects, messages: objects, spans: objects, states: objects });

const operation = z.looseObject({ client: text, callUs: number, endUs: number, ending: text, text });
const history = z.looseObject({
  operations: z.array(operation).min(1),
  answers: z.array(numbers),
  intervalUs: number.positive(),
  latencies: rowsOf('number', 'number', 'string'),
  commits: z.array(z.object({ node: text, numbers })),
  leaders: objects,
});

export const RECORDING_PARTS = {
  summary: z.looseObject({
    account: accountForm.loose(),
    hosts: z.array(text),
    meaning: text,
    findings: z.array(text),
    result: z.looseObject({
      verdict: text,
      reason: text,
      property: text,
      pending: text,
      alertToRecoveryUs: number,
      findings: z.array(z.looseObject({ atUs: number })),
      certificates: objects,
    }),
  }),
  logs: listOf(
    rowsOf<[atUs: number, node: string, kind: string, text: string]>('number', 'string', 'string', 'string'),
  ),
  calls: listOf(rowsOf<[atUs: number, host: number, line: string]>('number', 'number', 'string')).extend({
    /** The times from which the calls of a long wait are missing. */
    gapsUs: z.array(count).optional(),
  }),
  records: listOf(
    rowsOf<[event: number, atUs: number, host: number, kind: string, detail: string]>(
      ...['number', 'number', 'number', 'string', 'string'],
    ),
  ),
  view: listOf(z.array(chunk).min(1).max(CHUNKS_MAX)).extend({
    layout,
    facts: z.looseObject({
      title: text,
      faults: z.array(z.looseObject({ kind: text, label: text })),
      alerts: z.array(text),
      findings: z.array(z.object({ row: number, property: text, text })),
      terminal: z.array(z.object({ row: number, tone: text, text })),
      contradiction: z.array(operation).optional(),
    }),
  }),
  report: z.looseObject({
    subject: text,
    detail: z.looseObject({ findings: objects, trace, history: history.optional() }),
  }),
  trace,
};

export type PartName = keyof typeof RECORDING_PARTS;
export type Part<Name extends PartName> = z.infer<(typeof RECORDING_PARTS)[Name]>;
