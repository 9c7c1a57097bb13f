import type { Engine } from '../../../engine/engine.ts';
import type { World } from '../../../sim/world.ts';
import { type Membership, NOBODY } from '../../raft/entry.ts';
import type { RaftJudge } from '../../raft/properties/raft-judge.ts';
import { nodeName } from '../config.ts';
import { Server } from '../server/server.ts';
import { foundersOf } from '../settings.ts';

/** The servers of a run on ground truth: who leads, who belongs, who is at rest. */
export class Servers {
  readonly hosts: readonly number[];
  readonly founders: readonly number[];
  /** Not all founders have joined yet. */
  isForming = true;
  private readonly engine: Engine;
  private readonly world: World;
  private readonly judge: RaftJudge;

  constructor(engine: Engine, world: World, judge: RaftJudge) {
    this.engine = engine;
    this.world = world;
    this.judge = judge;
    this.hosts = Array.from({ length: engine.plan.cluster.replicaCount }, (_, host) => host);
    this.founders = foundersOf(engine.plan);
  }

  get members(): readonly number[] {
    return this.isForming ? this.founders : (this.judge.membership?.voters ?? this.founders);
  }

  /** The newest that is committed; null before the first. */
  get membership(): Membership | null {
    return this.judge.membership;
  }

  get newestLedTerm(): number {
    return this.judge.newestLedTerm;
  }

  /** null unless it has read its disk. */
  at(host: number): Server | null {
    const server = this.world.machines[host]?.process;
    return server instanceof Server && server.isOpen ? server : null;
  }

  /** The one of the newest term among those who think that they lead; a single node always does. */
  leader(): number {
    let [leader, newest] = [NOBODY, -1];
    for (const host of this.hosts) {
      const server = this.at(host);
      const { role, term } = server?.replica?.raft.state ?? { role: 'leader', term: 0 };
      if (server !== null && role === 'leader' && term > newest) [leader, newest] = [host, term];
    }
    return leader;
  }

  reachesMajority(host: number): boolean {
    const { members, world } = this;
    const isLinked = (other: number): boolean => !world.network.isCut(host, other) && !world.network.isCut(other, host);
    return host !== NOBODY && members.filter(isLinked).length * 2 > members.length;
  }

  /** As an installer does it: the first, and when that one leads the others, and `later` hosts. */
  form(later: readonly number[]): void {
    const { engine, world, founders } = this;
    const waiting = [...founders.slice(1), ...later];
    const hasJoined = (host: number): boolean => this.at(host) !== null && this.at(host)?.joiner?.isJoining !== true;
    const look = (): void => {
      if (this.leader() !== NOBODY) for (const host of waiting.splice(0)) world.machines[host]!.start();
      if (waiting.length > 0 || !founders.every(hasJoined)) {
        engine.appoint(world.nowUs + engine.plan.cluster.heartbeatUs, look);
        return;
      }
      this.isForming = false;
      world.machines[0]!.reached('cluster-formed');
    };
    this.isForming = true;
    world.machines[0]!.start();
    look();
  }

  /** As `Subject.pending`, with a word for the signature. */
  unrest(hosts: readonly number[]): readonly [stage: string, text: string] | null {
    const named = (host: number | undefined, stage: string, text: string) =>
      host === undefined ? null : ([stage, `${nodeName(host)} ${text}`] as const);
    const down = hosts.find((host) => this.at(host) === null);
    if (down !== undefined) return named(down, 'down', 'is down');
    const leader = this.at(this.leader());
    if (leader === null) return ['no-leader', 'nobody leads'];
    const led = leader.replica?.raft.state;
    const isBehind = (host: number): boolean => {
      const state = this.at(host)!.replica?.raft.state;
      return state?.term !== led?.term || state?.leader !== led?.leader || state?.commitIndex !== led?.log.lastIndex;
    };
    const isDeaf = (host: number): boolean => this.at(host)!.listener === null;
    const isBusy = (host: number): boolean => !this.at(host)!.isIdle;
    return (
      named(hosts.find(isBehind), 'behind', 'has not committed what the leader holds') ??
      named(hosts.find(isDeaf), 'not-listening', 'does not listen') ??
      named(hosts.find(isBusy), 'writing', 'is writing')
    );
  }
}
