/**
 * Corrupts recorded histories, one answer at a time. If the checker still passes one, then either a strict specification
 * accepts it too, or it survives. Each survivor must pass once that specification is relaxed by a named allowance.
 */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { checkWorkload, expectedOutput } from '../../src/engine/histories/workloads/check.ts';
import type { DefinedSystem, WorkloadKind } from '../../src/library/firedrill.ts';
import type { FaultPlan } from '../../src/plan/plan.ts';
import { Checker } from '../../src/replicated/own/check.ts';
import { UNSUPPORTED } from '../../src/replicated/own/connection.ts';
import { stream } from '../../src/sim/random.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { sweep } from '../support/sweep.ts';
import { CORRUPTIONS, withShorterTimers } from './corruptions/corruptions.ts';
import { withLevels } from './corruptions/levels.ts';
import { accepts, type Op, type Specification } from './corruptions/search.ts';
import { KEYS, LISTS, LOCK, LOG, QUEUE, REGISTERS, SET } from './corruptions/specifications.ts';
import { LEVELS, levelSystem } from './level-store.ts';
import { richSystem } from './rich-stores.ts';
import { type Json, LEASE_MS, storeSystem } from './stores.ts';

const COUNT = sweep(60, 400);
const LATE = 'a timer that ends a little late';

interface Case {
  readonly workload: WorkloadKind;
  readonly specification: Specification;
  readonly allowances: readonly string[];
  /** Makes the store whose history is recorded, where that is not the plain one. */
  system?(workload: WorkloadKind, bug: string, more: object): DefinedSystem;
  readonly hasTimers?: boolean;
}

/** With one client the order of the writes is known, which the checks of lagging reads rely on. */
const ofLevels = (kind: WorkloadKind, plain: Specification, ...allowances: string[]): Case => ({
  workload: { ...kind, readLevels: LEVELS } as WorkloadKind,
  specification: withLevels(plain, LEVELS),
  system: (workload, bug, more) => levelSystem({ ...workload, clients: 1, everyMs: 40 }, bug, more),
  allowances,
});

const CASES: Readonly<Record<string, Case>> = {
  'key-value': { workload: { kind: 'key-value' }, specification: REGISTERS, allowances: [] },
  'key-value with revisions, watches, leases and dumps': {
    workload: { kind: 'key-value', delete: true, revisions: true, watch: true, dump: true, leaseMs: LEASE_MS },
    specification: KEYS,
    system: richSystem,
    hasTimers: true,
    allowances: [LATE, 'a revision for a needless delete', 'a dump without values'],
  },
  'log with commits, trims, watches and dumps': {
    workload: { kind: 'log', partitions: 1, commit: true, trim: true, watch: true, dump: true },
    specification: LOG,
    system: richSystem,
    allowances: ['a lagging read', 'a trim that takes effect later', 'a dump without values'],
  },
  set: {
    workload: { kind: 'set', allow: [] },
    specification: SET,
    system: (workload, _, more) => storeSystem(workload, 'never lags', more),
    allowances: ['a lagging read'],
  },
  'register with read levels': ofLevels({ kind: 'register' }, REGISTERS),
  'log with read levels': ofLevels({ kind: 'log', linearizable: true }, LOG),
  'set with read levels': ofLevels({ kind: 'set', linearizable: true }, SET, 'a lagging list with a gap'),
  'lock with tokens': {
    workload: { kind: 'lock', leaseMs: LEASE_MS },
    specification: LOCK,
    hasTimers: true,
    allowances: [LATE, 'a refusal beside another request'],
  },
  'lock with renewals': {
    workload: { kind: 'lock', leaseMs: LEASE_MS, renew: true },
    specification: LOCK,
    system: richSystem,
    hasTimers: true,
    allowances: [LATE, 'a refusal beside another request'],
  },
  transactions: {
    workload: { kind: 'transactions', isolation: 'strict-serializable' },
    specification: LISTS,
    allowances: [],
  },
  queue: {
    workload: { kind: 'queue', redeliveryMs: LEASE_MS },
    specification: QUEUE,
    hasTimers: true,
    allowances: ['an empty receive', 'a delivery that comes a little early'],
  },
  own: {
    workload: { kind: 'own' },
    specification: REGISTERS,
    system: (_, bug, more) => storeSystem({ kind: 'key-value' }, bug, more),
    allowances: [],
  },
};

/** The run without faults uses every function. One short fault is added, so that some operations have no answer. */
async function record({ workload, system: define = storeSystem }: Case): Promise<Op[]> {
  const system = await systemOf(define(workload, '', { durationMs: 4_000 }));
  const place = { trigger: { kind: 'at', atUs: 3_000_000 }, target: { kind: 'hosts', hosts: [0] } } as const;
  const faults: FaultPlan[] = [{ label: 'cut', kind: 'net.clog', ...place, durationUs: 400_000, params: {} }];
  const plan = { ...system.draw(1), faults, settings: {}, isBaseline: true };
  const { result, subject } = await runOn(system, plan, { recording: false });
  expect([result.verdict, result.faultsFired]).toEqual(['passed', ['cut']]);
  const history: Op[] = subject.evidence.attempts;
  return workload.kind === 'own' ? history.map(asOwn) : history;
}

/** The workload `own` gets the history of keys, with a model of them. */
function asOwn(op: Op, at: number): Op {
  const { input } = op;
  const own = input.op === 'get' ? { op: 'query' } : { op: 'write', value: `t${at}` };
  return { ...op, input: { ...own, name: input.op, input } };
}

const MODEL: Record<string, (question: Json) => unknown> = {
  describe: () => ({ initial: null, writes: ['put', 'cas'], reads: { get: [{ op: 'get', key: 'k1' }] } }),
  partition: ({ input }) => input.key,
  step({ state, input: { op, value, from, to } }) {
    if (op === 'cas') return [{ state: state === from ? to : state, reply: state === from }];
    return [op === 'get' ? { state, reply: state } : { state: value, reply: null }];
  },
};

/** A run rejects an answer of the wrong form before any checker sees it. */
function passes(workload: WorkloadKind, history: readonly Op[]): boolean {
  if (history.some(({ input, output, outcome }) => outcome === 'ok' && expectedOutput(workload, input, output)))
    return false;
  const checker = new Checker();
  checker.model.connection = { ask: (op, fields) => MODEL[op]?.(JSON.parse(`{"id":0${fields}}`)) ?? UNSUPPORTED };
  const found = checkWorkload({ ...workload, checker } as WorkloadKind, history);
  expect(found).not.toBe('too-large');
  return found === null;
}

/** Each kind of operation is picked equally often, so that the rare ones get their share. */
function* corrupted(history: readonly Op[]): Generator<[text: string, history: readonly Op[]]> {
  const draw = stream(1, 'corruptions');
  const answered = history.filter(
    ({ outcome, input, isFinal }) => outcome === 'ok' && (input.op !== 'dump' || isFinal),
  );
  const kinds = [...Map.groupBy(answered, ({ input }) => input.name ?? input.level ?? input.op).values()];
  const tried = new Set<string>();
  for (let tries = 0; tried.size < COUNT && tries < 100 * COUNT; tries++) {
    const [op, [name, corrupt]] = [draw.pick(draw.pick(kinds)), draw.pick(Object.entries(CORRUPTIONS))];
    const changed = corrupt(op, history, draw);
    const text = `${name}: ${JSON.stringify(op)} becomes ${JSON.stringify(changed?.filter((each) => !history.includes(each)))}`;
    if (changed !== undefined && tried.size < tried.add(text).size) yield [text, changed];
  }
}

it.each(Object.entries(CASES))('each corruption that survives has a named allowance: %s', async (name, each) => {
  const { workload, specification, allowances, hasTimers } = each;
  const history = await record(each);
  expect([passes(workload, history), accepts(specification, history, [])]).toEqual([true, true]);
  const counts: Record<string, number> = { caught: 0, valid: 0 };
  const unexplained: string[] = [];
  const explanationOf = (changed: readonly Op[]): string | undefined => {
    if (!passes(workload, changed)) return 'caught';
    if (accepts(specification, changed, [])) return 'valid';
    if (!accepts(specification, changed, allowances)) return undefined;
    return allowances.find((one) => accepts(specification, changed, [one])) ?? 'several allowances';
  };
  for (const [text, changed] of corrupted(history)) {
    const explanation = explanationOf(changed);
    if (explanation === undefined) unexplained.push(text);
    else counts[explanation] = (counts[explanation] ?? 0) + 1;
  }
  if (process.env['FIREDRILL_SWEEPS'])
    console.log(
      `${name}: ${history.length} operations, ${history.filter(({ outcome }) => outcome === 'unknown').length} without an answer, ${JSON.stringify(counts)}`,
    );
  expect(unexplained).toEqual([]);
  expect(counts['caught']).toBeGreaterThan(COUNT / 4);
  if (hasTimers) expect(passes(workload, withShorterTimers(history))).toBe(false);
});

it('the manual has each of those allowances', () => {
  const page = readFileSync(new URL('../../docs/internals/allowances.md', import.meta.url), 'utf8');
  const names = Object.values(CASES).flatMap(({ allowances }) => allowances);
  expect(names.filter((name) => !page.includes(`| ${name} |`))).toEqual([]);
});
