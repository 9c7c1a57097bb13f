/** What the clients do with a team's own operations, and how they aim them at its ids and timeouts. */
import { type Attempt, type InputOf, isOk, type WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import type { Stream } from '../../sim/random.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { Script, Steps, Trial } from '../workloads/script.ts';
import { ModelError } from './connection.ts';
import { canonical, type Model, SETUP } from './model.ts';

type Write = InputOf<'write'>;
type Query = InputOf<'query'>;

/** A generator gets so many acknowledged writes to refer to. */
const RECENT_MAX = 16;
/** Each write without an answer makes the history harder to check. Beyond so many, clients avoid further ones. */
const UNANSWERED_MAX = 4;
/** An operation that is aimed goes to so many nodes, if they refuse it. */
const NODES_TRIED = 4;
const WAIT_MS = 10;
/** Clients send nothing else for so long before an aimed write, which must be the first to arrive after its timeout. */
const SILENCE_US: Us = 500 * MS;

/** A write that refers to an earlier one, and is due just before or after a timeout of that one has passed. */
interface Aim {
  readonly earlier: Attempt;
  readonly write: Write;
  readonly atUs: Us;
  isTaken: boolean;
}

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

  trials(draw: Stream): Trial[] {
    const named = this.model.description.writes.map((name) => () => this.tryOne(name, draw));
    return [() => this.send(this.anyWrite(draw)), ...named];
  }

  /** Rounds and the last checks read after restarts and after snapshots, which is also when an old id may have been forgotten. */
  *readAll(): Steps<Attempt[]> {
    const reads: Attempt[] = [];
    for (const query of this.queries) if (reads.every(isOk)) reads.push(yield* this.send(query));
    if (reads.every(isOk)) yield* this.repeatOld(this.shape, 1);
    return reads;
  }

  /** Nothing says which read shows a write, so they take turns. */
  readOf(): WorkloadInput {
    const { queries } = this;
    return queries[this.reads++ % queries.length]!;
  }

  continueAfter(): boolean {
    this.setUpCount = Infinity;
    return true;
  }

  again(input: WorkloadInput): WorkloadInput {
    if (input.op !== 'write' || this.isRepeatable(input)) return input;
    const value = this.fresh();
    const own = canonical(input.input).replace(new RegExp(`\\b${input.value}\\b`, 'g'), value);
    return { ...input, value, input: JSON.parse(own) };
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

  private generate(name: string, draw: Stream, value: string, recent = this.recent): Write | undefined {
    const input = this.model.generate(name, draw.int(0, 2 ** 30), value, recent);
    return input === null ? undefined : { op: 'write', name, value, input };
  }

  /** The newest comes first. No other write may refer to the one that an aim waits for. */
  private get recent(): Attempt[] {
    return this.acknowledged
      .slice(-RECENT_MAX)
      .filter((each) => each !== this.aim?.earlier)
      .reverse();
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
    const attempt = yield input;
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

  /** A write refers to an earlier one if its generator gives something else without that. */
  private takeAim(earlier: Attempt, draw: Stream): void {
    const { writes, timeoutsMs } = this.model.description;
    if (timeoutsMs.length === 0 || this.aim !== undefined || !isOk(earlier) || earlier.input.op !== 'write') return;
    if (!draw.chance(1, 2)) return;
    const [value, seed] = [this.fresh(), draw.int(0, 2 ** 30)];
    for (const name of draw.shuffle([...writes])) {
      const input = this.model.generate(name, seed, value, [earlier]);
      if (input === null || canonical(input) === canonical(this.model.generate(name, seed, value, []))) continue;
      const [timeoutUs, marginUs] = [draw.pick(timeoutsMs) * MS, draw.int(0, draw.pick([2, 20])) * MS];
      const atUs = timeoutUs + (draw.chance(2, 3) ? earlier.returnUs! + marginUs : earlier.callUs - marginUs);
      this.aim = { earlier, write: { op: 'write', name, value, input }, atUs, isTaken: false };
      return;
    }
  }

  /** Returns whether this turn has gone to an aim. */
  private *followAim(): Steps<boolean> {
    const { aim } = this;
    if (aim === undefined || this.nowUs() < aim.atUs - Math.min(SILENCE_US, (aim.atUs - aim.earlier.callUs) / 2))
      return false;
    const waitMs = Math.max(0, Math.ceil((aim.atUs - this.nowUs()) / MS));
    if (aim.isTaken) {
      yield waitMs + WAIT_MS;
      return false;
    }
    aim.isTaken = true;
    yield waitMs;
    yield* this.insist(aim.write);
    this.aim = undefined;
    return true;
  }
}
