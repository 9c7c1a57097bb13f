/** What the clients do with a team's own operations, and how they aim them at its ids and timeouts. */
import { type Attempt, type InputOf, isOk, type WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import type { Stream } from '../../sim/random.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { Script, Steps, Trial } from '../workloads/script.ts';
import { ModelError } from './connection.ts';
import { canonical, type Model, SETUP } from './model.ts';

type Write = InputOf<'write'>;
type Query = InputOf<'query'>;

/** A generator gets so many of the latest acknowledged writes to refer to. */
const RECENT_MAX = 16;
/** Each write without an answer makes the history harder to check. Beyond so many, clients avoid further ones. */
const UNANSWERED_MAX = 4;
/** An operation that is aimed goes to so many nodes, if they refuse it. */
const NODES_TRIED = 4;
const WAIT_MS = 10;
/** Clients send nothing else for so long before an aimed write, which must be the first to arrive after its timeout. */
const SILENCE_US: Us = 500 * MS;

/** A fault that waits for a timeout gives the client so many writes to find one that another refers to. */
const WRITES_TRIED = 12;
/** So many old writes are repeated after each reading of all data. */
const REPEATS = 3;

/** A write that follows an earlier one up, and is due just before or after a timeout of that one has passed. */
interface Aim {
  readonly earlier: Attempt;
  readonly write: Write;
  readonly atUs: Us;
  readonly silentFromUs: Us;
  isTaken: boolean;
}

function aimOf(earlier: Attempt, write: Write, timeoutMs: number, draw: Stream): Aim {
  const marginUs = draw.int(0, draw.pick([2, 20])) * MS;
  const atUs = timeoutMs * MS + (draw.chance(2, 3) ? earlier.returnUs! + marginUs : earlier.callUs - marginUs);
  return { earlier, write, atUs, silentFromUs: atUs - Math.min(SILENCE_US, (timeoutMs * MS) / 2), isTaken: false };
}

/** The timeout of a repeated write may have begun long before its answer. */
const isNewWrite = (attempt: Attempt): boolean =>
  isOk(attempt) && attempt.input.op === 'write' && !attempt.input.isRepeat;

const leavesOf = (value: unknown): unknown[] =>
  typeof value === 'object' && value !== null ? Object.values(value).flatMap(leavesOf) : [value];

export class OwnScript implements Script {
  private readonly model: Model;
  private readonly shape: Stream;
  private readonly fresh: () => string;
  private readonly nowUs: () => Us;
  private readonly readsInSix: number;
  /** Each name is in it as often as its weight in this run says. */
  private mix: readonly string[] | undefined;
  private readonly acknowledged: Attempt[] = [];
  /** The writes without an answer that can be sent again. */
  private readonly unanswered: Write[] = [];
  /** The number of those that cannot, and whether nothing has been answered since the last of them. */
  private lostAnswers = 0;
  private isInDoubt = false;
  /** The writes that can be sent again, and whose first attempt is under way. */
  private readonly open = new Set<Write>();
  private setUpCount = 0;
  private isSettingUp = false;
  private aim: Aim | undefined;
  private reads = 0;

  constructor(model: Model, shape: Stream, fresh: () => string, nowUs: () => Us) {
    this.model = model;
    this.shape = shape;
    this.fresh = fresh;
    this.nowUs = nowUs;
    this.readsInSix = shape.int(1, 2);
  }

  *turn(draw: Stream): Steps {
    if ((yield* this.setUp()) !== undefined || (yield* this.followAim())) return;
    if (this.unanswered.length > 0 && draw.chance(2, 3)) yield* this.repeatUnanswered();
    else if (draw.chance(this.readsInSix, 6)) yield* this.send(draw.pick(this.queries));
    else if (draw.chance(1, 8)) yield* this.repeatOld(draw);
    else if (this.open.size > 0 && draw.chance(1, 7)) yield* this.repeatOpen(draw);
    else this.takeAim(yield* this.write(draw), draw);
  }

  *write(draw: Stream): Steps<Attempt> {
    const failed = yield* this.setUp();
    if (failed !== undefined) return failed;
    while (this.unanswered.length >= UNANSWERED_MAX) {
      const repeat = yield* this.repeatUnanswered();
      if (!isOk(repeat)) return repeat;
    }
    if (this.isInDoubt && this.lostAnswers >= UNANSWERED_MAX && !draw.chance(1, this.lostAnswers)) {
      const read = yield* this.send(draw.pick(this.queries));
      if (!isOk(read)) return read;
    }
    return yield* this.send(this.anyWrite(draw));
  }

  get timeoutsMs(): readonly number[] | undefined {
    return this.model.described?.timeoutsMs;
  }

  /** Where no write refers to the first, a second one of its sort may want what that holds, as with a lease. */
  *beginTimeout(draw: Stream, timeoutMs: number): Steps<Steps | undefined> {
    const needsReference = draw.chance(3, 4);
    for (let left = WRITES_TRIED; ; left--) {
      const earlier = yield* this.write(draw);
      if (!isNewWrite(earlier)) return undefined;
      const reference = needsReference ? this.referenceTo(earlier, draw) : undefined;
      if (needsReference && reference === undefined && left > 1) continue;
      const aim = aimOf(earlier, reference ?? this.withNewToken(earlier.input as Write), timeoutMs, draw);
      // Other requests would wait at a paused node too, and come before the aimed one.
      this.aim = { ...aim, isTaken: true, ...(draw.chance(1, 2) && { silentFromUs: 0 }) };
      return this.sendAimed(this.aim);
    }
  }

  trials(draw: Stream): Trial[] {
    const named = this.model.description.writes.map((name) => () => this.tryOne(name, draw));
    return [() => this.send(this.anyWrite(draw)), ...named];
  }

  /** Rounds and the last checks read after restarts and after snapshots, which is also when an old id may have been forgotten. */
  *readAll(): Steps<Attempt[]> {
    const reads: Attempt[] = [];
    for (const query of this.queries) if (reads.every(isOk)) reads.push(yield* this.send(query));
    for (let count = 0; count < REPEATS && reads.every(isOk); count++) yield* this.repeatOld(this.shape, 1);
    return reads;
  }

  /** Nothing says which read shows a write, so they take turns. Every other turn goes to those that share a value with it. */
  readOf({ input }: Attempt): WorkloadInput {
    const { queries } = this;
    const written = leavesOf((input as Write).input);
    const related = queries.filter((query) => leavesOf(query.input).some((each) => written.includes(each)));
    const turn = this.reads++;
    if (related.length === 0) return queries[turn % queries.length]!;
    const choices = turn % 2 === 0 ? related : queries;
    return choices[(turn >> 1) % choices.length]!;
  }

  continueAfter(): boolean {
    this.setUpCount = Infinity;
    return true;
  }

  again(input: WorkloadInput): WorkloadInput {
    return input.op !== 'write' || this.isRepeatable(input) ? input : this.withNewToken(input);
  }

  /** A node may answer a repeated write from its memory. */
  isProgress({ input }: Attempt): boolean {
    return input.op === 'write' && input.isRepeat !== true && input.name !== SETUP;
  }

  private get queries(): Query[] {
    const reads = Object.entries(this.model.description.reads);
    return reads.flatMap(([name, inputs]) => inputs.map((input): Query => ({ op: 'query', name, input })));
  }

  private isRepeatable({ name, value, input }: Write): boolean {
    return this.model.description.idempotent && (name === SETUP || new RegExp(`\\b${value}\\b`).test(canonical(input)));
  }

  /** One client sends the writes in their order, while the others wait. Returns the attempt that has failed, if any. */
  private *setUp(): Steps<Attempt | undefined> {
    const { setup } = this.model.description;
    while (this.isSettingUp) yield WAIT_MS;
    for (; this.setUpCount < setup.length; this.setUpCount++) {
      this.isSettingUp = true;
      const attempt = yield* this.unanswered.length > 0
        ? this.repeatUnanswered()
        : this.send({ op: 'write', name: SETUP, value: this.fresh(), input: setup[this.setUpCount] });
      this.isSettingUp = false;
      if (!isOk(attempt)) return attempt;
    }
    return undefined;
  }

  private generate(name: string, draw: Stream, value: string): Write | undefined {
    const input = this.model.generate(name, draw.int(0, 2 ** 30), value, this.earlierWrites(draw));
    return input === null ? undefined : { op: 'write', name, value, input };
  }

  /**
   * The newest comes first. Sometimes older ones follow, whose objects may last and have been through a snapshot by now.
   * No other write may refer to the one that an aim waits for.
   */
  private earlierWrites(draw: Stream): Attempt[] {
    const { acknowledged } = this;
    const olderCount = acknowledged.length - RECENT_MAX;
    const from = olderCount > 0 && draw.chance(1, 4) ? draw.int(1 - RECENT_MAX, olderCount - 1) : undefined;
    const older =
      from === undefined ? [] : acknowledged.slice(Math.max(0, from), Math.min(olderCount, from + RECENT_MAX));
    return [...older, ...acknowledged.slice(-RECENT_MAX)].filter((each) => each !== this.aim?.earlier).reverse();
  }

  private anyWrite(draw: Stream): Write {
    const { writes } = this.model.description;
    this.mix ??= writes.flatMap((name) => Array<string>(this.shape.pick([1, 3, 3, 9])).fill(name));
    const value = this.fresh();
    for (const name of [draw.pick(this.mix), draw.pick(this.mix), ...draw.shuffle([...writes])]) {
      const write = this.generate(name, draw, value);
      if (write !== undefined) return write;
    }
    throw new ModelError('generates none of its writes; at least one must be possible without any recent write');
  }

  private *tryOne(name: string, draw: Stream): Steps {
    const write = this.generate(name, draw, this.fresh());
    if (write !== undefined) yield* this.send(write);
  }

  private *send(input: Write | Query): Steps<Attempt> {
    if (input.op === 'write' && !input.isRepeat && this.isRepeatable(input)) this.open.add(input);
    const attempt = yield input;
    this.open.delete(input as Write);
    if (isOk(attempt)) this.isInDoubt = false;
    if (input.op === 'query' || input.isRepeat || attempt.outcome === 'not-done') return attempt;
    if (isOk(attempt)) this.acknowledged.push(attempt);
    else if (this.isRepeatable(input)) this.unanswered.push(input);
    else [this.lostAnswers, this.isInDoubt] = [this.lostAnswers + 1, true];
    return attempt;
  }

  private *insist(write: Write, tries = NODES_TRIED): Steps {
    while (tries-- > 0 && (yield* this.send(write)).outcome === 'not-done');
  }

  private *repeatUnanswered(): Steps<Attempt> {
    const { unanswered } = this;
    const write = unanswered.shift()!;
    unanswered.push(write);
    const repeat = yield* this.send({ ...write, isRepeat: true });
    if (isOk(repeat) && unanswered.includes(write)) {
      unanswered.splice(unanswered.indexOf(write), 1);
      this.acknowledged.push(repeat);
    }
    return repeat;
  }

  /** An old id is in a snapshot by now, and a recent one only in the log. */
  private *repeatOld(draw: Stream, tries?: number): Steps {
    const { acknowledged } = this;
    if (acknowledged.length === 0) return;
    const write = draw.pick(draw.chance(1, 3) ? acknowledged.slice(-RECENT_MAX) : acknowledged).input as Write;
    if (this.isRepeatable(write)) yield* this.insist({ ...write, isRepeat: true }, tries);
  }

  /** The same id reaches a node while the first attempt is still on its way through the log. */
  private *repeatOpen(draw: Stream): Steps {
    const write = draw.pick([...this.open]);
    if ((yield* this.send({ ...write, isRepeat: true })).outcome === 'unknown') this.unanswered.push(write);
  }

  private withNewToken(write: Write): Write {
    const value = this.fresh();
    const own = canonical(write.input).replace(new RegExp(`\\b${write.value}\\b`, 'g'), value);
    return { ...write, value, input: JSON.parse(own) };
  }

  /** A write refers to an earlier one if its generator gives something else without that. */
  private referenceTo(earlier: Attempt, draw: Stream): Write | undefined {
    const [value, seed] = [this.fresh(), draw.int(0, 2 ** 30)];
    for (const name of draw.shuffle([...this.model.description.writes])) {
      const input = this.model.generate(name, seed, value, [earlier]);
      if (input !== null && canonical(input) !== canonical(this.model.generate(name, seed, value, [])))
        return { op: 'write', name, value, input };
    }
    return undefined;
  }

  private takeAim(earlier: Attempt, draw: Stream): void {
    const { timeoutsMs } = this.model.description;
    if (timeoutsMs.length === 0 || this.aim !== undefined || !isNewWrite(earlier) || !draw.chance(1, 2)) return;
    const write = this.referenceTo(earlier, draw);
    if (write !== undefined) this.aim = aimOf(earlier, write, draw.pick(timeoutsMs), draw);
  }

  /** Returns whether this turn has gone to an aim. */
  private *followAim(): Steps<boolean> {
    const { aim } = this;
    if (aim === undefined || this.nowUs() < aim.silentFromUs) return false;
    if (aim.isTaken) {
      yield this.msUntil(aim) + WAIT_MS;
      return false;
    }
    aim.isTaken = true;
    yield* this.sendAimed(aim);
    return true;
  }

  private *sendAimed(aim: Aim): Steps {
    yield this.msUntil(aim);
    yield* this.insist(aim.write);
    if (this.aim === aim) this.aim = undefined;
  }

  private msUntil({ atUs }: Aim): number {
    return Math.max(0, Math.ceil((atUs - this.nowUs()) / MS));
  }
}
