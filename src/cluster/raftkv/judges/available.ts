import type { Engine } from '../../../engine/engine.ts';
import type { Us } from '../../../sim/time.ts';
import type { Cluster } from '../cluster.ts';

export const AVAILABLE_MEANING =
  'a healthy majority stayed without a leader or answered no write, its leader was challenged or resigned without need, or a server left a duty undone';

/** Election timeouts: three to notice, and room for many split votes. */
const LEADERLESS_MAX = 20;
/** Election timeouts after which no candidacy from before a leader's election is still under way. */
const SETTLED_AFTER = 2;

/** Faults whose whole effect shows in processes and links. Under any other nothing is demanded. */
const PLAIN_FAULTS = /^(net\.partition|process\.crash|host\.|clock\.)/;

/** INV-AVAIL, on ground truth: looked at once an election timeout, and whenever a server raises its term. */
export class Available {
  private readonly engine: Engine;
  private readonly cluster: Cluster;
  private readonly timeoutUs: Us;
  private excusedUs: Us = 0;
  private ledUs: Us = 0;
  /** The term of the leader, and when it was first seen. */
  private reign = { term: 0, sinceUs: 0 };

  constructor(engine: Engine, cluster: Cluster) {
    this.engine = engine;
    this.cluster = cluster;
    this.timeoutUs = engine.plan.cluster.electionTimeoutUs;
  }

  start(): void {
    this.engine.repeat(this.timeoutUs, () => {
      this.look();
      return this.timeoutUs;
    });
  }

  onCandidate(replica: number, isAsked: boolean): void {
    const leader = this.leader();
    const isSettled = this.timeoutsSince(this.reign.sinceUs) > SETTLED_AFTER;
    if (isAsked || leader < 0 || !isSettled || !this.isMember(replica) || !this.hasMajority(leader)) return;
    this.engine.report('INV-AVAIL', 'needless-election', { replica, leader });
  }

  /** The leader gives up for want of a majority, or of a disk. */
  onResign(replica: number): void {
    const isSettled = this.leader() === replica && this.timeoutsSince(this.reign.sinceUs) > SETTLED_AFTER;
    if (isSettled && this.hasMajority(replica)) this.engine.report('INV-AVAIL', 'needless-resignation', { replica });
  }

  private leader(): number {
    const leader = this.cluster.surface.primaryHost();
    const term = this.cluster.look(leader)?.term ?? 0;
    if (term !== this.reign.term) this.reign = { term, sinceUs: this.cluster.world.nowUs };
    return leader;
  }

  private look(): void {
    const { members, world } = this.cluster;
    if (this.leader() >= 0) this.ledUs = world.nowUs;
    else if (!members.some((host) => this.hasMajority(host))) this.excusedUs = world.nowUs;
    else if (this.timeoutsSince(this.ledUs) > LEADERLESS_MAX) {
      this.engine.report('INV-AVAIL', 'no-leader', { timeouts: LEADERLESS_MAX });
      this.ledUs = world.nowUs;
    }
  }

  private timeoutsSince(us: Us): number {
    return (this.cluster.world.nowUs - Math.max(us, this.excusedUs, this.engine.disturbedUs)) / this.timeoutUs;
  }

  /** It runs, its disk has room and answers, and it knows the voters as they are. */
  private isMember(host: number): boolean {
    const { members, world } = this.cluster;
    const { paused, disk } = world.machines[host]!;
    const raft = this.cluster.status(host)?.raft;
    return (
      !this.cluster.isEmptied(host) &&
      !paused &&
      disk.freeBytes() > 0 &&
      disk.queue.heldBackUs <= world.nowUs &&
      raft?.state !== 'shutdown' &&
      raft?.voters.join() === members.join()
    );
  }

  /** Whether a majority with this host in it is healthy, and all of it well connected. */
  private hasMajority(host: number): boolean {
    const { members, world } = this.cluster;
    const isPlain = [...this.engine.nemesis.inForce].every(({ fault }) => PLAIN_FAULTS.test(fault.kind));
    if (!isPlain || world.network.rules.length > 0 || !this.isMember(host)) return false;
    const group = [host];
    for (const other of members) {
      const fits = (known: number): boolean =>
        known !== other && this.isSound(known, other) && this.isSound(other, known);
      if (group.every(fits) && this.isMember(other)) group.push(other);
    }
    return group.length * 2 > members.length;
  }

  private isSound(from: number, to: number): boolean {
    const { cutCount, lossPer65536, latencyUsMean } = this.cluster.world.network.link(from, to);
    return cutCount === 0 && lossPer65536 === 0 && latencyUsMean * 20 <= this.timeoutUs;
  }
}
