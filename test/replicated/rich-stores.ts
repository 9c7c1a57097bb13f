/** Stores with all optional functions of their workloads. Each is correct unless it is given the name of a bug. */
import { defineProtocol, type Host, type WorkloadKind } from '../../src/library/firedrill.ts';
import { adapter, type Json, LEASE_MS, REFUSED, serverOf, TIMERS_MS } from './stores.ts';

type Functions = Record<string, (input: Json, node: number) => unknown>;

const chance = (odds: number): boolean => Math.random() < 1 / odds;

/** A watch delivers the items of `feedOf` in small portions. A position is an index of that list. */
function watches(bug: string, feedOf: (input: Json) => { items: Json[]; first: number }): Functions {
  const open = new Map<string, number>();
  return {
    watch: ({ watcher, from }) => void open.set(watcher, bug === 'resumes late' && from > 1 ? from + 1 : from),
    unwatch: ({ watcher }) => void open.delete(watcher),
    poll(input) {
      const [next, { items, first }] = [open.get(input.watcher), feedOf(input)];
      if (next === undefined || chance(20)) return REFUSED;
      if (next < first) return { compacted: first };
      const portion = bug === 'falls silent' && next > 10 ? [] : items.slice(next, next + 8);
      if (!(bug === 'redelivers' && chance(5))) open.set(input.watcher, next + portion.length);
      if (bug === 'mixes keys up') return portion.map((item) => ({ ...item, key: 'k1' }));
      return portion.filter(({ value }) => value !== null || bug !== 'hides deletes');
    },
  };
}

function keyValue(bug: string): Functions {
  const data = new Map<string, string>();
  const deleted = new Map<string, string>();
  const leases = new Map<string, { value: string; untilMs: number }>();
  const feed = { items: [null] as Json[], first: 1 };
  const change = (key: string, value: string | null): number => {
    if (value === null) deleted.set(key, data.get(key)!);
    if (value === null) data.delete(key);
    else data.set(key, bug === 'cuts values' ? value.slice(0, 100) : value);
    if (bug === 'reuses revisions' && feed.items.at(-1)?.value === null) feed.items.pop();
    const revision = feed.items.length;
    feed.items.push({ revision, key, value });
    if (bug === 'logs twice' && chance(10)) feed.items.push({ revision: revision + 1, key, value });
    if (bug === '' && chance(20)) feed.first = revision;
    return bug === 'wraps around' && revision < 20 ? revision + 10_000 : revision;
  };
  const leaseMs = TIMERS_MS[bug] ?? LEASE_MS;
  const isLeased = (key: string): boolean => bug === 'never expires' || performance.now() < leases.get(key)!.untilMs;
  return {
    ...watches(bug, () => feed),
    get({ key }) {
      if (leases.has(key)) return isLeased(key) ? leases.get(key)!.value : null;
      return data.get(key) ?? (bug === 'revives' && performance.now() > 3_000 ? deleted.get(key) : null) ?? null;
    },
    put: ({ key, value }) => change(key, value),
    cas: ({ key, from, to }) => data.get(key) === from && change(key, to),
    delete: ({ key }) => data.has(key) && change(key, null),
    lease: ({ key, value }) => void leases.set(key, { value, untilMs: performance.now() + leaseMs }),
    renew({ key }) {
      if (!isLeased(key) && bug !== 'renews late') return false;
      if (bug !== 'ignores renewals') leases.get(key)!.untilMs = performance.now() + leaseMs;
      return true;
    },
    // The second replica often lags behind.
    dump: (_, node) => Object.fromEntries([...data].slice(node > 0 && (bug === 'drifts' || chance(4)) ? 1 : 0)),
    fill: () => void change('filler', ''),
  };
}

function log(bug: string): Functions {
  const partitions = [0, 1].map(() => ({ items: [] as Json[], first: 0, committed: null as number | null }));
  const of = ({ partition }: Json) => partitions[bug === 'one partition' ? 0 : partition]!;
  return {
    ...watches(bug, of),
    append: (input) => of(input).items.push({ offset: of(input).items.length, value: input.value }) - 1,
    read(input) {
      const { items, first } = of(input);
      return input.from < first && chance(2)
        ? { compacted: first }
        : items.slice(Math.max(first, input.from)).slice(0, 50);
    },
    commit(input) {
      if (bug !== 'forgets commits' || input.offset < 5) of(input).committed = input.offset;
    },
    committed: (input) => (bug === 'commits the end' ? of(input).items.length : of(input).committed),
    dump: () => ({
      log: partitions.flatMap(({ items, first }) => items.slice(first).map(({ value }) => value)).join(' '),
    }),
    trim(input) {
      if (bug === 'ignores trims') return;
      const partition = of(input);
      partition.first = Math.max(partition.first, input.before + (bug === 'trims one more' ? 1 : 0));
      if (bug === 'starts again' && partition.first === partition.items.length)
        Object.assign(partition, { items: [], first: 0 });
    },
  };
}

function lock(bug: string): Functions {
  let [holder, untilMs] = ['', 0];
  const isHeld = (): boolean => (bug === 'never expires' ? untilMs > 0 : performance.now() < untilMs);
  const grant = (owner: string): boolean => {
    [holder, untilMs] = [owner, performance.now() + (TIMERS_MS[bug] ?? LEASE_MS)];
    return true;
  };
  return {
    acquire: ({ owner }) => !isHeld() && grant(owner),
    release: ({ owner }) => void (untilMs = owner === holder ? 0 : untilMs),
    renew: ({ owner }) => isHeld() && owner === holder && (bug === 'ignores renewals' || grant(owner)),
  };
}

const STORES: Record<string, (bug: string) => Functions> = { 'key-value': keyValue, log, lock };

/** Two nodes in front of one store. */
export function richSystem(kind: WorkloadKind, bug = '', more: object = {}) {
  const breaksWatches = 'watch' in kind && kind.watch;
  let store: Functions;
  const node = (host: Host) => {
    store = STORES[kind.kind]!(bug);
    return serverOf(host, (input) => store[input.op]!(input, host.id));
  };
  return defineProtocol({
    services: { a: node, b: node },
    workload: {
      ...kind,
      ...(breaksWatches && { allow: [...(kind.allow ?? []), 'unexplained refusal'] }),
      adapter,
      timeoutMs: 300,
    },
    // A pause may stop the clock of one node, and the store's leases read both.
    faults: ['net.partition', 'net.degrade', 'net.clog'],
    faultMsMax: 1_000,
    durationMs: 4_000,
    timeoutMs: 30_000,
    finalRestart: false,
    ...more,
  });
}
