import type { Engine } from '../../engine/engine.ts';
import type { Strike } from '../../faults/strike.ts';
import { goroutineOf } from '../../programs/linux/debugging/stacks.ts';
import type { CodeMapping, OnHit, Thread } from '../../programs/linux/tasks/tasks.ts';
import { placeOf } from '../../programs/linux/tracing/place.ts';
import type { CodeStack } from '../../sim/events.ts';
import { scale } from '../../sim/mix.ts';
import type { OwnBinary } from './own-binary.ts';
import type { StackReader } from './stack-reader.ts';

/** A pass costs tens of microseconds of real time, so a place in a hot loop is given up after so many. */
const PASSES_MAX = 200;
const RECORDED_PASSES_MAX = 1_000;
/** The first passes of a place are always held, and the nth with this chance in n. Rare places thus get their share. */
const ALWAYS_HELD = 8;
const HALVINGS_MAX = 7;
const DRAW = { place: 0, pass: 1, duration: 2 };

/** One `thread.hold` fault while it is in force. */
export class Holds {
  hasEnded = false;
  private readonly engine: Engine;
  private readonly strike: Strike;
  private readonly stacks: StackReader;
  private held = 0;

  constructor(engine: Engine, strike: Strike, stacks: StackReader) {
    this.engine = engine;
    this.strike = strike;
    this.stacks = stacks;
  }

  watch(thread: Thread, code: CodeMapping, own: OwnBinary): void {
    const { strike } = this;
    if (this.hasEnded || !strike.hosts.includes(thread.process.job.surroundings.machine.id)) return;
    const all = own.lockPlaces();
    // A smaller number keeps some of the same places, which lets shrinking find those that matter.
    const ranks = all.map((_, at) => strike.draw(DRAW.place, at));
    const lastRank = ranks.toSorted()[strike.number('places') - 1] ?? Infinity;
    const chosen = [...all.keys()].filter((at) => ranks[at]! <= lastRank);
    const earlier = this.engine.world.trace.recording ? this.follow(thread, code, own) : () => [];
    const passes = chosen.map(() => 0);
    own.watch(
      thread,
      code,
      chosen.map((at) => all[at]!),
      (caller, index) => this.onPass(caller, chosen[index]!, ++passes[index]!, earlier),
    );
  }

  private onPass(
    thread: Thread,
    place: number,
    nth: number,
    earlier: (thread: Thread) => CodeStack,
  ): ReturnType<OnHit> {
    const { strike } = this;
    const key = place * PASSES_MAX + nth;
    if (this.hasEnded || nth > PASSES_MAX) return 'remove';
    if (scale(strike.draw(DRAW.pass, key), 1, nth) > ALWAYS_HELD) return 'pass';
    // If all holds were about equally long, threads would keep their order.
    const us = Math.ceil(strike.number('delayUsMax') / 2 ** scale(strike.draw(DRAW.duration, key), 0, HALVINGS_MAX));
    this.engine.nemesis.onFired(strike.fault.label);
    this.hasEnded = ++this.held >= strike.number('count');
    thread.process.job.steps?.isHeld(thread.tid, us, placeOf(thread.tracee), earlier(thread));
    return us * 1_000;
  }

  /** A race lies between two places. This finds the first, by noting where each thread or goroutine has synchronised. */
  private follow(thread: Thread, code: CodeMapping, own: OwnBinary): (thread: Thread) => CodeStack {
    const latest = new Map<number, readonly CodeStack[]>();
    const keyOf = (caller: Thread): number => (own.binary.isGo ? goroutineOf(caller) : caller.tid);
    const passes = new Int32Array(own.lockPlaces().length);
    own.watch(thread, code, own.lockPlaces(), (caller, index) => {
      if (this.hasEnded || ++passes[index]! > RECORDED_PASSES_MAX) return 'remove';
      latest.set(keyOf(caller), [this.stacks.stackOf(caller), latest.get(keyOf(caller))?.[0] ?? []]);
      return 'pass';
    });
    return (caller) => latest.get(keyOf(caller))?.[1] ?? [];
  }
}
