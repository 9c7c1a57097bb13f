import { HealthyMajorities } from '../../../engine/checkers/healthy-majorities.ts';
import type { Engine } from '../../../engine/engine.ts';
import { markErrorsOf } from '../../../sim/own-errors.ts';
import type { Us } from '../../../sim/time.ts';
import type { Cluster } from '../cluster.ts';

/** Election timeouts: two until a stalled leader resigns, three to notice that, and room for several split votes. */
const SILENCE_MAX = 15;
/** Writes that must have failed in the last third of that time: clients back off, and may keep asking absent servers. */
const FAILED_MIN = 4;

/**
 * Faults after which a server or a link either works or does not. Raft promises nothing about a leader that is merely
 * slow, or whose heartbeats pass while its entries do not.
 */
const CLEAR_FAULTS = /^(net\.partition|process\.(crash|pause)|host\.|clock\.(step|skew)|disk\.(stall|full))/;

/** INV-AVAIL, site `no-answer`: while a healthy majority stands, some write is answered, whatever the other servers do. */
export class Served {
  private readonly engine: Engine;
  private readonly cluster: Cluster;
  private readonly majorities: HealthyMajorities;
  /** The last answer to a write, the last new fault, or the last look at which nothing was demanded. */
  private sinceUs: Us = 0;
  /** Writes that have failed since then, with the server that each was sent to. */
  private failures: { readonly server: number; readonly atUs: Us }[] = [];

  constructor(engine: Engine, cluster: Cluster) {
    this.engine = engine;
    this.cluster = cluster;
    const health = {
      isHealthy: (host: number) => this.isHealthy(host),
      areInTouch: (one: number, other: number) => this.isOpen(one, other),
      electoratesOf: (host: number) => [{ voters: cluster.status(host)?.raft?.voters ?? [] }],
    };
    this.majorities = new HealthyMajorities(health, engine.plan.cluster.replicaCount);
  }

  start(): void {
    const { electionTimeoutUs } = this.engine.plan.cluster;
    this.engine.repeat(electionTimeoutUs, () => {
      this.look(SILENCE_MAX * electionTimeoutUs);
      return electionTimeoutUs;
    });
  }

  /** A write was answered, or a fault has struck, which may cost another election. */
  restart(): void {
    this.sinceUs = this.cluster.world.nowUs;
    if (this.failures.length > 0) this.failures = [];
  }

  onWriteFailed(server: number): void {
    this.failures.push({ server, atUs: this.cluster.world.nowUs });
  }

  onStop(host: number): void {
    if (this.cluster.servers.includes(host)) this.majorities.interrupt(host);
  }

  private look(boundUs: Us): void {
    const { nowUs } = this.cluster.world;
    this.majorities.look(nowUs);
    if (!this.isClear()) this.restart();
    if (nowUs - this.sinceUs <= boundUs) return;
    for (const { replicas } of this.majorities.standingSince(nowUs - boundUs)) {
      const late = this.failures.filter(({ server, atUs }) => replicas.includes(server) && nowUs - atUs < boundUs / 3);
      if (late.length < FAILED_MIN) continue;
      this.engine.report('INV-AVAIL', 'no-answer', { healthy: replicas.join(' '), waitedUs: nowUs - this.sinceUs });
      this.restart();
      return;
    }
  }

  /** A leader that clients cannot reach has no reason to resign. */
  private isClear(): boolean {
    const { surface, servers } = this.cluster;
    const isReached = (server: number): boolean => surface.clientHosts.every((client) => this.isOpen(client, server));
    const faults = [...this.engine.nemesis.inForce];
    return (
      !this.engine.frozen && faults.every(({ fault }) => CLEAR_FAULTS.test(fault.kind)) && servers.every(isReached)
    );
  }

  private isHealthy(host: number): boolean {
    const state = this.cluster.status(host)?.raft?.state;
    if (state === undefined || state === 'shutdown' || this.cluster.world.machines[host]!.paused) return false;
    if (this.cluster.isEmptied(host)) return false;
    const faults = [...this.engine.nemesis.inForce];
    return !faults.some(({ fault, hosts }) => fault.kind.startsWith('disk.') && hosts.includes(host));
  }

  private isOpen(one: number, other: number): boolean {
    const { network } = this.cluster.world;
    return !network.isCut(one, other) && !network.isCut(other, one);
  }
}

markErrorsOf(Served, ['restart', 'onWriteFailed']);
