/** What has happened to each host of a run. Only such a fact about a host can excuse the exit of its program. */
import type { Engine } from '../../engine/engine.ts';
import type { FaultTraits } from '../../faults/kind.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { CUT_OFF } from '../../plan/requests.ts';
import type { Packet } from '../../programs/kernel/packet.ts';
import { FROM_OUTSIDE } from '../../programs/linux/passed-on-errors.ts';
import type { StopCause } from '../../sim/host/journal.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { OutsideErrors } from './outside-errors.ts';

/** A timeout may end this long after the trouble. So may a program whose message the user has listed under `givesUp`. */
const TIMEOUT_US = 30 * SECOND;
/** A program that dies of a refused or broken connection does so within this time. */
const BROKEN_US = 5 * SECOND;
/** A peer that is held up for less than this is only late. */
const SILENCE_US_MIN = 100 * MS;
/** For this long after its start, a program may not serve its peers yet. */
const STARTING_US = 10 * SECOND;

const LOST_PEER = 'after the loss of a peer';
export const AFTER_DISK_ERROR = 'after a disk error';
export const AFTER_OUTSIDE_FAULT = 'after a fault of an outside host';
export const AFTER_SIGNAL = 'after a signal';
export const WITHOUT_PEER = 'at a start without a peer';

interface NotedFault {
  readonly plan: FaultPlan;
  readonly disturbs: FaultTraits['disturbs'];
  readonly hosts: readonly number[];
  /** For a partition: by the number of a pair of hosts, whether it has separated them. */
  readonly cuts: readonly boolean[] | undefined;
  readonly fromUs: Us;
  untilUs: Us;
}

/** One life of a program that has just ended. */
interface Life {
  readonly host: number;
  readonly startedUs: Us;
  /** How long after a trouble it may have ended. */
  readonly patienceUs: Us;
}

const hits = ({ hosts }: NotedFault, host: number): boolean => hosts.length === 0 || hosts.includes(host);

export class Disturbances {
  private readonly engine: Engine;
  /** By host: when its latest failing lookup of a name ends. */
  private readonly failedLookupUs: readonly Us[];
  private readonly faults: NotedFault[] = [];
  /** By the number of a pair of hosts: when the first one last had business with the second. */
  private readonly contactUs: Us[] = [];
  /** Likewise: when the second one last refused or closed a connection of the first. */
  private readonly resetUs: Us[] = [];
  private readonly closedUs: Us[] = [];
  /** By host: when one of its programs last ended, or was asked to. */
  private readonly stoppedUs: Us[] = [];
  private readonly signalledUs: Us[] = [];
  /** By host: when a file call of a program last failed. */
  private readonly diskErrorUs: Us[] = [];
  readonly outside = new OutsideErrors();
  /** Whether something other than a fault has stopped a program, such as an upgrade or the last restart. */
  wasInterrupted = false;

  constructor(engine: Engine, failedLookupUs: readonly Us[]) {
    this.failedLookupUs = failedLookupUs;
    this.engine = engine;
  }

  /** To be called once the engine has its nemesis. */
  watch(): void {
    const { nemesis, world } = this.engine;
    nemesis.fireListeners.push((plan, hosts) => {
      const { disturbs } = nemesis.kindOf(plan);
      const cuts = plan.kind === 'net.partition' ? this.presentCuts() : undefined;
      this.faults.push({ plan, disturbs, hosts, cuts, fromUs: world.nowUs, untilUs: world.nowUs + plan.durationUs });
    });
    nemesis.endListeners.push(({ label }) => {
      // A mark or a repair may end a fault at another time than was planned.
      const noted = this.faults.find(({ plan }) => plan.label === label);
      if (noted !== undefined && (noted.plan.endsOn || noted.disturbs)) noted.untilUs = world.nowUs;
    });
  }

  notePacket(from: number, to: number, packet: Packet): void {
    const { nowUs } = this.engine.world;
    const { kind } = packet;
    this.outside.notePacket(from, to, packet, nowUs);
    if (kind === 'reset' || kind === 'unreachable') this.resetUs[this.pairOf(to, from)] = nowUs;
    else this.contactUs[this.pairOf(from, to)] = nowUs;
    if (kind === 'fin') this.closedUs[this.pairOf(to, from)] = nowUs;
    // The receiver of a datagram need not answer.
    if (kind === 'datagram') this.contactUs[this.pairOf(to, from)] = nowUs;
  }

  noteStop(host: number, cause: StopCause): void {
    this.wasInterrupted ||= cause === 'power-loss' || cause === 'stop';
    this.stoppedUs[host] = this.engine.world.nowUs;
  }

  noteSignal(host: number): void {
    this.noteStop(host, 'stop');
    this.signalledUs[host] = this.engine.world.nowUs;
  }

  noteDiskError(host: number): void {
    this.diskErrorUs[host] = this.engine.world.nowUs;
  }

  get lastFaultEndsUs(): Us {
    return Math.max(...this.faults.map(({ untilUs }) => untilUs));
  }

  /** Whether a fault that delays a boot, or one of a host other than this one, was in effect at some moment between two times. */
  hadFault(host: number, fromUs: Us, untilUs: Us): boolean {
    return this.faults.some((each) => {
      const isDelay = each.disturbs !== undefined && each.disturbs !== 'clock';
      return each.fromUs <= untilUs && each.untilUs >= fromUs && (isDelay || each.hosts.some((hit) => hit !== host));
    });
  }

  /** Whether a fault has hit this host, or somebody has stopped or started its programs since the incident began. */
  wasTouched(host: number): boolean {
    const { world, nemesis } = this.engine;
    const wasStarted = nemesis.firstFiredUs >= 0 && world.machines[host]!.startedUs >= nemesis.firstFiredUs;
    return wasStarted || this.signalledUs[host] !== undefined || this.faults.some((fault) => hits(fault, host));
  }

  /** Whether a program can have got the error that its end passes on, which has the `code` of a cause. */
  canHaveGot(code: string, host: number, startedUs: Us): boolean {
    if (code === 'EIO') return (this.diskErrorUs[host] ?? -1) >= startedUs;
    const isTimeout = code.includes('TIME');
    const life: Life = { host, startedUs, patienceUs: isTimeout ? TIMEOUT_US : BROKEN_US };
    if (code === FROM_OUTSIDE) return this.followsOutside(life);
    // It is an error of the network. A connection to a client counts too.
    if (this.isCalm && !this.isStarting(startedUs)) return false;
    // Without a fault only the start explains it. Once clients have been served, only a late peer does.
    if (this.isCalm && this.engine.acknowledged > 0)
      return !isTimeout && this.peersOf(life).some((peer) => this.hasLost(life, peer));
    // Connections are closed all the time, and nobody waits for one that is.
    const wasClosed = (peer: number): boolean =>
      !isTimeout && this.follows(life, this.closedUs[this.pairOf(host, peer)]);
    if (this.follows(life, this.failedLookupUs[host])) return true;
    const contacts = this.contactsOf(life);
    if (contacts.some((peer) => this.hasLost(life, peer) || wasClosed(peer))) return true;
    // A clock stays wrong for much of a run, and breaks no connection.
    const kinds: FaultTraits['disturbs'][] = isTimeout ? ['progress', 'clock'] : ['progress'];
    const isDisturbed = this.faultsBefore(life).some(({ disturbs }) => kinds.includes(disturbs));
    const isInterrupted = this.follows(life, this.signalledUs[host]) || this.followsOutside(life);
    return contacts.length > 0 && (isDisturbed || isInterrupted || (isTimeout && this.lacksPeerAtStart(life)));
  }

  /** What has disturbed a program whose end the user has declared as a reaction to faults, in the words of the summary, or ''. */
  factOfGivingUp(host: number, startedUs: Us): string {
    const life: Life = { host, startedUs, patienceUs: TIMEOUT_US };
    const recent = this.faultsBefore(life);
    const had = (kind: FaultTraits['disturbs']): boolean => recent.some(({ disturbs }) => disturbs === kind);
    if (this.follows(life, this.diskErrorUs[host])) return AFTER_DISK_ERROR;
    if (this.followsOutside(life)) return AFTER_OUTSIDE_FAULT;
    if (had('progress')) return 'after a pause';
    if (had('clock')) return 'after a change of the clock';
    if (this.follows(life, this.signalledUs[host])) return AFTER_SIGNAL;
    if (this.follows(life, this.failedLookupUs[host])) return LOST_PEER;
    if (!this.isCalm && this.peersOf(life).some((peer) => this.hasLost(life, peer))) return LOST_PEER;
    if (recent.some(({ plan }) => this.engine.nemesis.kindOf(plan).excuses.includes('full-disk')))
      return 'on a full disk';
    // A node whose name the others cannot look up notices only that they stay away.
    if (had('names')) return LOST_PEER;
    return this.lacksPeerAtStart(life) ? WITHOUT_PEER : '';
  }

  private faultsBefore(life: Life): NotedFault[] {
    return this.faults.filter((fault) => hits(fault, life.host) && this.follows(life, this.endOf(fault)));
  }

  private followsOutside(life: Life): boolean {
    const wasHit = this.follows(life, this.outside.hitUs[life.host]);
    return wasHit || this.faultsBefore(life).some(({ plan }) => plan.kind === CUT_OFF);
  }

  private lacksPeerAtStart(life: Life): boolean {
    const { machines } = this.engine.world;
    const isAbsent = (peer: number): boolean => this.hasLost(life, peer) || this.isStarting(machines[peer]!.startedUs);
    return this.isStarting(life.startedUs) && this.peersOf(life).some(isAbsent);
  }

  private peersOf(life: Life): number[] {
    return this.contactsOf(life).filter((peer) => peer !== life.host && this.engine.subject.servers.includes(peer));
  }

  private get isCalm(): boolean {
    return this.faults.length === 0 && !this.wasInterrupted;
  }

  private isStarting(startedUs: Us): boolean {
    return this.engine.world.nowUs - startedUs < STARTING_US;
  }

  private pairOf(host: number, peer: number): number {
    return host * this.engine.world.machines.length + peer;
  }

  private presentCuts(): boolean[] {
    const { machines, network } = this.engine.world;
    return machines.flatMap((one) => machines.map(({ id }) => network.isCut(one.id, id) || network.isCut(id, one.id)));
  }

  /** The hosts with which the program has talked, or has tried to. */
  private contactsOf({ host, startedUs }: Life): number[] {
    const hosts = this.engine.world.machines.map(({ id }) => id);
    return hosts.filter((peer) => (this.contactUs[this.pairOf(host, peer)] ?? -1) >= startedUs);
  }

  /** A fault without a duration may last until it is repaired. */
  private endOf({ plan, untilUs }: NotedFault): Us {
    const { nemesis, world } = this.engine;
    const isInForce = [...nemesis.inForce].some(({ fault }) => fault.label === plan.label);
    return isInForce ? world.nowUs : Math.min(untilUs, world.nowUs);
  }

  private hasLost(life: Life, peer: number): boolean {
    const { isUp, startedUs } = this.engine.world.machines[peer]!;
    const pair = this.pairOf(life.host, peer);
    const stoppedUs = peer === life.host ? undefined : this.stoppedUs[peer];
    if (!isUp || this.follows(life, this.resetUs[pair])) return true;
    if (stoppedUs !== undefined && this.follows(life, Math.max(stoppedUs, startedUs))) return true;
    return this.faults.some((fault) => {
      const endedUs = this.endOf(fault);
      if (!this.follows(life, endedUs)) return false;
      if (fault.disturbs === 'progress') return hits(fault, peer) && endedUs - fault.fromUs >= SILENCE_US_MIN;
      return fault.disturbs === 'network' && (fault.cuts?.[pair] ?? (hits(fault, life.host) || hits(fault, peer)));
    });
  }

  /** Whether the program was alive during a trouble that lasted until this time, and has ended soon enough after it. */
  private follows({ startedUs, patienceUs }: Life, untilUs: Us = -Infinity): boolean {
    return untilUs >= startedUs && this.engine.world.nowUs <= untilUs + patienceUs;
  }
}
