import type { Report } from '../../../engine/property.ts';
import { markErrorsOf } from '../../../sim/own-errors.ts';
import type { World } from '../../../sim/world.ts';
import type { Item } from '../cluster.ts';
import type { Call, Origin, Result, StoreObserver, StoreView } from '../observe.ts';
import type { Write } from '../store/command.ts';
import { Linearizable, shown, unpadded } from './linearizable.ts';
import { isSameItem, Truth } from './truth.ts';

export const STORE_MEANINGS = {
  'INV-DUR': 'a write that was acknowledged is not in the store',
  'INV-CUT': 'a snapshot or a restored store differs from the state after the writes that it covers',
  'INV-LIN': 'no order of the writes and consistent reads of a key explains their answers',
  'INV-STALE': 'a read returned something other than the committed state that its server had reached',
  'INV-CACHE': 'the cache served a value that the log had replaced',
  'INV-TTL': 'a key was served after its time, or its expiry was lost',
} as const;

/** Losses that follow different troubles have different causes, so that a campaign keeps a failure of each. */
const LOST = {
  none: 'lost-at-start',
  restore: 'lost-after-restore',
  power: 'lost-after-power-loss',
  refusal: 'lost-after-refused-write',
  sync: 'lost-after-failed-sync',
  damage: 'lost-after-damage',
} as const;

export type Trouble = keyof typeof LOST;

/** Compares what stores hold, save and answer with the truth. */
export class StoreJudge implements StoreObserver {
  readonly truth = new Truth();
  readonly linearizable: Linearizable;
  /** The first that any disk has had, or a restore: what comes later mostly just brings the loss to light. */
  trouble: Trouble = 'none';
  private readonly world: World;
  private readonly report: Report;
  /** How far a declared restore may go back, until a server has started with it; else -1. */
  private restoresFrom = -1;
  /** The write that has just taken effect, and has not been answered. */
  private applied: Write | null = null;
  private hasLeases = false;

  constructor(world: World, report: Report) {
    this.world = world;
    this.report = report;
    this.linearizable = new Linearizable(report);
  }

  declareRestore(positionMin: number): void {
    this.restoresFrom = positionMin;
    this.trouble = 'restore';
  }

  onCommitted(index: number, write: Write | null): void {
    if (index <= this.truth.lastIndex) return;
    this.truth.lastIndex = index;
    if (write === null) return;
    this.hasLeases ||= write.ttlUs > 0;
    const held = this.hasLeases ? this.truth.at(write.key, index) : undefined;
    if (held !== undefined && held.expiresUs !== 0 && held.expiresUs <= write.atUs)
      this.linearizable.onExpired(held.value);
    this.truth.write(write);
    this.linearizable.onWritten(write.value);
  }

  onOpened(host: number, origin: Origin, store: StoreView): void {
    if (origin === 'blank') return;
    if (this.restoresFrom >= 0) this.restored(host, store, origin);
    else if (origin === 'alone') this.reopenedAlone(host, store.items);
    else if (origin === 'member') this.compare(host, store, 'INV-DUR', LOST[this.trouble]);
  }

  onReplaced(host: number, store: StoreView): void {
    this.compare(host, store, 'INV-CUT', 'installed-differs');
  }

  onSnapshot(host: number, snapshot: StoreView): void {
    this.compare(host, snapshot, 'INV-CUT', 'snapshot-differs');
  }

  /** A member that has come to rest has everything. */
  audit(host: number, { items }: StoreView): void {
    this.compare(host, { items, index: this.truth.lastIndex }, 'INV-DUR', 'missing-at-end');
  }

  onApplied(host: number, write: Write, store: StoreView): void {
    const { truth } = this;
    const { key } = write;
    this.applied = write;
    if (store.index === 0) {
      truth.write(write);
      this.linearizable.onWritten(write.value);
    }
    if (store.index > truth.lastIndex) this.report('INV-SM', 'applied-uncommitted', { replica: host, key });
    if (truth.knows(store.index) && !isSameItem(truth.at(key, store.index), store.items.get(key))) {
      this.report('INV-SM', 'other-state', this.about(host, key, store.index, store.items.get(key)));
    }
  }

  onCall(client: number, call: Call): number {
    return this.linearizable.onCall(client, call);
  }

  onAnswer(host: number, number: number, call: Call, result: Result, store: StoreView): void {
    const { applied } = this;
    const { op, key, value } = call;
    const { code, item, source } = result;
    this.applied = null;
    this.linearizable.onAnswer(number, result);
    if (this.world.trace.recording) this.note(host, call, result);
    if (source === 'cache' || source === 'memory') this.read(host, key, result, store.index);
    if (source !== 'log' || op === 'get') return;
    if (applied?.key !== key || applied.value !== value) {
      this.report('INV-DUR', 'acknowledged-not-stored', { replica: host, op, key, found: shown(item) });
    } else if (call.ttlUs > 0 && code < 300 && item?.expiresUs === 0) {
      this.report('INV-TTL', 'ttl-ignored', { replica: host, key });
    }
  }

  private read(host: number, key: string, { item, source }: Result, index: number): void {
    const { truth } = this;
    const machine = this.world.machines[host]!;
    if (!truth.knows(index)) return;
    const held = truth.at(key, index);
    const isOver = held !== undefined && held.expiresUs !== 0 && held.expiresUs <= machine.wallUs();
    if (held !== truth.at(key, truth.lastIndex)) machine.reached('stale-value-served');
    if (isSameItem(item, isOver ? undefined : held)) return;
    const args = this.about(host, key, index, item);
    if (isSameItem(item, held)) this.report('INV-TTL', 'served-after-expiry', args);
    else if (source === 'cache') this.report('INV-CACHE', 'replaced-value-served', args);
    else this.report('INV-STALE', 'other-value-served', args);
  }

  /** A single node may find writes in its WAL that it never answered, the removal of an expired key among them. */
  private reopenedAlone(host: number, items: StoreView['items']): void {
    const { truth, linearizable } = this;
    const lost = truth
      .differences(items, 0)
      .filter((key) => !linearizable.mayHaveLeft(key, truth.at(key, 0), items.get(key)));
    this.blame(host, { items, index: 0 }, lost, 'INV-DUR', LOST[this.trouble]);
    truth.rebase(items, 0);
  }

  private restored(replica: number, { items, index }: StoreView, origin: Origin): void {
    const position = this.truth.positionOf(items);
    const args = { replica, keys: items.size, position, promised: this.restoresFrom };
    if (position < 0) this.report('INV-CUT', 'restored-no-prefix', args);
    else if (position < this.restoresFrom) this.report('INV-CUT', 'restored-too-little', args);
    this.restoresFrom = -1;
    // A founder's keys stand for the first entry of its log: at index 0 a joiner is rightly empty.
    this.truth.rebase(items, origin === 'founder' ? 1 : index);
    this.linearizable.restart(items);
  }

  private compare(host: number, store: StoreView, property: string, site: string): void {
    if (!this.truth.knows(store.index)) return;
    this.blame(host, store, this.truth.differences(store.items, store.index), property, site);
  }

  /** A lost expiry explains other differences. Where only versions are wrong, no write is lost yet. */
  private blame(host: number, { items, index }: StoreView, keys: string[], property: string, site: string): void {
    const differs = (key: string, field: keyof Item): boolean =>
      this.truth.at(key, index)?.[field] !== items.get(key)?.[field];
    const findings = [
      [keys.find((key) => differs(key, 'expiresUs') && !differs(key, 'value')), 'INV-TTL', 'expiry-lost'],
      [keys.find((key) => differs(key, 'value')), property, site],
      [keys[0], 'INV-SM', 'version-lost'],
    ] as const;
    for (const [key, id, place] of findings) {
      if (key === undefined) continue;
      this.report(id, place, { ...this.about(host, key, index, items.get(key)), keys: keys.length });
      return;
    }
  }

  private about(replica: number, key: string, index: number, found: Item | undefined) {
    return { replica, key, expected: shown(this.truth.at(key, index)), found: shown(found) };
  }

  /** For stories. */
  private note(host: number, { op, key, value, isStale, ttlUs }: Call, { code, item, source }: Result): void {
    const asked = [isStale && 'stale', op, key, value !== '' && `= ${unpadded(value)}`, ttlUs > 0 && '(ttl)']
      .filter(Boolean)
      .join(' ');
    const text = `answers ${asked} with ${code}${source === 'none' ? '' : `, holding ${shown(item)}`}`;
    const hasWritten = ['put', 'cas', 'delete'].includes(op) && code >= 200 && code < 300;
    this.world.trace.note(this.world.nowUs, host, text, { type: 'key-answer', key, hasWritten });
  }
}

markErrorsOf(StoreJudge, ['onCommitted', 'onOpened', 'onReplaced', 'onSnapshot', 'onApplied', 'onCall', 'onAnswer']);
