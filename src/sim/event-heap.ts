import { TIME_US_MAX, type Us } from './time.ts';

/**
 * The pending events of a world, ordered by (timeUs, tie, sequence): a binary heap over typed arrays whose entries are
 * slot numbers, with the fields of each event in parallel arrays (1.6 times faster than a heap of objects, and nothing
 * is allocated per event). `tie` is a seeded key per (time, host), so that simultaneous events of different hosts come
 * in every order while those of one host stay FIFO (R20).
 *
 * After `pop()` the fields of the event popped are in `timeUs`, `kind`, `host`, `a`, `b`, `ref`.
 */
export class EventQueue {
  timeUs: Us;
  kind: number;
  host: number;
  a: number;
  b: number;
  ref: unknown;
  size: number;
  private heap: Int32Array;
  /** Times in the order of the heap: a comparison seldom needs more, and then reads neighbours. */
  private times: Float64Array;
  private ties: Uint32Array;
  private sequences: Float64Array;
  private kinds: Uint8Array;
  private hosts: Int16Array;
  private as: Int32Array;
  private bs: Int32Array;
  private refs: unknown[];
  private free: Int32Array;
  private freeCount: number;
  private sequence: number;

  constructor(capacity = 1024) {
    this.timeUs = 0;
    this.kind = 0;
    this.host = 0;
    this.a = 0;
    this.b = 0;
    this.ref = null;
    this.size = 0;
    this.heap = new Int32Array(capacity);
    this.times = new Float64Array(capacity);
    this.ties = new Uint32Array(capacity);
    this.sequences = new Float64Array(capacity);
    this.kinds = new Uint8Array(capacity);
    this.hosts = new Int16Array(capacity);
    this.as = new Int32Array(capacity);
    this.bs = new Int32Array(capacity);
    this.refs = new Array(capacity).fill(null);
    this.free = new Int32Array(capacity);
    for (let slot = 0; slot < capacity; slot++) this.free[slot] = capacity - 1 - slot;
    this.freeCount = capacity;
    this.sequence = 0;
  }

  /**
   * Adds an event. `timeUs` must be an integer in [0, TIME_US_MAX]; `kind` 0-255, `host` a 16-bit and `a`, `b` 32-bit
   * signed integers; `ref` any reference that the event carries.
   */
  push(timeUs: Us, tie: number, kind: number, host: number, a: number, b: number, ref: unknown): void {
    if (!(timeUs >= 0 && timeUs <= TIME_US_MAX)) throw new Error(`event time out of range: ${timeUs}`);
    if (this.freeCount === 0) this.grow();
    const slot = this.free[--this.freeCount] as number;
    this.ties[slot] = tie;
    this.sequences[slot] = this.sequence++;
    this.kinds[slot] = kind;
    this.hosts[slot] = host;
    this.as[slot] = a;
    this.bs[slot] = b;
    this.refs[slot] = ref;
    this.rise(slot, timeUs, this.size++);
  }

  /** Time of the earliest event, or -1 when the queue is empty. */
  peekUs(): Us {
    return this.size === 0 ? -1 : (this.times[0] as number);
  }

  /** Removes the earliest event and puts its fields into this object's; false when there is none. */
  pop(): boolean {
    if (this.size === 0) return false;
    const heap = this.heap;
    const slot = heap[0] as number;
    this.timeUs = this.times[0] as number;
    this.kind = this.kinds[slot] as number;
    this.host = this.hosts[slot] as number;
    this.a = this.as[slot] as number;
    this.b = this.bs[slot] as number;
    this.ref = this.refs[slot];
    this.refs[slot] = null;
    this.free[this.freeCount++] = slot;
    const size = --this.size;
    if (size > 0) this.sink(heap[size] as number, this.times[size] as number, size);
    return true;
  }

  /** The sum of what `weigh` says of each pending event, in no particular order. */
  sum(weigh: (kind: number, ref: unknown) => number): number {
    let total = 0;
    for (let index = 0; index < this.size; index++) {
      const slot = this.heap[index] as number;
      total += weigh(this.kinds[slot] as number, this.refs[slot]);
    }
    return total;
  }

  /**
   * Fills the place at the top: the earlier child moves up until the hole is at the bottom, then the last entry rises
   * from there. It mostly stays, so nothing has to be guessed; which child is earlier is added, not branched on.
   */
  private sink(slot: number, timeUs: Us, size: number): void {
    const { heap, times } = this;
    const last = size - 1;
    let hole = 0;
    let child = 1;
    while (child < last) {
      const leftUs = times[child] as number;
      const rightUs = times[child + 1] as number;
      let right = Number(rightUs < leftUs) | 0;
      if (rightUs === leftUs) right = this.precedes(heap[child + 1] as number, heap[child] as number) ? 1 : 0;
      child += right;
      times[hole] = times[child] as number;
      heap[hole] = heap[child] as number;
      hole = child;
      child = 2 * hole + 1;
    }
    if (child === last) {
      times[hole] = times[child] as number;
      heap[hole] = heap[child] as number;
      hole = child;
    }
    this.rise(slot, timeUs, hole);
  }

  /** Puts an entry where it belongs between `hole` and the top. */
  private rise(slot: number, timeUs: Us, hole: number): void {
    const { heap, times } = this;
    while (hole > 0) {
      const parent = (hole - 1) >> 1;
      const aboveUs = times[parent] as number;
      if (aboveUs < timeUs || (aboveUs === timeUs && this.precedes(heap[parent] as number, slot))) break;
      times[hole] = aboveUs;
      heap[hole] = heap[parent] as number;
      hole = parent;
    }
    times[hole] = timeUs;
    heap[hole] = slot;
  }

  /** The order of two events of one time. */
  private precedes(left: number, right: number): boolean {
    const leftTie = this.ties[left] as number;
    const rightTie = this.ties[right] as number;
    if (leftTie !== rightTie) return leftTie < rightTie;
    return (this.sequences[left] as number) < (this.sequences[right] as number);
  }

  private grow(): void {
    const old = this.times.length;
    const capacity = old * 2;
    const copy = <T extends { set(from: T): void }>(to: T, from: T): T => {
      to.set(from);
      return to;
    };
    this.heap = copy(new Int32Array(capacity), this.heap);
    this.times = copy(new Float64Array(capacity), this.times);
    this.ties = copy(new Uint32Array(capacity), this.ties);
    this.sequences = copy(new Float64Array(capacity), this.sequences);
    this.kinds = copy(new Uint8Array(capacity), this.kinds);
    this.hosts = copy(new Int16Array(capacity), this.hosts);
    this.as = copy(new Int32Array(capacity), this.as);
    this.bs = copy(new Int32Array(capacity), this.bs);
    this.free = new Int32Array(capacity);
    for (let slot = old; slot < capacity; slot++) this.refs.push(null);
    for (let slot = old; slot < capacity; slot++) this.free[this.freeCount++] = old + capacity - 1 - slot;
  }
}
