/** Checks a cluster between its faults. The next fault, or the healing at the end, would cure many a stall. */

import { reviveHosts } from '../../engine/liveness.ts';
import { leaveNote } from '../../engine/narrator.ts';
import { fired, type InjectionResult, later, type Strike } from '../../faults/strike.ts';
import { QUIET } from '../../plan/cluster-episodes.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { ROUND } from '../../plan/rounds.ts';
import { broken } from '../../sim/invariant.ts';
import type { Us } from '../../sim/time.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { CheckedCluster, Monitor } from '../checks/context.ts';
import type { WorkloadClients } from '../clients/clients.ts';

interface Checked extends CheckedCluster {
  readonly monitors: readonly Monitor[];
  readonly ending: { compareDumps(isHit: () => boolean): void };
}

/** A check that the run makes as soon as it can. */
interface Due {
  readonly label: string;
  readonly withholdsWrites: boolean;
  readonly comparesDumps?: true;
  onOver(): void;
}

export class QuietStretches {
  /** When the cluster last passed its checks. */
  healthyUs: Us = -1;
  private readonly run: ClusterRun;
  private readonly cluster: Checked;
  private due: Due | undefined;
  private hasEndedPlan = false;

  constructor(run: ClusterRun, cluster: Checked) {
    this.run = run;
    this.cluster = cluster;
  }

  private get clients(): WorkloadClients {
    return this.cluster.clients ?? broken('a quiet stretch has no clients');
  }

  begin(strike: Strike): InjectionResult {
    if (this.due !== undefined) return later('another quiet stretch is under way');
    const { label } = strike.fault;
    const withholdsWrites = strike.choice('writes') === 'withheld';
    this.due = { label, withholdsWrites, onOver: () => this.run.engine.mend(label) };
    return fired(() => {
      this.due = undefined;
    });
  }

  /** A later snapshot may repair what a round has done, so the dumps are compared too. */
  afterRound(label: string, withholdsWrites: boolean, onChecked: () => void): void {
    const onOver = (): void => {
      this.due = undefined;
      onChecked();
    };
    if (this.due === undefined) this.due = { label, withholdsWrites, comparesDumps: true, onOver };
    else onChecked();
  }

  /** Waits as the run does, but lets rounds finish, and makes the checks that become due, whose time does not count. Nothing follows the plan's last. */
  readonly waitFor = (isOver: () => boolean, untilUs: Us): void => {
    const { engine, waitFor } = this.run;
    while (!this.hasEndedPlan) {
      waitFor(() => this.due !== undefined || isOver(), untilUs);
      const hasRounds = (): boolean => [...engine.nemesis.inForce].some(({ fault }) => fault.kind === ROUND);
      waitFor(
        this.checking(() => this.due !== undefined || !hasRounds()),
        Infinity,
      );
      const { due } = this;
      if (due === undefined || !engine.running) return;
      const beganUs = engine.world.nowUs;
      this.check(due.label, due.withholdsWrites, due.comparesDumps);
      this.clients.checkEarly('now');
      if (engine.running || !due.comparesDumps) due.onOver();
      this.hasEndedPlan = engine.plan.faults.at(-1)?.label === due.label;
      untilUs += engine.world.nowUs - beganUs;
    }
  };

  /** Wrong data often stalls a cluster too, and nobody should wait for the end of that stall to hear of it. */
  private checking(isOver: () => boolean): () => boolean {
    return () => {
      this.clients.checkEarly('in-a-wait');
      return this.run.engine.failed || isOver();
    };
  }

  /** These are the demands that follow the last fault. Any fault that comes in between calls them off. */
  check(label: string, withholdsWrites = false, comparesDumps = false): void {
    const { engine, demandRecovery } = this.run;
    const { nemesis, world } = engine;
    engine.endFaultsBefore(label);
    const count = nemesis.fired.length;
    const isHit = (): boolean => nemesis.fired.length > count;
    const others = [...nemesis.inForce].filter(({ fault }) => fault.kind !== QUIET);
    if (others.some(({ fault }) => nemesis.fired.includes(fault.label)) || this.cluster.hasDamage) return;
    leaveNote(world, 'healing', 'ends all faults so far, and waits for the system to recover');
    reviveHosts(engine);
    engine.subject.forgiveCrashes?.();
    // Writes would only cost time while nodes are starting. The demand for a write lets the clients go on.
    this.clients.isWorking = false;
    for (const each of this.cluster.monitors) each.onQuiet?.(withholdsWrites, isHit);
    demandRecovery(this.checking(isHit));
    if (comparesDumps && engine.running) this.cluster.ending.compareDumps(isHit);
    for (const each of this.cluster.monitors) if (engine.running && !isHit()) each.onServing?.(isHit);
    this.clients.isWorking = true;
    if (!engine.running || isHit()) return;
    factsIn(world).totals.quietChecks++;
    this.healthyUs = world.nowUs;
    for (const each of this.cluster.monitors) each.afterQuiet?.();
    for (const each of this.cluster.monitors) each.onHealthy?.();
  }
}
