/** Checks a cluster between its faults. The next fault, or the healing at the end, would cure many a stall. */

import { reviveHosts } from '../../engine/liveness.ts';
import { leaveNote } from '../../engine/narrator.ts';
import { fired, type InjectionResult, later, type Strike } from '../../faults/strike.ts';
import { QUIET } from '../../plan/cluster-episodes.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { ROUND } from '../../plan/rounds.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import { READY } from '../../system/definition/cluster.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { Outages } from '../checks/outages.ts';
import { Steadiness } from '../checks/steadiness.ts';
import { countPromise, notice, switchHint } from '../checks/switches.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { Membership } from '../members/membership.ts';
import type { NodeStates } from '../states/states.ts';
import type { Demands } from './demands.ts';

interface Checked {
  readonly members: Membership;
  readonly demands: Demands;
  readonly clients: WorkloadClients | undefined;
  readonly states: NodeStates | undefined;
  readonly outages: Outages | undefined;
  readonly hasDamage: boolean;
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
  readonly steadiness: Steadiness;
  /** When the cluster last passed its checks. */
  healthyUs: Us = -1;
  private readonly run: ClusterRun;
  private readonly cluster: Checked;
  private due: Due | undefined;
  private hasEndedPlan = false;
  /** Showing it again would take the whole `timeoutMs` again. */
  private hasListedLag = false;

  constructor(run: ClusterRun, cluster: Checked) {
    this.run = run;
    this.cluster = cluster;
    this.steadiness = new Steadiness(run, cluster);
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
      waitFor(() => this.due !== undefined || !hasRounds(), Infinity);
      const { due } = this;
      if (due === undefined || !engine.running) return;
      const beganUs = engine.world.nowUs;
      this.check(due.label, due.withholdsWrites, due.comparesDumps);
      this.cluster.clients!.checkEarly('now');
      if (engine.running || !due.comparesDumps) due.onOver();
      this.hasEndedPlan = engine.plan.faults.at(-1)!.label === due.label;
      untilUs += engine.world.nowUs - beganUs;
    }
  };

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
    this.cluster.clients!.isWorking = false;
    const lag = withholdsWrites && !this.hasListedLag ? this.lagWithoutWrites(isHit) : undefined;
    demandRecovery(isHit);
    if (comparesDumps && engine.running) this.cluster.ending.compareDumps(isHit);
    this.cluster.clients!.isWorking = true;
    if (!engine.running || isHit()) return;
    // A node that a write does not help either has failed by now, in the usual way.
    if (lag !== undefined) this.reportLag(lag);
    factsIn(world).totals.quietChecks++;
    this.healthyUs = world.nowUs;
    this.steadiness.onHealthy();
    this.cluster.outages?.onHealthy();
  }

  private reportLag(lag: Record<string, number | string>): void {
    const { engine, definition } = this.run;
    this.hasListedLag = true;
    if (definition.promises?.idleCatchUp)
      this.cluster.demands.stall('catch-up-needs-a-write', { ...lag, ...switchHint('remove promises.idleCatchUp') });
    else notice(engine, 'a follower that caught up only after a new write', 'idleCatchUp');
  }

  /**
   * A voter must get as far as the leader and another follower are. No more is demanded, because followers may hear of a
   * commit only with the next write, and a new leader may commit nothing until then.
   */
  private lagWithoutWrites(isHit: () => boolean): Record<string, number | string> | undefined {
    const { engine, definition } = this.run;
    const { states, members, demands } = this.cluster;
    const leader = engine.world.machines[states?.leader ?? -1];
    if (leader === undefined || definition.properties?.[READY.converge] === false) return undefined;
    const commitOf = ({ name }: Machine): number => states!.current.get(name)?.commit_number ?? -1;
    const termNow = (): number | undefined => states!.current.get(leader.name)?.term;
    const followers = members.voters.filter((node) => node !== leader && !members.isPassive(node));
    const committed = Math.min(commitOf(leader), Math.max(-1, ...followers.map(commitOf)));
    const term = termNow();
    const lagging = (): Machine | undefined => followers.find((node) => commitOf(node) < committed);
    const isVoid = (): boolean => isHit() || states!.leader !== leader.id || termNow() !== term;
    const hasEnded = demands.insist(() => isVoid() || lagging() === undefined);
    const node = lagging();
    if (definition.promises?.idleCatchUp && !isVoid() && committed > 0)
      for (const { name } of followers) countPromise(engine, 'idleCatchUp', 'catch-up-needs-a-write', name);
    if (hasEnded || commitOf(node!) < 0) return undefined;
    return { on: node!.name, has: commitOf(node!), committed, waitedUs: engine.patienceUs };
  }
}
