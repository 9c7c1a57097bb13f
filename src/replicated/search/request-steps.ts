/** The steps of a run that aims faults at requests. Each begins in a healthy cluster, and a check follows it. */
import { EVERYBODY, endOf, following, type Moment, next, REACHER } from '../../faults/script.ts';
import { ENDED_MARK } from '../../faults/triggers.ts';
import type { FaultPlan, Target, Trigger } from '../../plan/plan.ts';
import {
  answerMark,
  CONFLICT,
  CUT_OFF,
  HOLDS,
  LATE_FAULTS,
  type RequestSort,
  SENDER_FAULTS,
  SLOW_BEFORE,
} from '../../plan/requests.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { MOMENTS } from '../../system/definition/roles.ts';
import { onHost, type Script } from '../../system/planner/moves.ts';
import type { Repertoire } from './repertoire.ts';
import { KILL, LEADER, PAUSE, restart, sustain, within } from './scripts/checked-script.ts';

/**
 * `errors` and `delays` hit several classes side by side, and `alone` and `stall` one. `recovery` has errors while the cluster
 * gets over the death of its leader. In `rivals`, a node that takes over meets a fault, and the old leader is back at once.
 */
export type Scene = 'alone' | 'stall' | 'errors' | 'delays' | 'recovery' | 'rivals';

/** One kind of fault at one class of requests, in one scene. */
export interface Aim {
  readonly key: string;
  readonly scene: Scene;
  readonly kind: string;
  readonly host: number;
  readonly server: string;
  readonly what: string;
  readonly sort: RequestSort;
  /** How many such requests the run without faults has had. */
  readonly count: number;
  /** Which of them is hit. By default it is one of the first three. */
  readonly nth?: number;
}

/** SDKs make three to five attempts, and some eleven. The code above them sees an error only if all of those fail. */
const RETRIES = [4, 4, 11];
/** A delay below the client's timeout does something else than one above it, and that timeout is not known. */
const DELAY_DIVISORS = [1, 2, 4, 8, 16];
/** The requests that a node has sent before its pause are answered within this time. */
const ANSWERED_US: Us = 50 * MS;

export class RequestSteps {
  private readonly repertoire: Repertoire;
  private readonly script: Script;
  private readonly longestUs: Us;

  constructor(repertoire: Repertoire, script: Script) {
    this.repertoire = repertoire;
    this.script = script;
    this.longestUs = repertoire.moves.longestUs;
  }

  /** The aims have one scene. Returns the moment at which the step is over. */
  write(aims: readonly Aim[], start: Trigger): Trigger {
    const first = aims[0]!;
    if (first.scene === 'errors') return this.errors(aims, start);
    if (first.scene === 'delays') return this.delays(aims, start);
    if (first.scene === 'recovery') return this.recovery(aims, start);
    return first.scene === 'rivals' ? this.rivals(first, start) : this.single(first, start, 2 * this.longestUs);
  }

  /** The fault waits for its request for so long, or with 0 for the whole run. It ends by itself when it has hit. */
  single(aim: Aim, start: Trigger, waitsUs: Us): Trigger {
    const { kind } = aim;
    if (SENDER_FAULTS.includes(kind)) return this.hitSender(aim, start);
    const ms = Math.ceil(this.longestUs / MS);
    if (HOLDS.includes(kind)) return this.add(aim, start, waitsUs, { ms });
    if (kind !== CONFLICT) return this.add(aim, start, waitsUs, this.delayOf(aim, this.drawDelayUs()));
    // A retry then overlaps the late write.
    this.add({ ...aim, nth: 1 }, start, waitsUs, {});
    return this.add({ ...aim, kind: SLOW_BEFORE }, start, waitsUs, { ms });
  }

  /** A common class has had a request in this time, on average, in the run without faults. */
  private get windowUs(): Us {
    return within(this.repertoire, Math.ceil(this.repertoire.workUs / 2));
  }

  private errors(aims: readonly Aim[], start: Trigger): Trigger {
    const { draw } = this.script;
    for (const aim of aims) {
      // The retry of a write may meet its first attempt. That of a read only hides the error.
      const isRepeated = aim.sort === 'read' || draw.chance(1, 2);
      this.add(aim, start, this.windowUs, isRepeated ? { retries: draw.pick(RETRIES) } : {});
    }
    return endOf(this.work(start, this.windowUs));
  }

  private delays(aims: readonly Aim[], start: Trigger): Trigger {
    const delayUs = this.drawDelayUs();
    for (const aim of aims) this.add(aim, start, this.windowUs, this.delayOf(aim, delayUs));
    return endOf(this.work(start, this.windowUs + delayUs));
  }

  /** A node makes some requests only as it takes over, and it seldom has a second way to go on if one of those fails. */
  private recovery(aims: readonly Aim[], start: Trigger): Trigger {
    const { repertoire, script } = this;
    const death = restart(script, repertoire, repertoire.endings[0]!, ...this.leaderFrom(start));
    const [from, lastsUs] = [following(death, ANSWERED_US), 2 * this.longestUs];
    for (const aim of aims) this.add({ ...aim, nth: 1 }, from, lastsUs, { retries: script.draw.pick(RETRIES) });
    const work = this.work(from, lastsUs);
    script.end([work], next(MOMENTS.acknowledgement, work, within(repertoire, SECOND)));
    return endOf(work);
  }

  /** Only the others send while the leader is paused. So two nodes are at work when the fault has hit the nth write of those. */
  private rivals(aim: Aim, start: Trigger): Trigger {
    const { repertoire, script } = this;
    const pause = repertoire.hit(script, [PAUSE], ...this.leaderFrom(start), this.longestUs);
    const over = this.single(aim, following(pause, ANSWERED_US), 3 * this.longestUs);
    script.end([pause], following(script.faults.at(-1)!.label));
    return endOf(this.work(over, within(repertoire, SECOND)));
  }

  /** Where the nodes report no roles, the one that acknowledges the next write stands for the leader. */
  private leaderFrom(start: Trigger): [Trigger, Target] {
    const { repertoire, script } = this;
    if (repertoire.ground.baseline.hasLeader) return [start, LEADER];
    return [next(MOMENTS.acknowledgement, repertoire.idle(script, start, 1)), REACHER];
  }

  private hitSender(aim: Aim, start: Trigger): Trigger {
    const { repertoire, script, longestUs } = this;
    const { draw } = script;
    // The fault comes before the answer has arrived, or while the sender works on it.
    const delayUs = draw.pick([0, draw.int(0, 2 * MS)]);
    const trigger = next(answerMark(aim.server, aim.what), repertoire.idle(script, start, 1), delayUs, this.nthOf(aim));
    if (aim.kind === KILL) return following(restart(script, repertoire, KILL, trigger, REACHER), 200 * MS);
    const lastsUs = draw.int(Math.ceil(longestUs / 2), longestUs);
    return endOf(
      aim.kind === CUT_OFF
        ? script.add(CUT_OFF, trigger, REACHER, {}, lastsUs)
        : repertoire.hit(script, [PAUSE], trigger, REACHER, lastsUs),
    );
  }

  /** Returns the moment at which the fault ends, whether or not it has hit a request. */
  private add(aim: Aim, start: Trigger, waitsUs: Us, params: FaultPlan['params']): Moment {
    const all = { what: aim.what, nth: this.nthOf(aim), ...params };
    const label = this.script.add(aim.kind, start, onHost(aim.host), all, waitsUs);
    return { kind: 'on', mark: ENDED_MARK + label, nth: 1, host: -1, delayUs: 0 };
  }

  /** The faults of a step end at different times, so the step lasts as long as this load. */
  private work(start: Trigger, lastsUs: Us): string {
    return sustain(this.script, this.repertoire, start, EVERYBODY, lastsUs);
  }

  private nthOf({ nth, count }: Aim): number {
    return nth ?? this.script.draw.int(1, Math.max(1, Math.min(3, count >> 2)));
  }

  private drawDelayUs(): Us {
    return Math.ceil(this.longestUs / this.script.draw.pick(DELAY_DIVISORS));
  }

  private delayOf({ kind }: Aim, delayUs: Us): FaultPlan['params'] {
    return LATE_FAULTS.includes(kind) ? { ms: Math.ceil(delayUs / MS) } : {};
  }
}
