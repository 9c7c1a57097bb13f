import { type Attempt, type InputOf, isOk, type WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import { operationsOf, type WorkloadKind } from '../../engine/histories/workloads/check.ts';
import type { Stream } from '../../sim/random.ts';
import { highestIn, type Script, type Steps, type Trial, type Uses } from './script.ts';

const ON_KEYS: readonly string[] = ['get', 'put', 'cas', 'delete'];
/** Each key and each lease costs a read at the end of the run. */
const RETIRED_MAX = 24;
const KEYS_MAX = 8;
/** A brief reading includes so many of the latest fresh keys, which are those of one round. */
const FRESH_READ = 4;
const LEASES_MAX = 4;
const LIVE_LEASES_MAX = 2;
/** Of the leases without an answer. */
const DOUBTED_LEASES_MAX = 24;
/** A key whose writes fail so often in a row is tried before the last restart too, which may free it. */
const STUCK_FAILURES = 3;

export class KeyValueScript implements Script {
  leaseMs: number | undefined;
  private readonly offeredLeaseMs: number | undefined;
  private readonly fresh: () => string;
  private readonly keys: string[];
  /** Keys that get no further value, so that nothing hides what a snapshot or a compaction does to old data. */
  private readonly retired: string[] = [];
  private readonly retiredMax: number;
  /** The workload names no other keys than those from k1 to this number, and a store may rely on that. */
  private readonly keysMax: number;
  /** The keys that have had all writes for a while, and the one that has them now. */
  private readonly lent: string[] = [];
  private only: string | undefined;
  private readonly mix: readonly string[];
  private leases: Leases | undefined;
  private readonly recent = new Map<string, readonly string[]>();
  /** The keys of failed writes, and the last key that was written before each failure. */
  private readonly doubted = new Set<string>();
  /** How many writes to each key have failed since its last change. */
  private readonly failures = new Map<string, number>();
  private lastWritten = 'k1';
  private isInDoubt = false;

  constructor(
    workload: WorkloadKind & { kind: 'key-value' | 'register' },
    shape: Stream,
    fresh: () => string,
    uses: Uses,
  ) {
    const isRegister = workload.kind === 'register';
    this.fresh = fresh;
    this.keys = Array.from({ length: isRegister ? 1 : shape.pick([2, 3, KEYS_MAX]) }, (_, at) => `k${at + 1}`);
    this.retiredMax = !isRegister && (workload.delete || workload.dump) ? RETIRED_MAX : 0;
    this.keysMax = isRegister ? 1 : KEYS_MAX + this.retiredMax;
    this.mix = operationsOf(workload).flatMap((op) =>
      ON_KEYS.includes(op) ? Array<string>(shape.int(1, 3)).fill(op) : [],
    );
    this.leases = uses(workload.leaseMs, 4) ? new Leases(fresh) : undefined;
    this.leaseMs = this.leases && workload.leaseMs;
    this.offeredLeaseMs = workload.leaseMs;
  }

  keepLease(): void {
    this.leaseMs = this.offeredLeaseMs;
    if (this.leaseMs !== undefined) this.leases = new Leases(this.fresh, true);
  }

  *turn(draw: Stream): Steps {
    if (this.leases !== undefined) yield* this.leases.renewKept();
    if (this.leases !== undefined && draw.chance(1, 3)) yield* this.leases.turn(draw);
    // After a failure the newest write is the likeliest to be lost, and another put would hide that.
    const looksBack = this.isInDoubt && draw.chance(3, 4);
    const [op, key] = looksBack ? ['get', this.lastWritten] : [draw.pick(this.mix), this.only ?? draw.pick(this.keys)];
    if (op === 'get') {
      const isAnswered = isOk(yield { op, key });
      if (!isAnswered) this.doubted.add(this.lastWritten);
      if (looksBack || !isAnswered) this.isInDoubt = !isAnswered;
      return;
    }
    const input = this.inputOf(op, key, draw);
    const write = yield* this.change(input);
    if (isOk(write) && draw.chance(1, input.op === 'delete' ? 2 : 12)) this.retire(key);
  }

  readBack(): Steps | undefined {
    const [oldest] = this.doubted;
    return oldest === undefined ? undefined : this.readDoubted(oldest);
  }

  private *readDoubted(key: string): Steps {
    if (isOk(yield { op: 'get', key })) this.doubted.delete(key);
  }

  *remove(draw: Stream): Steps {
    if (!this.mix.includes('delete')) return;
    const stored = [...this.recent].flatMap(([key, values]) => (values.length > 0 ? key : []));
    if (stored.length === 0) yield* this.write(draw);
    const key = stored.length > 0 ? draw.pick(stored) : this.lastWritten;
    if (isOk(yield* this.change({ op: 'delete', key }))) this.retire(key);
  }

  write(draw: Stream): Steps<Attempt> {
    return this.change({ op: 'put', key: this.only ?? draw.pick(this.keys), value: this.fresh() });
  }

  /** They use the key that was written last, because it holds nothing old, and then those that may be stuck. */
  trials(_: Stream, areLast: boolean): Trial[] {
    const key = this.recent.get(this.lastWritten)?.length ? this.lastWritten : this.keys[0]!;
    const put = (to: string) => (): Steps<Attempt> => this.changeAndRead({ op: 'put', key: to, value: this.fresh() });
    const stuck = [...this.failures].filter(([each, count]) => each !== key && (areLast || count >= STUCK_FAILURES));
    const { leases } = this;
    const others = ['delete', 'cas'].filter((op) => this.mix.includes(op));
    return [
      put(key),
      ...others.map((op) => () => this.tryChange(op, key)),
      ...stuck.map(([each]) => put(each)),
      ...(leases ? [() => leases.tryOne()] : []),
    ];
  }

  /** It leaves the key with a value. */
  private *tryChange(op: string, key: string): Steps {
    if (op === 'delete' && !isOk(yield* this.changeAndRead({ op, key }))) return;
    const value = this.fresh();
    if (isOk(yield* this.change({ op: 'put', key, value })) && op === 'cas')
      yield* this.changeAndRead({ op, key, from: value, to: this.fresh() });
  }

  /** The next write would hide that this one has had no effect. */
  private *changeAndRead(input: InputOf<'put' | 'cas' | 'delete'>): Steps<Attempt> {
    const write = yield* this.change(input);
    if (isOk(write)) yield { op: 'get', key: input.key };
    return write;
  }

  *readAll(isBrief = false): Steps<Attempt[]> {
    // Keys with leases come first, because the last read becomes final, and they need not have ended yet.
    const all = [...(this.leases?.keys ?? []), ...this.keys, ...this.retired];
    const keys = isBrief ? [...new Set([...this.keys, ...this.lent.slice(-FRESH_READ), this.lastWritten])] : all;
    for (let at = 0; ; at++) {
      const read = yield { op: 'get', key: keys[at]! };
      if (!isOk(read) || at === keys.length - 1) return [read];
    }
  }

  readOf({ input }: Attempt): WorkloadInput {
    return { op: 'get', key: (input as InputOf<'put'>).key };
  }

  continueAfter(inputs: readonly WorkloadInput[]): boolean {
    const highest = highestIn(inputs, 'k');
    const count = Math.min(highest + 1, this.keysMax);
    this.keys.splice(0, Infinity, ...Array.from({ length: count }, (_, at) => `k${at + 1}`));
    this.only = count > highest ? `k${count}` : 'k1';
    return count <= highest;
  }

  readLeases(): Steps<Attempt[]> {
    return this.leases!.readAll();
  }

  isProgress({ input: { op }, output }: Attempt): boolean {
    // Without a revision, a delete does not say whether it has changed anything.
    return op === 'put' || ((op === 'cas' || op === 'delete') && Boolean(output));
  }

  chooseKeys(which: 'fresh' | 'usual'): void {
    const { keys, retired, lent } = this;
    this.only = undefined;
    if (which === 'usual') return;
    const hasRoom = retired.length < this.retiredMax || (keys.length > 1 && keys.length + retired.length < KEYS_MAX);
    // Without room, the key is taken that has rested longest.
    this.only = hasRoom ? `k${keys.length + retired.length + 1}` : lent.shift();
    if (hasRoom) retired.push(this.only!);
    if (this.only !== undefined) lent.push(this.only);
  }

  private retire(key: string): void {
    if (this.retired.length < this.retiredMax && this.keys.includes(key))
      this.keys[this.keys.indexOf(key)] = `k${this.keys.length + this.retired.push(key)}`;
  }

  /** A key without a value gets a put. */
  private inputOf(op: string, key: string, draw: Stream): InputOf<'put' | 'cas' | 'delete'> {
    const known = this.recent.get(key) ?? [];
    if (op === 'delete' && known.length > 0) return { op, key };
    const value = this.fresh();
    const from = op === 'cas' ? known.at(draw.chance(3, 4) ? -1 : 0) : undefined;
    return from === undefined ? { op: 'put', key, value } : { op: 'cas', key, from, to: value };
  }

  private *change(input: InputOf<'put' | 'cas' | 'delete'>): Steps<Attempt> {
    const known = this.recent.get(input.key) ?? [];
    const write = yield input;
    if (!isOk(write)) {
      this.isInDoubt = true;
      this.doubted.add(this.lastWritten).add(input.key);
      this.failures.set(input.key, (this.failures.get(input.key) ?? 0) + 1);
    } else if (input.op === 'delete' || write.output !== false) {
      this.recent.set(
        input.key,
        input.op === 'delete' ? [] : [...known.slice(-1), input.op === 'put' ? input.value : input.to],
      );
      this.lastWritten = input.key;
      this.failures.delete(input.key);
    }
    return write;
  }
}

/** Keys that are renewed a few times, and then read until they are gone. */
class Leases {
  private readonly fresh: () => string;
  private readonly granted: { readonly key: string; renewals: number; isGone: boolean }[] = [];
  /** These are read only at the end: the leases of the last checks, and those that may have been granted. */
  private readonly others: string[] = [];
  private readonly keepsOne: boolean;
  private wasAnswered = true;
  private asked = 0;

  constructor(fresh: () => string, keepsOne = false) {
    this.fresh = fresh;
    this.keepsOne = keepsOne;
  }

  *renewKept(): Steps {
    const kept = this.keepsOne ? this.granted.find(({ isGone }) => !isGone) : undefined;
    if (kept !== undefined) yield { op: 'renew', key: kept.key };
  }

  *turn(draw: Stream): Steps {
    const live = this.granted.filter(({ isGone }) => !isGone);
    if (live.length < LIVE_LEASES_MAX && this.granted.length < LEASES_MAX) {
      const key = `lease${++this.asked}`;
      // The request that an outage cuts off is likelier to be half done than those that follow it.
      const room = this.wasAnswered ? DOUBTED_LEASES_MAX : DOUBTED_LEASES_MAX / 2;
      const grant = yield { op: 'lease', key, value: this.fresh() };
      this.wasAnswered = isOk(grant);
      if (isOk(grant)) this.granted.push({ key, renewals: draw.pick([0, 2, 10]), isGone: false });
      else if (grant.outcome !== 'not-done' && this.others.length < room) this.others.push(key);
      return;
    }
    const lease = draw.pick(live.length > 0 && draw.chance(7, 8) ? live : this.granted);
    if (draw.chance(1, 2) && (lease.isGone || lease.renewals-- > 0)) yield { op: 'renew', key: lease.key };
    else if (isAbsent(yield { op: 'get', key: lease.key })) lease.isGone = true;
  }

  *tryOne(): Steps {
    const key = `lease${++this.asked}`;
    if (!isOk(yield { op: 'lease', key, value: this.fresh() })) return;
    this.others.push(key);
    yield { op: 'renew', key };
  }

  get keys(): string[] {
    return this.granted.map(({ key }) => key);
  }

  *readAll(): Steps<Attempt[]> {
    const reads: Attempt[] = [];
    for (const key of [...this.keys, ...this.others]) if (reads.every(isAbsent)) reads.push(yield { op: 'get', key });
    return reads;
  }
}

const isAbsent = (read: Attempt): boolean => isOk(read) && read.output === null;
