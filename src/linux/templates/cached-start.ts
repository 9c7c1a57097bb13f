/**
 * A program is a function of what firedrill does to it. So as long as a start repeats an earlier one, it needs no real process,
 * and the cache says at which call each thread stops next. All calls are still simulated, so a run is the same with any cache.
 * At the first difference a real process catches up, from the latest template on its way. It leaves a template for later starts.
 */
import { LimitReached } from '../abi.ts';
import type { Addon } from '../tracing/addon.ts';
import { CALL_NUMBERS } from '../tracing/call-names.ts';
import { REGISTERS_BYTES, STATE_BYTES, type ThreadControl } from '../tracing/real-thread.ts';
import { STOP, Tracee } from '../tracing/tracee.ts';
import {
  type Action,
  addStep,
  CACHE_USE,
  clearCache,
  dropTemplate,
  firstPointOf,
  hasTemplate,
  keepTemplate,
  type Outcome,
  type Point,
  type Step,
  stepAfter,
  templateAt,
} from './cache.ts';
import { Template, type Threads } from './template.ts';

/** A template that saves fewer steps is not worth its memory. */
const STEPS_MIN = 150;
/** Real time must not enter the cache. So a thread that computes for longer than so many looks ends its use. */
const LOOKS_MAX = 30;
const CLOSE = CALL_NUMBERS.get('close');
export const NO_BYTES = Buffer.alloc(0);

const hasSpun = ({ kind }: Action, { result }: Outcome): boolean => kind === 'resume' && result === STOP.spins;

export class CachedStart {
  readonly addon: Addon;
  /** Empty while the cache is enough. */
  readonly reals: Threads = new Map();
  /** From now on the real threads answer. */
  isOver = false;
  threadCount = 1;
  private readonly path: Step[] = [];
  private last: Point;
  private hasCaughtUp = false;

  /** Only starts with the same `key` are compared. */
  constructor(addon: Addon, key: string) {
    this.addon = addon;
    this.last = firstPointOf(key);
  }

  take(action: Action): Outcome {
    const known = this.hasCaughtUp ? undefined : stepAfter(this.last, action);
    if (known !== undefined && !hasSpun(known, known)) {
      this.path.push(known);
      this.last = known;
      return known;
    }
    this.catchUp();
    const outcome = this.carryOut(action, known === undefined ? LOOKS_MAX : 1);
    const spins = known !== undefined || hasSpun(action, outcome);
    // These may be due to the real machine. A spin is noted all the same, so that the next start does not wait for its end.
    const isAccident = !spins && outcome.result < 0 && (action.kind === 'resume' || action.kind === 'open');
    const added = isAccident || known !== undefined ? undefined : addStep(this.last, action, outcome);
    if (added === undefined || spins) this.isOver = true;
    else this.last = added;
    return outcome;
  }

  /** Gives each thread that has not ended a real one. */
  finish(): void {
    if (this.isOver) return;
    this.isOver = true;
    if (this.path.filter(({ kind }) => kind === 'end').length < this.threadCount) this.catchUp();
  }

  private catchUp(): void {
    if (this.hasCaughtUp) return;
    this.hasCaughtUp = true;
    const { clock } = this.addon;
    const time = clock.slice();
    const left = this.path.slice(this.forkLatestTemplate());
    for (const step of left) this.repeat(step);
    for (const thread of this.reals.values()) thread.endPatches();
    clock.set(time);
    // All forks share their real descriptors.
    const lastOnFile = left.findLast(
      ({ kind, numbers }) => kind === 'open' || (kind === 'perform' && numbers[0] === CLOSE),
    );
    const template = left.length < STEPS_MIN || lastOnFile?.kind === 'open' ? undefined : Template.of(this.reals);
    if (template !== undefined) keepTemplate(this.last, template);
  }

  /** Returns how many steps that has saved. */
  private forkLatestTemplate(): number {
    const at = this.path.findLastIndex(hasTemplate);
    if (at < 0) return 0;
    try {
      templateAt(this.path[at]!).forkInto(this.reals);
    } catch (error) {
      if (!(error instanceof LimitReached)) throw error;
      // Linux may have killed it for want of memory.
      dropTemplate(this.path[at]!);
      for (const thread of this.reals.values()) thread.end();
      this.reals.clear();
      return this.forkLatestTemplate();
    }
    CACHE_USE.forks++;
    CACHE_USE.stepsSaved += at + 1;
    return at + 1;
  }

  private repeat(step: Step): void {
    const { kind } = step;
    if (kind === 'read' || kind === 'vectors' || kind === 'procFile') return;
    const { result, output } = this.carryOut(step, this.addon.turnMsMax);
    const registersIn = (bytes: Buffer): Buffer => bytes.subarray(0, kind === 'resume' ? REGISTERS_BYTES : 0);
    if (result === step.result && registersIn(output).equals(registersIn(step.output))) return;
    this.isOver = true;
    clearCache();
    throw new LimitReached('has started otherwise than before on the same answers, so `templates` cannot be used');
  }

  private carryOut(action: Action, looksMax: number): Outcome {
    const { kind, thread: number, numbers, bytes } = action;
    const [first = 0, second = 0] = numbers;
    const thread = this.reals.get(number)!;
    const given = (result: number, output: Buffer = NO_BYTES): Outcome => ({ result, output });
    switch (kind) {
      case 'spawn':
        this.reals.set(number, Tracee.spawn(this.addon).control);
        return given(0, Buffer.from(this.reals.get(number)!.state));
      case 'duplicate':
        this.reals.set(first, thread.duplicate(true));
        return given(0);
      case 'end':
        thread.end();
        this.reals.delete(number);
        return given(0);
      case 'resume':
        return this.resume(thread, action, looksMax);
      case 'perform':
        return given(thread.perform(numbers));
      case 'open':
        return given(thread.open(Buffer.from(bytes).toString(), first));
      case 'read': {
        const output = Buffer.alloc(second);
        const count = thread.read(first, output, second);
        return given(count, output.subarray(0, Math.max(0, count)));
      }
      case 'write':
        return given(thread.write(first, bytes));
      case 'patch':
        thread.patch(first, bytes);
        return given(0);
      case 'vectors':
        return given(0, thread.vectors());
      case 'setVectors':
        return given(thread.setVectors(Buffer.from(bytes)));
      case 'procFile':
        return given(0, Buffer.from(thread.procFile(Buffer.from(bytes).toString())));
    }
  }

  /** The action has the registers and the fields of the clock. The output is the thread's state, followed by those fields. */
  private resume(thread: ThreadControl, { numbers, bytes }: Action, looksMax: number): Outcome {
    const { clock } = this.addon;
    thread.state.set(bytes);
    clock.set(numbers);
    let result = thread.resume(false);
    for (let looks = 1; result === STOP.spins && looks < looksMax; looks++) result = thread.resume(false);
    const output = Buffer.allocUnsafeSlow(STATE_BYTES + clock.byteLength);
    output.set(thread.state);
    for (const [index, field] of clock.entries()) output.writeDoubleLE(field, STATE_BYTES + 8 * index);
    return { result, output };
  }
}
