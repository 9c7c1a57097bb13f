/**
 * One strict specification for each workload: a single copy with exact timers. Each call of `may` is a named allowance,
 * which docs/internals/allowances.md must list.
 */
import { type Json, LEASE_MS } from '../stores.ts';
import { answers, type May, type Op, type Specification, same } from './search.ts';

const TIMER_US = LEASE_MS * 1_000;
/** An operation without an answer takes effect within this time, because no fault of the recorded runs lasts longer. */
const LATE_US = 1_500_000;

const endOf = (op: Op): number => op.returnUs ?? op.callUs + LATE_US;
const when = <State>(holds: boolean, state: State): State[] => (holds ? [state] : []);
const isPrefix = (part: readonly unknown[], whole: readonly unknown[]): boolean =>
  same(part, whole.slice(0, part.length));
const sorted = (all: object): Json =>
  Object.fromEntries(Object.entries(all).toSorted(([one], [other]) => (one < other ? -1 : 1)));
const without = (all: object, key: string): Json =>
  Object.fromEntries(Object.entries(all).filter(([each]) => each !== key));
/** Only final dumps must be right. */
const isUnread = (op: Op, may: May): boolean => !op.isFinal || (may('a dump without values') && op.output.length === 0);
/** How many of the latest changes this read may lack. */
const lags = (op: Op, may: May, length: number): number[] =>
  Array.from({ length: may('a lagging read') && !op.isFinal ? length + 1 : 1 }, (_, lag) => lag);

/** The earliest and the latest end of a timer that this operation starts. */
function timerOf(op: Op, may: May): [number, number] {
  return [op.callUs + TIMER_US, endOf(op) + (may('a timer that ends a little late') ? 2 * TIMER_US + 1e6 : TIMER_US)];
}

interface Lease {
  readonly value: string | null;
  readonly timer: readonly [number, number];
}

function leaseStep({ value, timer }: Lease, op: Op, may: May): Lease[] {
  const { input } = op;
  if (input.op === 'lease') return [{ value: input.value, timer: timerOf(op, may) }];
  const isLive = value !== null && op.callUs <= timer[1];
  const hasEnded = value === null || endOf(op) >= timer[0];
  const gone = { value: null, timer };
  if (input.op === 'get')
    return [...when(isLive && answers(op, value), { value, timer }), ...when(hasEnded && answers(op, null), gone)];
  return [
    ...when(isLive && answers(op, true), { value, timer: timerOf(op, may) }),
    ...when(hasEnded && answers(op, false), gone),
  ];
}

interface Change {
  readonly revision: number;
  readonly key: string;
  readonly value: string | null;
}

function keyStep(changes: readonly Change[], op: Op, may: May): (readonly Change[])[] {
  const { input, output } = op;
  const data = new Map(changes.map(({ key, value }) => [key, value]));
  const [held, revision] = [data.get(input.key) ?? null, changes.at(-1)?.revision ?? 0];
  if (input.op === 'get') return when(answers(op, held), changes);
  if (input.op === 'dump') {
    const stored = [...data].filter(([, value]) => value !== null);
    return when(isUnread(op, may) || same(output.toSorted(), stored.toSorted()), changes);
  }
  if (input.op === 'poll') {
    const due = changes.filter((each) => each.revision >= input.from);
    if (!Array.isArray(output)) return when(output.compacted <= revision + 1, changes);
    return when(op.isFinal ? same(output, due) : isPrefix(output, due), changes);
  }
  const isRefused = input.op === 'cas' ? held !== input.from : input.op === 'delete' && held === null;
  if (isRefused && answers(op, false)) return [changes];
  if (isRefused && !(input.op === 'delete' && may('a revision for a needless delete'))) return [];
  // Other data may take revisions too. The recorded store has none, so a write without an answer gets the next.
  const given = op.outcome === 'ok' ? output : revision + 1;
  return when(given > revision, [
    ...changes,
    { revision: given, key: input.key, value: input.value ?? input.to ?? null },
  ]);
}

const isOfLease = ({ input }: Op): boolean => input.key?.startsWith('lease') === true;

export const KEYS: Specification = {
  initial: [],
  partOf: (op) => (isOfLease(op) ? op.input.key : ''),
  step: (state, op, may) =>
    isOfLease(op)
      ? leaseStep('timer' in state ? state : { value: null, timer: [0, 0] }, op, may)
      : keyStep(state, op, may),
};

export const REGISTERS: Specification<string | null> = {
  initial: null,
  partOf: ({ input }) => (input.input ?? input).key,
  step(held, op) {
    const { op: name, value, from, to } = op.input.input ?? op.input;
    if (name === 'get') return when(answers(op, held), held);
    if (name === 'put') return when(answers(op, null), value);
    return when(answers(op, held === from), held === from ? to : held);
  },
};

interface Log {
  /** By offset. Offsets may have gaps. */
  readonly values: readonly (string | null)[];
  readonly first: number;
  /** All offsets that were committed, the latest last. */
  readonly commits: readonly number[];
}

/** A page may stop early, but only a watch may return none before the end of the log. */
function isPage({ values, first }: Log, op: Op, may: May): boolean {
  const { input, output } = op;
  if (!Array.isArray(output)) return output.compacted <= first;
  const from = (least: number) =>
    values.flatMap((value, offset) => (value === null || offset < least ? [] : { offset, value }));
  const start = Math.max(first, input.from);
  const mayStay = may('a trim that takes effect later') && output[0]?.offset >= input.from && output[0].offset < start;
  const kept = from(mayStay ? output[0].offset : start);
  if (output.length === 0) return kept.length === 0 || (!op.isFinal && (input.op === 'poll' || may('a lagging read')));
  return isPrefix(output, kept);
}

export const LOG: Specification<Log> = {
  initial: { values: [], first: 0, commits: [] },
  step(log, op, may) {
    const { values, first, commits } = log;
    const { input, output } = op;
    if (input.op === 'append') {
      const gap = op.outcome === 'ok' ? output - values.length : 0;
      return gap < 0 ? [] : [{ ...log, values: [...values, ...Array(gap).fill(null), input.value] }];
    }
    if (input.op === 'trim') return [{ ...log, first: Math.max(first, input.before) }];
    if (input.op === 'commit') return [{ ...log, commits: [...commits, input.offset].slice(-4) }];
    if (input.op === 'committed')
      return when(
        lags(op, may, commits.length).some((lag) => answers(op, commits.at(-1 - lag))),
        log,
      );
    if (input.op !== 'dump') return when(isPage(log, op, may), log);
    const shown = output.flatMap(([, text]: string[]) => text!.split(' ').filter(Boolean));
    const kept = values.slice(first).filter(Boolean);
    const all = values.filter(Boolean);
    const mayStay = may('a trim that takes effect later') && shown.length > kept.length;
    return when(isUnread(op, may) || same(shown, mayStay ? all.slice(-shown.length) : kept), log);
  },
};

export const SET: Specification<readonly string[]> = {
  initial: [],
  step(values, op, may) {
    if (op.input.op === 'add') return [[...values, op.input.value].toSorted()];
    const isLagging = may('a lagging read') && !op.isFinal;
    return when(
      same(op.output.toSorted(), isLagging ? values.filter((each) => op.output.includes(each)) : values),
      values,
    );
  },
};

interface Lock {
  readonly holder: string | null;
  readonly timer: readonly [number, number];
  readonly token: number;
}

export const LOCK: Specification<Lock> = {
  initial: { holder: null, timer: [0, 0], token: 0 },
  step(lock, op, may, history) {
    const { holder, timer, token } = lock;
    const { input, output, outcome } = op;
    if (input.op === 'release') return [holder === input.owner ? { ...lock, holder: null } : lock];
    const isLive = holder !== null && op.callUs <= timer[1];
    const hasEnded = holder === null || endOf(op) >= timer[0];
    if (input.op === 'renew')
      return [
        ...when(holder === input.owner && isLive && answers(op, true), { ...lock, timer: timerOf(op, may) }),
        ...when((holder !== input.owner || hasEnded) && answers(op, false), lock),
      ];
    const overlaps = (each: Op): boolean =>
      each !== op && each.input.op !== 'renew' && each.callSeq < op.returnSeq && op.callSeq < each.returnSeq;
    if (output === false)
      return when(isLive || (may('a refusal beside another request') && history.some(overlaps)), lock);
    const hasToken = outcome === 'ok' && typeof output === 'number';
    const granted = { holder: input.owner, timer: timerOf(op, may), token: hasToken ? output : token };
    return when(hasEnded && (!hasToken || output > token), granted);
  },
};

export const LISTS: Specification<Record<string, string[]>> = {
  initial: {},
  step({ ...lists }, op) {
    const fits = op.input.steps.every(({ op: name, key, value }: Json, at: number) => {
      if (name === 'append') lists[key] = [...(lists[key] ?? []), value];
      return name === 'append' || op.outcome !== 'ok' || same(op.output[at], lists[key] ?? []);
    });
    return when(fits, sorted(lists));
  },
};

/** The state has the timer of each message. */
export const QUEUE: Specification<Record<string, readonly [number, number]>> = {
  initial: {},
  step(timers, op, may) {
    const { input, output } = op;
    if (input.op === 'enqueue') return [sorted({ ...timers, [input.value]: [0, 0] })];
    if (input.op === 'acknowledge') return [output === false ? timers : without(timers, input.message)];
    const all = Object.entries(timers);
    const earlyUs = may('a delivery that comes a little early') ? TIMER_US / 10 : 0;
    const taken = all
      .filter(([value, [fromUs]]) => fromUs - earlyUs <= endOf(op) && (op.outcome !== 'ok' || value === output?.value))
      .map(([value]) => ({ ...timers, [value]: timerOf(op, may) }));
    const mayBeEmpty = op.isFinal
      ? all.length === 0
      : may('an empty receive') || all.every(([, [, byUs]]) => byUs >= op.callUs);
    return [...taken, ...when(mayBeEmpty && op.outcome === 'ok' && output === null, timers)];
  },
};
