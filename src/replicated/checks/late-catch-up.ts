/**
 * Holds each member to `catchUpMs` throughout a run. Convergence alone allows all of `timeoutMs`, and lets the clients
 * rest meanwhile, so it passes a member that is throttled or that needs many attempts at a snapshot.
 * A member fails here only when it has arrived. One that never does fails to converge, which is the graver finding.
 */
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { NodeStates } from '../states/states.ts';
import type { Failure } from './check.ts';
import { type CheckedCluster, type ClusterCheck, downtimeOf, isUnattended, type Monitor } from './context.ts';
import { promised } from './promises.ts';
import { hasFaultInForce, LOOK_US } from './steadiness.ts';
import { countPromise, hintOf } from './switches.ts';

const CATCHES_UP_LATE: Failure = {
  site: 'member-catches-up-late',
  words: '{on} had committed {has} of {committed}, and needed {waitedUs} without a fault to catch up',
  switch: 'promises.catchUpMs',
};

export const LATE_CATCH_UP: ClusterCheck = {
  meaning: 'Throughout a run, a member that has fallen behind catches up within the promised time.',
  failures: [CATCHES_UP_LATE],
  monitor(run, cluster) {
    const { clients, states } = cluster;
    const promisedMs = promised(run, 'catchUpMs');
    if (promisedMs === undefined || !isUnattended(run.engine.plan)) return undefined;
    return clients && states && new LateCatchUp(run, { cluster, clients, states }, promisedMs * MS);
  },
};

interface Watched {
  readonly cluster: CheckedCluster;
  readonly clients: WorkloadClients;
  readonly states: NodeStates;
}

/** A member on its way to a commit number. */
interface Lag {
  readonly has: number;
  readonly committed: number;
  waitedUs: Us;
  /** For how long it was kept from catching up. Its peers and TCP may have backed off for as long again. */
  readonly hinderedUs: Us;
}

class LateCatchUp implements Monitor {
  private readonly run: ClusterRun;
  private readonly watched: Watched;
  private readonly promisedUs: Us;
  private readonly lags = new Map<Machine, Lag>();
  /** For each member that has been hindered since it last caught up: for how long, and until when. */
  private readonly hindered = new Map<Machine, { readonly forUs: Us; readonly untilUs: Us }>();
  /** Followers may hear of a commit only with the next write. So the leader's commit number is due once a write has followed it. */
  private due = { committed: -1, atUs: -1 };
  private next = { committed: -1, atUs: -1 };
  private stage: 'waiting' | 'watching' | 'over' = 'waiting';

  constructor(run: ClusterRun, watched: Watched, promisedUs: Us) {
    this.run = run;
    this.watched = watched;
    this.promisedUs = promisedUs;
  }

  onAcknowledgement(): void {
    if (this.stage !== 'waiting') return;
    this.stage = 'watching';
    this.keepLooking();
  }

  onRecovered(): void {
    this.look();
    this.stage = 'over';
  }

  private keepLooking(): void {
    const { engine } = this.run;
    if (this.stage === 'over') return;
    this.look();
    engine.appoint(engine.world.nowUs + LOOK_US, () => this.keepLooking());
  }

  private commitOf(node: Machine | undefined): number | undefined {
    return node && this.watched.states.current.get(node.name)?.commit_number;
  }

  private look(): void {
    const { engine } = this.run;
    const { cluster, clients, states } = this.watched;
    const { members } = cluster;
    const { nowUs, machines } = engine.world;
    const committed = this.commitOf(machines[states.leader]);
    const writtenUs = clients.writes.at(-1)?.callUs ?? -1;
    if (committed !== undefined && writtenUs > this.next.atUs) {
      this.due = { ...this.next, committed: Math.min(this.next.committed, committed) };
      this.next = { committed, atUs: nowUs };
    }
    const isCalm = committed !== undefined && !hasFaultInForce(engine) && !clients.isActing && !cluster.hasDamage;
    for (const node of members.quorumGroup) {
      const isDue =
        cluster.excuseOf(node) === undefined && !members.isPassive(node) && !members.unsettled.includes(node);
      const has = isCalm && isDue && downtimeOf(this.run, node) === '' ? this.commitOf(node) : undefined;
      const hindered = this.hindered.get(node);
      if (has === undefined) this.hindered.set(node, { forUs: (hindered?.forUs ?? 0) + LOOK_US, untilUs: nowUs });
      const lag = this.lags.get(node);
      // A restart may cure a member that has already taken too long.
      if (has === undefined && lag !== undefined && !this.isLate(lag)) this.lags.delete(node);
      if (has !== undefined && writtenUs > (hindered?.untilUs ?? -1) && engine.running) this.follow(node, has);
    }
  }

  private isLate({ waitedUs, hinderedUs }: Lag): boolean {
    return waitedUs > this.promisedUs + hinderedUs;
  }

  private follow(node: Machine, has: number): void {
    const { committed, atUs } = this.due;
    const lag = this.lags.get(node);
    if (lag !== undefined && has < Math.min(lag.committed, committed)) {
      lag.waitedUs += LOOK_US;
      return;
    }
    const { forUs: hinderedUs = 0, untilUs = Infinity } = this.hindered.get(node) ?? {};
    // Only a commit that was made since then shows that the member is in contact again.
    const isBack = has >= committed && atUs > untilUs;
    if (lag !== undefined || isBack) countPromise(this.run.engine, CATCHES_UP_LATE, node.name);
    if (lag !== undefined && this.isLate(lag)) {
      const args = { on: node.name, has: lag.has, committed: lag.committed, waitedUs: lag.waitedUs };
      this.watched.cluster.demands.stall(CATCHES_UP_LATE.site, { ...args, ...hintOf(CATCHES_UP_LATE) });
    }
    if (isBack) this.hindered.delete(node);
    if (has < committed) this.lags.set(node, { has, committed, waitedUs: 0, hinderedUs });
    else this.lags.delete(node);
  }
}
