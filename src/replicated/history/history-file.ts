/** Reads the histories of the ready workloads that the model `kv` cannot express. */
import { z } from 'zod';
import { HISTORY_FORMAT, HISTORY_VERSION } from '../../engine/histories/formats/history-json.ts';
import { NEVER_RETURNED } from '../../engine/histories/sequential-model.ts';
import { ALLOWANCES } from '../../engine/histories/workloads/allowances.ts';
import { type Attempt, nameOf, type WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import { expectedOutput, operationsOf, type WorkloadKind } from '../../engine/histories/workloads/check.ts';
import { ISOLATION_LEVELS } from '../../engine/histories/workloads/transactions.ts';
import { InputError } from '../../plan/input/diagnostics.ts';
import { READ_LEVELS } from '../../system/definition/read-level-form.ts';

const [name, count] = [z.string(), z.int().min(0)];
const flag = z.boolean().exactOptional();
const partition = count.exactOptional();
const level = name.exactOptional();
const COMMON = z.object({ dump: flag, fill: flag, allow: z.array(z.enum(ALLOWANCES)).exactOptional() });
const WITH_LEVELS = COMMON.extend({ readLevels: READ_LEVELS.exactOptional() });
const HEADER = z.object({
  format: z.literal(HISTORY_FORMAT),
  version: z.literal(HISTORY_VERSION),
  workload: z.discriminatedUnion('kind', [
    WITH_LEVELS.extend({
      kind: z.enum(['key-value', 'register']),
      delete: flag,
      revisions: flag,
      watch: flag,
      leaseMs: count.exactOptional(),
    }),
    WITH_LEVELS.extend({ kind: z.literal('log'), commit: flag, trim: flag, watch: flag, linearizable: flag }),
    WITH_LEVELS.extend({ kind: z.literal('set'), linearizable: flag }),
    COMMON.extend({ kind: z.literal('lock'), leaseMs: count.exactOptional(), renew: flag }),
    COMMON.extend({ kind: z.literal('queue'), redeliveryMs: count, exclusive: flag, ordered: flag }),
    COMMON.extend({ kind: z.literal('transactions'), isolation: z.enum(ISOLATION_LEVELS) }),
  ]),
});
const STEP = z.discriminatedUnion('op', [
  z.object({ op: z.literal('append'), key: name, value: name }),
  z.object({ op: z.literal('read'), key: name }),
]);
const INPUT = z.discriminatedUnion('op', [
  z.object({ op: z.literal('get'), key: name, level }),
  z.object({ op: z.literal('delete'), key: name }),
  z.object({ op: z.enum(['put', 'lease']), key: name, value: name }),
  z.object({ op: z.literal('cas'), key: name, from: name, to: name }),
  z.object({ op: z.literal('renew'), key: name.exactOptional(), owner: name.exactOptional() }),
  z.object({ op: z.enum(['append', 'add', 'enqueue']), value: name, partition }),
  z.object({ op: z.literal('read'), from: count, partition, level }),
  z.object({ op: z.literal('commit'), offset: count, partition }),
  z.object({ op: z.literal('committed'), partition }),
  z.object({ op: z.literal('trim'), before: count, partition }),
  z.object({ op: z.enum(['watch', 'poll']), watcher: name, from: count, partition }),
  z.object({ op: z.literal('unwatch'), watcher: name }),
  z.object({ op: z.literal('fill'), count }),
  z.object({ op: z.literal('list'), level }),
  z.object({ op: z.enum(['dump', 'receive']) }),
  z.object({ op: z.literal('acknowledge'), message: name, receipt: z.unknown().optional() }),
  z.object({ op: z.enum(['acquire', 'release']), owner: name }),
  z.object({ op: z.literal('transact'), steps: z.array(STEP) }),
]);
const LINE = z.object({
  client: count,
  node: name.default('a node'),
  process: count.exactOptional(),
  epoch: count.exactOptional(),
  calmSinceUs: count.exactOptional(),
  call: count,
  return: count.nullable(),
  callUs: count,
  returnUs: count.nullable(),
  result: z.unknown().default(null),
  notDone: z.boolean().default(false),
  final: z.boolean().default(false),
});

export const isWorkloadHeader = (line: string): boolean => /^\s*\{.*"model"\s*:\s*"workload"/.test(line);

/** What no two operations may share, because the checkers tell writes apart by it. */
function uniquesOf(input: WorkloadInput): string[] {
  if (input.op === 'transact')
    return input.steps.flatMap((step) => ('value' in step ? `${step.value} in ${step.key}` : []));
  if (input.op === 'cas') return [input.to];
  return 'value' in input ? [input.value] : input.op === 'acquire' ? [input.owner] : [];
}

function attemptIn(json: unknown, workload: WorkloadKind, used: Set<string>): Attempt {
  const { call, return: returned, result, notDone, final, ...rest } = LINE.parse(json);
  const input: WorkloadInput = INPUT.parse(json);
  const outcome = notDone ? 'not-done' : returned === null ? 'unknown' : 'ok';
  const expected = outcome === 'ok' ? expectedOutput(workload, input, result) : '';
  if (!operationsOf(workload).includes(nameOf(input)))
    throw new Error(`the workload ${workload.kind} has no ${nameOf(input)}`);
  if (expected !== '') throw new Error(`result: expected ${expected}`);
  if ((returned ?? call) < call) throw new Error('the operation returns before its call');
  if ((returned === null) !== (rest.returnUs === null)) throw new Error('only one of return and returnUs is null');
  const unknown = Object.keys(json as object).find((key) => !(key in LINE.shape || key in input));
  if (unknown !== undefined) throw new Error(`${unknown} is not a field of this operation`);
  for (const unique of uniquesOf(input)) {
    if (used.has(unique)) throw new Error(`${unique} is used twice`);
    used.add(unique);
  }
  return {
    ...rest,
    input,
    outcome,
    output: result,
    callSeq: call,
    returnSeq: returned ?? NEVER_RETURNED,
    isFinal: final,
  };
}

export function readWorkloadHistory(file: string, lines: Iterable<string>): [WorkloadKind, Attempt[]] {
  const [attempts, used] = [[] as Attempt[], new Set<string>()];
  let workload: WorkloadKind | undefined;
  let line = 0;
  const remedy = 'docs/reference/histories.md describes the lines of this file';
  const mistake = (problem: string) => new InputError([{ file, line, column: 1, path: '', problem, remedy }]);
  for (const text of lines) {
    line++;
    try {
      if (workload === undefined) workload = HEADER.parse(JSON.parse(text)).workload;
      else if (text.trim() !== '') attempts.push(attemptIn(JSON.parse(text), workload, used));
    } catch (error) {
      const issue = error instanceof z.ZodError ? error.issues[0] : undefined;
      throw mistake(issue === undefined ? (error as Error).message : `${issue.path.join('.')}: ${issue.message}`);
    }
  }
  if (workload === undefined || attempts.length === 0) throw mistake('no operation to check');
  return [workload, attempts.sort((one, other) => one.callSeq - other.callSeq)];
}
