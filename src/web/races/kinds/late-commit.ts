import type { Stop } from '../../../programs/servers/data.ts';
import { type Act, isSamePlace, Watch } from '../acts.ts';
import { POLL_MS_MAX } from '../learn.ts';
import { ANSWER_MS, PROMPT_MS, type TrialRunner } from '../runner.ts';
import type { TrialSetup } from './kind.ts';

/** Holds the first request before its write becomes visible, while all background work goes on. */
export class LateCommit {
  readonly watch: Watch;
  held: Act | undefined;
  /** The request to which new statements belong, or -1. */
  who = -1;
  private readonly setup: TrialSetup;
  private stop: Stop | undefined;
  private polls = 0;

  constructor(setup: TrialSetup) {
    this.setup = setup;
    const { driver, profile } = setup.runner;
    this.watch = new Watch(driver, profile, { seesBackground: true, stop: (act, stop) => this.onStop(act, stop) });
  }

  /** Sends the request shortly before the poller's next turn, because a long hold would end in a timeout. */
  send(): ReturnType<TrialRunner['send']> {
    const { runner, attempt, sent } = this.setup;
    const { driver } = runner;
    if (this.awaitPoll()) {
      const lastMs = driver.nowMs;
      if (this.awaitPoll()) driver.wait(Math.max(0, driver.nowMs - lastMs - PROMPT_MS - attempt.holdMs));
    }
    this.watch.acts.length = 0;
    this.who = 0;
    const call = runner.send(sent[0]!);
    driver.wait(ANSWER_MS, () => this.held !== undefined || call.response !== undefined);
    this.who = -1;
    return call;
  }

  /** Lets the poller have one turn. False if there is none. */
  awaitPoll(): boolean {
    const { polls, setup } = this;
    const { driver } = setup.runner;
    if (setup.attempt.poller === undefined || !driver.wait(POLL_MS_MAX, () => this.polls > polls)) return false;
    driver.wait(PROMPT_MS);
    return true;
  }

  release(): void {
    if (this.held !== undefined) this.watch.release(this.held);
    this.stop?.go();
  }

  private onStop(act: Act, stop: Stop): void {
    const { attempt, runner } = this.setup;
    const { when, statement } = stop;
    if (when === 'before' && runner.profile.digestOf(statement.shape) === attempt.poller) this.polls++;
    else if (when === 'before') act.who = this.who;
    const isHere = this.who === 0 && when === (attempt.stop ?? 'before') && isSamePlace(act.place, attempt.at);
    if (isHere && this.held === undefined) [this.held, this.stop] = [act, stop];
    else stop.go();
  }
}
