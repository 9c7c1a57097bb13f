import { checksIn } from '../../plan/facts/check-log.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import { stallErrorOf } from '../findings/stall-errors.ts';

interface Demanded {
  readonly nodes: readonly Machine[];
  readonly clients: WorkloadClients | undefined;
  excusesStall(finding: string, hosts: readonly number[]): boolean;
}

/** Waits for a cluster to make progress, and reports it if none comes. */
export class Demands {
  /** Ends the run as bad input if the adapter, and not the cluster, has stalled. */
  checkAdapter: ((anyClientWillDo: boolean, unreadUs?: Us) => void) | undefined;
  private readonly run: ClusterRun;
  private readonly cluster: Demanded;

  constructor(run: ClusterRun, cluster: Demanded) {
    this.run = run;
    this.cluster = cluster;
  }

  /** Lets the clients work until a write that is sent from now on has been acknowledged. */
  write(site: string, isCalledOff = () => false, args: FindingFacts = {}): void {
    const { clients } = this.cluster;
    const { world, patienceUs } = this.run.engine;
    if (clients === undefined) return;
    const sinceUs = world.nowUs;
    if (this.run.engine.running) checksIn(world).compared('recovery', site);
    clients.isWorking = true;
    clients.pace.calm();
    if (!this.insist(() => isCalledOff() || (clients.writes.at(-1)?.callUs ?? -1) >= sinceUs))
      this.stall(site, { waitedUs: patienceUs, last: clients.lastError, ...args }, true);
  }

  /** Lets the clients end their work, and checks what they have seen. */
  rest(): void {
    const { clients } = this.cluster;
    if (clients === undefined) return;
    clients.isWorking = false;
    this.wait(() => clients.isIdle);
    clients.check();
  }

  /** Wrong data is the graver finding, so it is looked for first. */
  stall(site: string, args: FindingFacts, anyClientWillDo = false): void {
    const { engine, evidence } = this.run;
    const { clients, nodes } = this.cluster;
    clients?.check();
    if (engine.running) this.checkAdapter?.(anyClientWillDo);
    const hosts = nodes.map(({ id }) => id);
    if (!engine.running || this.cluster.excusesStall(`the check ${site} failed`, hosts)) return;
    const logs = hosts.map((host) => evidence.logs(host));
    const own = logs[nodes.findIndex(({ name }) => name === args.on)];
    engine.report('INV-RECOVERS', site, { ...args, ...stallErrorOf(site, logs, own) });
  }

  /** As `wait`, for a recovery. Its length tells later waits what is usual for this system. */
  insist(isOver: () => boolean): boolean {
    return this.run.engine.recoveries.await(() => this.wait(isOver));
  }

  /** As `insist`, for a wait that can only lead to a notice. It also ends if `progress` stands still for longer than recoveries take. */
  observe(isOver: () => boolean, progress: () => string): boolean {
    const { world, subject, recoveries } = this.run.engine;
    const untilUs = world.nowUs + subject.restUsMax;
    return recoveries.await(() => {
      for (let before: string | undefined; before !== progress() && world.nowUs < untilUs;) {
        before = progress();
        if (this.wait(isOver, Math.min(recoveries.usualUs, untilUs - world.nowUs))) return true;
      }
      return false;
    });
  }

  /** Returns false if the time is over while the run goes on. The default is `timeoutMs`, or less in a trial run of shrinking. */
  wait(isOver: () => boolean, forUs?: Us): boolean {
    if (forUs !== undefined) return this.waitAtMost(isOver, forUs);
    const { engine } = this.run;
    const hasEnded = engine.recoveries.during(() => this.waitAtMost(isOver, engine.patienceUs));
    if (!hasEnded) engine.losePatience();
    return hasEnded;
  }

  /** The time begins anew after each crash of a node. */
  private waitAtMost(isOver: () => boolean, forUs: Us): boolean {
    const { engine, evidence, waitFor } = this.run;
    const { putOff } = evidence.exits;
    waitFor(isOver, engine.world.nowUs + forUs);
    while (engine.running && engine.world.nowUs < putOff.restartedUs + forUs && !isOver())
      waitFor(isOver, putOff.restartedUs + forUs);
    return !engine.running || isOver();
  }
}
