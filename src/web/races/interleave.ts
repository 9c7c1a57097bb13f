import type { Stop } from '../../programs/servers/data.ts';
import { type Act, isSamePlace, type Place, Watch } from './acts.ts';
import { leavesTraces } from './conflicts.ts';
import {
  ANSWER_MS,
  type Observed,
  PAUSE_MS,
  PROMPT_MS,
  type Sending,
  type State,
  type TrialOptions,
  type TrialRunner,
} from './runner.ts';

const STOP_OF = { hold: 'before', 'hold-inside': 'inside', 'hold-commit': 'committing' } as const;

export const isHold = (action: string): action is Hold['action'] => Object.hasOwn(STOP_OF, action);

/** The first request stands still before a statement, inside one, or between a statement and its own commit. */
export interface Hold {
  readonly action: keyof typeof STOP_OF;
  readonly at: Place;
  readonly point?: number;
  /** How long the second request may take meanwhile. */
  readonly holdMs: number;
}

export interface Interleaved extends Observed {
  readonly acts: readonly Act[];
  /** The statement at which the first request stood still. Undefined if it never came. */
  readonly held: Act | undefined;
  /** The second request got stuck without waiting for a server, as it does behind a shared connection. */
  readonly wasStarved: boolean;
  /** The second request had only read when it came to wait for a lock. */
  readonly wasKeptOut: boolean;
  /** It was found right just after the answers, so its effects lack the background work. */
  readonly isRightEarly: boolean;
}

export type Early = Pick<Observed, 'statuses' | 'effects'>;

/**
 * The first request runs up to its place, then the second as far as it can, and then they finish in that order. Only one
 * of them moves at a time, so a statement belongs to the one that was let go last.
 */
class Interleaving {
  held: Act | undefined;
  wasStarved = false;
  /** What the second request had done when it came to wait for a lock. */
  beforeWaiting: readonly Act[] | undefined;
  readonly watch: Watch;
  private readonly runner: TrialRunner;
  private readonly hold: Hold;
  private readonly hosts: readonly string[];
  /** The request that may move. With -1 both may. */
  private active = 0;
  private readonly stopped: [Act, Stop][][] = [[], []];
  private readonly inFlight = new Set<Act>();
  private readonly owners = new Map<object, number>();
  private stops = 0;

  constructor(runner: TrialRunner, hosts: readonly string[], hold: Hold) {
    this.runner = runner;
    this.hosts = hosts;
    this.hold = hold;
    this.watch = new Watch(runner.driver, runner.profile, {
      stop: (act, stop) => this.onStop(act, stop),
      call: (act) => {
        act.who = this.senderOf(act);
        return false;
      },
    });
  }

  run(sent: readonly Sending[], { clocks }: TrialOptions): Observed['responses'] {
    const { runner } = this;
    const { driver } = runner;
    if (clocks) driver.unixMs = clocks[0]!;
    const first = runner.send(sent[0]!);
    driver.wait(ANSWER_MS, () => this.held !== undefined || first.response !== undefined);
    // It may have sent several statements at once, and the others run meanwhile. Work after its answer may come too.
    driver.wait(PAUSE_MS);
    this.active = 1;
    if (clocks) driver.unixMs = clocks[1]!;
    const second = runner.send(sent[1]!);
    this.runAlone(1, () => second.response !== undefined);
    this.wasStarved = second.response === undefined && !this.waits(1);
    if (this.waits(1)) this.beforeWaiting = this.watch.acts.filter((act) => act.who === 1 && !this.inFlight.has(act));
    this.activate(this.wasStarved ? -1 : 0);
    if (!this.wasStarved) this.runAlone(0, () => first.response !== undefined);
    this.activate(first.response === undefined ? -1 : 1);
    this.release(0);
    return [runner.answerTo(first), runner.answerTo(second)];
  }

  /** Lets everything go, also what comes later. */
  free(): void {
    this.activate(-1);
  }

  private waits(who: number): boolean {
    return [...this.inFlight].some((act) => act.who === who && act.statement.hasWaited);
  }

  /** Until the request has answered or waits for a lock, and nothing has come for a moment. */
  private runAlone(who: number, hasAnswered: () => boolean): void {
    const { driver } = this.runner;
    const untilMs = driver.nowMs + this.hold.holdMs;
    for (let stops = -1; stops !== this.stops && driver.nowMs < untilMs;) {
      driver.wait(untilMs - driver.nowMs, () => hasAnswered() || this.waits(who));
      stops = this.stops;
      driver.wait(PAUSE_MS);
    }
  }

  private activate(who: number): void {
    this.active = who;
    for (const each of who < 0 ? [0, 1] : [who]) this.release(each);
  }

  private release(who: number): void {
    for (const [act, stop] of this.stopped[who]!.splice(0)) {
      if (stop.when !== 'after') this.watch.release(act);
      this.go(act, stop);
    }
  }

  private go(act: Act, stop: Stop): void {
    if (stop.when === 'before') this.inFlight.add(act);
    stop.go();
  }

  private senderOf({ statement: { client } }: Act): number {
    if (!this.hosts.includes(client)) return -1;
    return this.hosts[0] === this.hosts[1] ? this.active : this.hosts.indexOf(client);
  }

  private onStop(act: Act, stop: Stop): void {
    const { when, statement } = stop;
    if (when === 'before') {
      act.who = (statement.isInTransaction ? this.owners.get(statement.session) : undefined) ?? this.senderOf(act);
      this.owners.set(statement.session, act.who);
    }
    if (when === 'after' && statement.leavesIdle) this.owners.delete(statement.session);
    if (when === 'after') this.inFlight.delete(act);
    if (act.who >= 0) this.stops++;
    const isHere =
      isSamePlace(act.place, this.hold.at) && this.held === undefined && act.who === 0 && this.active === 0;
    if (isHere && when === 'before' && statement.inside !== undefined) statement.inside.stopAt = this.hold.point ?? 0;
    const isHeld = isHere && when === STOP_OF[this.hold.action];
    if (isHeld) this.held = act;
    if (isHeld || (act.who >= 0 && this.active >= 0 && act.who !== this.active))
      this.stopped[act.who]!.push([act, stop]);
    else this.go(act, stop);
  }
}

export function interleaved(
  runner: TrialRunner,
  state: State,
  sent: readonly Sending[],
  hold: Hold,
  options: TrialOptions,
  isRight?: (early: Early) => boolean,
): Interleaved {
  return runner.trial(state, options, ({ look, end }) => {
    const trial = new Interleaving(
      runner,
      sent.map((each) => runner.hostOf(each)),
      hold,
    );
    const responses = trial.run(sent, options);
    trial.free();
    const early = isRight && { statuses: responses.map(({ status }) => status), effects: look(PROMPT_MS) };
    const isRightEarly = early !== undefined && isRight!(early);
    const effects = isRightEarly ? early.effects : look(runner.waitMsOf(sent, options));
    const acts = trial.watch.end();
    const { held, wasStarved, beforeWaiting } = trial;
    const wasKeptOut = beforeWaiting?.some(leavesTraces) === false;
    return { ...end(sent, responses, effects), acts, held, wasStarved, wasKeptOut, isRightEarly };
  });
}
