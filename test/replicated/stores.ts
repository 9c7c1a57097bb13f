/** Small stores in memory, each correct unless it is given the name of a bug. */
import {
  type Call,
  defineProtocol,
  type Host,
  type ListStep,
  message,
  type WorkloadKind,
} from '../../src/library/firedrill.ts';

// biome-ignore lint/suspicious/noExplicitAny: JSON
export type Json = any;
export const REFUSED = 'refused';

/** Returns the output, or for a transaction a generator, each of whose steps lets other requests in. */
type Store = (input: Json) => unknown;

const rarely = (): boolean => Math.random() < 0.05;

export function keyValue(bug = ''): Store {
  const versions = new Map<string, string[]>();
  return ({ op, key, value, from, to }) => {
    const all = versions.get(key) ?? [];
    if (op === 'get')
      return bug === 'garbage' && rarely() ? 'junk' : (all.at(bug === 'stale' && rarely() ? -2 : -1) ?? null);
    if (op === 'cas' && all.at(-1) !== from && bug !== 'blind cas') return false;
    if (!(bug === 'drops' && rarely())) versions.set(key, [...all, value ?? to]);
    return bug === 'denies' && rarely() ? REFUSED : true;
  };
}

/** Its readers lag behind, its offsets have gaps, and it answers in pages. */
function log(bug: string): Store {
  const values: string[] = [];
  let held: string[] = [];
  return ({ op, value, from }) => {
    if (op === 'read') {
      const entries = values.map((each, at) => ({ offset: 2 * at, value: each }));
      const page = entries
        .slice(0, rarely() ? -3 : undefined)
        .filter(({ offset }) => offset >= from)
        .slice(0, 20);
      if (bug === 'skips' && rarely()) page.shift();
      if (bug === 'swaps' && page.length > 1)
        [page[0].value, page[1].value] = rarely() ? [page[1].value, page[0].value] : [page[0].value, page[1].value];
      return page;
    }
    if (bug === 'drops') return void (rarely() || values.push(value));
    if (bug === 'swaps') return void values.push(value);
    if (bug === 'holds back') {
      held = [value, ...held];
      return void (rarely() || values.push(...held.splice(0)));
    }
    if (bug === 'truncates' && rarely()) values.pop();
    if (bug === 'garbage' && rarely()) values.push('junk');
    if (bug === 'repeats' && rarely()) values.push(value);
    return 2 * (values.push(value) - 1);
  };
}

function set(bug: string): Store {
  const values: string[] = [];
  return ({ op, value }) => {
    if (op === 'list') return values.slice(bug !== 'never lags' && rarely() ? 1 : 0);
    if (bug === 'evicts' && values.length === 20) values.shift();
    return values.push(bug === 'garbage' && rarely() ? 'junk' : value);
  };
}

export const LEASE_MS = 400;
/** The bugs whose timers have another length. */
export const TIMERS_MS: Record<string, number> = { hasty: 10, 'expires early': 100, 'expires late': 10 * LEASE_MS };

function lock(bug: string): Store {
  let [holder, untilMs, token] = ['', 0, 0];
  return ({ op, owner }) => {
    if (bug === 'never frees') return token++ === 0;
    if (op === 'release') return (untilMs = owner === holder || bug === 'anybody releases' ? 0 : untilMs);
    if (bug === 'no lease' ? untilMs > 0 : performance.now() < untilMs) return false;
    [holder, untilMs] = [owner, performance.now() + (TIMERS_MS[bug] ?? LEASE_MS)];
    return (token = bug === 'forgets tokens' ? (token + 1) % 4 : token + 1);
  };
}

/** Optimistic transactions. The bug says what they read, and which conflicts abort them. */
function transactions(bug: string): Store {
  const lists = new Map<string, string[]>();
  let [stale, copiedMs] = [new Map(lists), 0];
  return function* ({ steps }: { steps: ListStep[] }) {
    const appends = steps.filter((step) => step.op === 'append');
    const snapshot = bug === 'stale' && appends.length === 0 ? stale : new Map(lists);
    const own = new Map<string, string[]>();
    const results = [];
    const append = (to: typeof lists, { key, value }: Json) => to.set(key, [...(to.get(key) ?? []), value]);
    const isDirty = bug.startsWith('dirty');
    const repeatsKey = new Set(appends.map(({ key }) => key)).size < appends.length;
    if (isDirty && repeatsKey && bug !== 'dirty') return REFUSED;
    if (bug === 'dirty reads' && appends.length > 1) return REFUSED;
    if (performance.now() > copiedMs + 1_000) [stale, copiedMs] = [new Map(lists), performance.now()];
    for (const step of steps) {
      if (step.op === 'append') append(isDirty ? lists : own, step);
      const base = (isDirty || bug === 'read committed' ? lists : snapshot).get(step.key) ?? [];
      results.push([...base, ...(bug === 'blind' ? [] : (own.get(step.key) ?? []))]);
      yield;
    }
    const checked = isDirty || appends.length === 0 ? [] : /snapshot|read committed/.test(bug) ? appends : steps;
    if (checked.some(({ key }) => lists.get(key) !== snapshot.get(key))) return REFUSED;
    if (!isDirty && !(bug === 'drops' && steps.length === 1)) for (const step of appends) append(lists, step);
    return bug === 'denies' && rarely() ? REFUSED : results;
  };
}

/** It hides a delivered message for the time of a lease. */
function queue(bug: string): Store {
  const dueMs = new Map<string, number>();
  return ({ op, value, message, receipt }) => {
    if (op === 'enqueue')
      return void (
        (bug === 'drops' && rarely()) ||
        dueMs.set(value, bug === 'delays' ? performance.now() + 10 * LEASE_MS : 0)
      );
    if (op === 'acknowledge')
      return receipt === `for ${message}` && ((bug === 'keeps' && rarely()) || dueMs.delete(message));
    const due = [...dueMs].filter(([, atMs]) => atMs < performance.now()).map(([each]) => each);
    const next = bug === 'garbage' && rarely() ? 'junk' : due.at(bug === 'stack' ? -1 : 0);
    if (next === undefined) return null;
    if (bug === 'never again') dueMs.delete(next);
    else dueMs.set(next, performance.now() + (TIMERS_MS[bug] ?? LEASE_MS));
    return { value: next, receipt: `for ${next}` };
  };
}

const STORES = { 'key-value': keyValue, register: keyValue, log, set, lock, transactions, queue };

export function serverOf(host: Host, store: Store) {
  const seen = new Set<number>();
  const running = new Set<() => void>();
  return {
    onMessage(from: number, { body: { id, input } }: Json) {
      if (seen.size === seen.add(id).size) return;
      const answer = (output: unknown) => host.send(from, message('answer', { id, output }));
      const result: Json = store(input);
      if (input.op !== 'transact') return answer(result);
      running.add(function step() {
        const { done, value } = result.next();
        if (done && running.delete(step)) answer(value);
      });
      if (!host.isArmed(0)) host.setTimer(0, 500, 500, 0);
    },
    onTimer() {
      for (const step of running) step();
      if (running.size > 0) host.setTimer(0, 500, 500, 0);
    },
  };
}

export function adapter(host: Host) {
  let open: Call;
  return {
    perform(call: Call) {
      open = call;
      host.send(call.node, message('request', { id: call.id, input: call.input }));
    },
    onMessage(_: number, { body: { id, output } }: Json) {
      if (id !== open.id) return;
      if (output === REFUSED) open.notDone();
      else open.ok(output);
    },
  };
}

export function storeSystem(kind: WorkloadKind, bug = '', more: object = {}) {
  const lags = kind.kind === 'log' || kind.kind === 'set';
  return defineProtocol({
    services: { store: (host) => serverOf(host, STORES[kind.kind](bug)) },
    workload: { ...(lags && { allow: ['read goes back'] }), ...kind, adapter, timeoutMs: 300 },
    faults: ['net.partition', 'net.degrade', 'net.clog', 'process.pause'],
    faultMsMax: 1_000,
    durationMs: 4_000,
    timeoutMs: 10_000,
    finalRestart: false,
    ...more,
  });
}
