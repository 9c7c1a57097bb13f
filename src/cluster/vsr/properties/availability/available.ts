import { type Health, HealthyMajorities, type Majority } from '../../../../engine/checkers/healthy-majorities.ts';
import type { Us } from '../../../../sim/time.ts';
import type { VsrMessage } from '../../message.ts';
import type { GroundTruth, Property, Report } from '../property.ts';
import { leaderlessUsMax, silenceUsMax, type Timing } from './bounds.ts';

/** Least distance between two looks at the world. Pings and requests bring them about: a judge has no timer. */
const LOOK_US: Us = 200_000;

/** Requests past the bound that must have gone unanswered: fewer may all have been lost on links that count as good. */
const ASKED_MIN = 4;
/** The latest requests that are kept of a silence. */
const ASKED_MAX = 256;

interface Asked {
  readonly replica: number;
  readonly atUs: Us;
}

const NOT_ASKED: readonly Asked[] = [];

/** A time without an answer: of one client, or of all together. */
class Silence {
  /** The first request since the last answer; -1: there has been none. */
  sinceUs: Us = -1;
  /** One bit for each replica that was led at the last look before that. */
  ledBefore = 0;
  /** Its requests that went out over a good link. */
  asked: readonly Asked[] = NOT_ASKED;
  /** Of one client: what it waits for. */
  client = -1;
  request = -1;

  end(): void {
    this.sinceUs = -1;
    this.asked = NOT_ASKED;
  }

  isAbout({ client, request }: VsrMessage): boolean {
    return this.client === client && this.request === request;
  }
}

/**
 * INV-AVAILABLE (R12a): while a majority of healthy replicas can talk to each other, it has a leader within a bound
 * (`no-leader`), and while clients reach it they are answered within a bound (`no-answer`), each of them
 * (`client-starves`), whatever the other replicas do. Unlike INV-RECOVERS it judges while faults are at work.
 * A client's own pauses between retries are not the cluster's.
 */
export class Available implements Property {
  readonly id = 'INV-AVAILABLE';
  readonly kinds = ['request', 'reply', 'eviction', 'heartbeatAck', 'ping'] as const;
  private readonly truth: Pick<GroundTruth, 'nowUs' | 'replicaCount'>;
  private readonly health: Health;
  private readonly timing: () => Timing;
  private readonly report: Report;
  private readonly majorities: HealthyMajorities;
  /** Per replica: when it last answered a leader's heartbeat, or was answered as one. */
  private readonly ledUs: Float64Array;
  private lookedUs: Us = 0;
  /** One bit for each replica that was led at the last look. */
  private led = 0;
  private readonly all = new Silence();
  /** In the order of the clients' hosts. */
  private readonly each: Silence[] = [];

  constructor(truth: Available['truth'], health: Health, timing: () => Timing, report: Report) {
    this.truth = truth;
    this.health = health;
    this.timing = timing;
    this.report = report;
    this.majorities = new HealthyMajorities(health, truth.replicaCount);
    this.ledUs = new Float64Array(truth.replicaCount);
  }

  onSend(from: number, to: number, message: VsrMessage): void {
    const { kind } = message;
    const nowUs = this.truth.nowUs();
    if ((kind === 'reply' || kind === 'eviction') && to >= this.ledUs.length) {
      this.answered(this.silenceOf(to), message);
    } else if (kind === 'heartbeatAck') {
      this.ledUs[from] = nowUs;
      this.ledUs[to] = nowUs;
    } else if (kind === 'request' && from >= this.ledUs.length) {
      const own = this.silenceOf(from);
      if (!own.isAbout(message)) own.end();
      own.client = message.client;
      own.request = message.request;
      this.ask(own, from, to, nowUs);
      this.ask(this.all, from, to, nowUs);
    }
    if (nowUs - this.lookedUs >= LOOK_US) this.look(nowUs);
  }

  onStop(replica: number): void {
    this.majorities.interrupt(replica);
  }

  private silenceOf(client: number): Silence {
    const index = client - this.ledUs.length;
    while (this.each.length <= index) this.each.push(new Silence());
    return this.each[index] as Silence;
  }

  /** An eviction takes no quorum, so it says nothing to those who go on waiting. */
  private answered(own: Silence, answer: VsrMessage): void {
    if (own.isAbout(answer)) own.end();
    if (answer.kind === 'reply' || this.each.every(({ sinceUs }) => sinceUs < 0)) this.all.end();
  }

  private ask(silence: Silence, client: number, replica: number, atUs: Us): void {
    if (silence.sinceUs < 0) {
      silence.sinceUs = atUs;
      silence.ledBefore = this.led;
    } else if (atUs - silence.sinceUs > LOOK_US && this.health.areInTouch(client, replica)) {
      silence.asked = [...silence.asked.slice(1 - ASKED_MAX), { replica, atUs }];
    }
  }

  private look(nowUs: Us): void {
    const timing = this.timing();
    const dueUs = nowUs - leaderlessUsMax(timing, 0, true);
    this.lookedUs = nowUs;
    this.majorities.look(nowUs);
    this.led = 0;
    let overdue = 0;
    for (let replica = 0; replica < this.ledUs.length; replica++) {
      const ledUs = this.ledUs[replica] as number;
      if (nowUs - ledUs < timing.electionTimeoutUs) this.led |= 1 << replica;
      else if (ledUs < dueUs && this.health.isHealthy(replica)) overdue++;
    }
    const isLong = ({ asked, sinceUs }: Silence): boolean => asked.length >= ASKED_MIN && sinceUs <= dueUs;
    if (overdue < 2 && !isLong(this.all) && !this.each.some(isLong)) return;
    const silences = [this.all, ...this.each].filter(isLong);
    for (const majority of this.majorities.standingSince(dueUs)) {
      if (this.judgeLeader(majority, timing, nowUs)) return;
      if (silences.some((silence) => this.judgeAnswers(silence, majority, timing, nowUs))) return;
    }
  }

  private judgeLeader(majority: Majority, timing: Timing, nowUs: Us): boolean {
    const { replicas, sinceUs, absent } = majority;
    // A single voter leads without anybody answering.
    if (replicas.length === 1) return false;
    const timesUs = replicas.map((replica) => this.ledUs[replica] as number);
    const [firstUs, lastUs] = [Math.min(...timesUs), Math.max(...timesUs)];
    const boundUs = leaderlessUsMax(timing, absent, sinceUs < firstUs && lastUs - firstUs < timing.electionTimeoutUs);
    const fromUs = Math.max(sinceUs, lastUs);
    return nowUs - fromUs > boundUs && this.fail('no-leader', majority, fromUs, boundUs);
  }

  private judgeAnswers(silence: Silence, majority: Majority, timing: Timing, nowUs: Us): boolean {
    const { replicas, sinceUs, absent } = majority;
    const wasLed = sinceUs < silence.sinceUs && replicas.every((replica) => (silence.ledBefore & (1 << replica)) !== 0);
    const boundUs = silenceUsMax(timing, absent, wasLed);
    // One client may have been cut off while the others were served.
    const reachedUs = silence === this.all ? silence.sinceUs : (silence.asked[0]?.atUs ?? nowUs);
    const fromUs = Math.max(sinceUs, reachedUs);
    const inVain = silence.asked.filter(
      ({ replica, atUs }) => atUs > fromUs + boundUs && atUs < nowUs - timing.commitUs && replicas.includes(replica),
    );
    if (inVain.length < ASKED_MIN || new Set(inVain.map(({ replica }) => replica)).size < replicas.length) return false;
    return this.fail(silence === this.all ? 'no-answer' : 'client-starves', majority, fromUs, boundUs);
  }

  /** Disks are looked at last, because that is slow. Either way the time of these replicas begins anew. */
  private fail(site: string, { replicas }: Majority, fromUs: Us, boundUs: Us): true {
    const wholeUs = this.health.wholeSinceUs(replicas);
    if (wholeUs >= 0 && wholeUs <= fromUs) {
      this.report(this.id, site, { healthy: replicas.join(' '), waitedUs: this.truth.nowUs() - fromUs, boundUs });
    }
    for (const replica of replicas) this.majorities.interrupt(replica);
    return true;
  }
}
