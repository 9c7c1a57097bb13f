import type { Engine } from '../../engine/engine.ts';
import type { Attempt } from '../../engine/histories/workloads/attempt.ts';
import type { NodeCopy } from '../../engine/narrator.ts';
import { isOnlyCheck } from '../../plan/cluster-episodes.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Excuse } from '../../plan/read-back.ts';
import { ROUND } from '../../plan/rounds.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { assumed, broken, firstItem } from '../../sim/invariant.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import { clientNames, nodeHostsOf } from '../../system/definition/hosts.ts';
import { dueMark, MOMENTS } from '../../system/definition/roles.ts';
import { noteLosses } from '../../system/explain/notes.ts';
import { Sightings } from '../../system/faults/sightings.ts';
import type { Evidence } from '../../system/run/evidence.ts';
import type { Absence } from '../../system/run/exits.ts';
import type { ClusterPhases, ClusterRun } from '../../system/run/replication.ts';
import { isUnattended, type Monitor } from '../checks/context.ts';
import { CLUSTER_CHECKS, isOn } from '../checks/table.ts';
import { WorkloadClients } from '../clients/clients.ts';
import { Copies } from '../copies/copies.ts';
import { PowerCut } from '../copies/power-cut.ts';
import { POWER_CUT } from '../copies/risks.ts';
import { UnexplainedErrors } from '../errors/unexplained-errors.ts';
import { DamageBudget, limitsDamage } from '../faults/damage.ts';
import { awaitsElection, ElectionSteps } from '../faults/election-steps.ts';
import { noteRememberedReads } from '../history/remembered-reads.ts';
import { absenceAfter } from '../members/absences.ts';
import { LostNodes } from '../members/lost-nodes.ts';
import { Membership } from '../members/membership.ts';
import { Overlaps } from '../search/overlaps.ts';
import { tryActions } from '../search/pace.ts';
import { NodeStates } from '../states/states.ts';
import { accountForCluster } from './account.ts';
import { Claims } from './claims.ts';
import { Demands } from './demands.ts';
import { Ending } from './ending.ts';
import { workInEpisodes } from './episodes.ts';
import { Operator, type Request } from './operator.ts';
import { probe } from './probe.ts';
import { QuietStretches } from './quiet-stretches.ts';

const hasKind = ({ faults }: RunPlan, kind: string): boolean => faults.some((fault) => fault.kind === kind);

const testsRisks = ({ engine, definition: { faults } }: ClusterRun): boolean =>
  !engine.plan.cluster.operated && faults.includes('host.power-loss');

/** Values are followed for a fault that waits for a risk, for a search that may add one, and for an explanation. */
function followsValues(run: ClusterRun): boolean {
  const { plan, world } = run.engine;
  if (firstItem(world.machines).disk.journal === null) return false;
  return hasKind(plan, POWER_CUT) || world.trace.recording || testsRisks(run);
}

const clusters = new WeakMap<World, Cluster>();

/** The cluster of a run that has started. */
export const clusterOf = (world: World): Cluster => clusters.get(world) ?? broken('this run has no cluster');

/** What a workload, the nodes' states and damaged disks add to the phases of a run. Without them it does nothing. */
export class Cluster implements ClusterPhases {
  readonly run: ClusterRun;
  readonly nodes: readonly Machine[];
  readonly members: Membership;
  readonly lost: LostNodes;
  readonly demands: Demands;
  readonly ending: Ending;
  readonly clients: WorkloadClients | undefined;
  readonly states: NodeStates | undefined;
  readonly claims: Claims;
  readonly evidence: Evidence;
  readonly operator: Operator | undefined;
  readonly powerCut: PowerCut | undefined;
  readonly stretches: QuietStretches | undefined;
  readonly monitors: readonly Monitor[];
  readonly calls = { starts: 0, work: 0 };
  private countedCalls = 0;
  private readonly errors: UnexplainedErrors | undefined;
  private readonly copies: Copies | undefined;
  private readonly elections: ElectionSteps | undefined;
  private readonly damage: DamageBudget | undefined;
  private readonly overlaps: Overlaps | undefined;
  private readonly engine: Engine;

  /** To be made when the engine has its world, and before anything has started. */
  constructor(run: ClusterRun) {
    const { engine, evidence, definition } = run;
    const { world, subject } = engine;
    const { workload, state, properties = {} } = definition;
    this.run = run;
    this.evidence = evidence;
    this.engine = engine;
    this.nodes = nodeHostsOf(definition).flatMap((host) => (subject.isSpare?.(host) ? [] : this.machineOf(host)));
    this.members = new Membership(
      this.nodes,
      definition,
      Boolean(engine.plan.cluster.operated) && !isUnattended(engine.plan),
    );
    this.lost = new LostNodes(run, this);
    this.demands = new Demands(run, this);
    this.ending = new Ending(run, this);
    const hasClients = workload !== undefined && world.machine(firstItem(clientNames(workload))) !== null;
    this.clients = hasClients ? new WorkloadClients(run, this.nodes, this.members) : undefined;
    this.states = state === undefined ? undefined : new NodeStates(run, this.members);
    if (this.clients !== undefined) this.clients.leaderHost = () => this.states?.leader ?? -1;
    this.errors = this.clients && new UnexplainedErrors(run, this, this.clients);
    this.operator = this.clients && new Operator(run, this, this.clients);
    this.overlaps = this.clients && new Overlaps(engine, this.clients, this.states, this.members);
    this.claims = new Claims(engine, evidence, properties, run.evaluate);
    this.damage = limitsDamage(definition) ? new DamageBudget(run, this.members) : undefined;
    for (const host of subject.servers) noteLosses(world, this.machineOf(host));
    if (hasClients) Sightings.watch(engine);
    const { plan } = engine;
    this.copies = this.clients && followsValues(run) ? new Copies(engine, this, this.clients.history) : undefined;
    this.powerCut = this.clients && this.copies && new PowerCut(engine, this, this.clients, this.copies);
    const isChecked = plan.faults.some(({ kind }) => kind === ROUND || isOnlyCheck(kind));
    this.stretches = isChecked && !plan.cluster.operated ? new QuietStretches(run, this) : undefined;
    this.monitors = CLUSTER_CHECKS.flatMap((check) => (isOn(check, definition) && check.monitor?.(run, this)) || []);
    this.elections = awaitsElection(plan) ? new ElectionSteps(engine, this.members.quorumGroup) : undefined;
    clusters.set(world, this);
    Object.assign(subject.surface, {
      primaryHost: () => this.states?.leader ?? -1,
      votingHosts: () => this.members.voters.map(({ id }) => id),
      ...((definition.nodes || definition.groups) && { roleHosts: this.nodes.map(({ id }) => id) }),
      ...(this.damage && { refusesDamage: this.damage.refuses.bind(this.damage) }),
    });
  }

  /** Such a node may crash, refuse to start or stay behind. It still must not serve wrong data. */
  isExcused(host: number): boolean {
    return this.excuseOf(this.machineOf(host)) !== undefined;
  }

  excuseOf(node: Machine): Excuse | undefined {
    const damage = this.isDamaged(node.id) ? 'damaged' : undefined;
    return this.members.mayBeAdded(node) ? (damage ?? 'maybe-added') : (this.members.absenceOf(node) ?? damage);
  }

  absenceOf(host: number): Absence | undefined {
    const node = this.machineOf(host);
    if (this.isDamaged(host)) return { isTrue: () => true };
    return absenceAfter(this.excuseOf(node), this.members.latestChangeOf(node), this.members.wasAskedToJoin(node));
  }

  excusesStall(finding: string, hosts: readonly number[]): boolean {
    const { excuses } = this.evidence;
    return excuses.coverOf({ finding, ...excuses.waited(hosts) }, [this.damage?.cover]) !== undefined;
  }

  private machineOf(host: number): Machine {
    return assumed(this.engine.world, this.engine.world.machines[host], 'the machine of a host');
  }

  private isDamaged(host: number): boolean {
    return this.damage?.hosts.has(host) === true && !this.run.definition.damage?.repairs;
  }

  /** Whether the voters without damage are no majority, so that nobody can demand an answer. */
  get mayBeUnavailable(): boolean {
    return this.damage?.hasTakenQuorum === true;
  }

  get hasDamage(): boolean {
    return this.damage !== undefined && this.damage.hosts.size > 0;
  }

  onOldDisks(savedUs: Us): void {
    const { engine, clients } = this;
    const { history } = clients ?? broken('old disks come back without a workload');
    const lostUs = engine.world.nowUs;
    engine.lastChecks.push(() => noteRememberedReads(engine, history, savedUs, lostUs));
  }

  mayRemove(node: Machine): boolean {
    // The removal of another voter could leave a quorum that needs the blank node.
    return this.lost.blank.size === 0 && this.members.mayRemove(node);
  }

  onMark(mark: string, host: number): void {
    if (mark === 'file-changed') this.elections?.onWrite(host);
    if (mark !== MOMENTS.election && mark !== MOMENTS.acknowledgement) return;
    this.overlaps?.onMark(mark, host);
    if (mark === MOMENTS.acknowledgement) {
      for (const each of this.monitors) each.onAcknowledgement?.();
      this.copies?.onAcknowledgement(this.lastWrite);
      this.powerCut?.onAcknowledgement(this.lastWrite);
    } else for (const each of this.monitors) each.onElection?.(host);
    const { world, nemesis } = this.engine;
    for (const [index, { after, atMs }] of this.run.definition.strikes.entries())
      if (after !== undefined && MOMENTS[after] === mark && world.nowUs >= nemesis.originUs + atMs * MS)
        nemesis.onMark(dueMark(index), host);
  }

  private get lastWrite(): Attempt {
    return assumed(this.engine.world, this.clients?.writes.at(-1), 'the write of an acknowledgement');
  }

  /** Begins an action of the adapter, unless it must wait for another. */
  act(name: string, node: Machine, how: Pick<Request, 'overlaps' | 'via'> = {}): boolean {
    return this.operator?.begin({ name, node, ...how }) === true;
  }

  /** Lets the workload run for its time, which begins with the first acknowledged write. */
  work(): void {
    const { engine, clients } = this;
    if (clients === undefined) return;
    const bootLeftUs = Math.max(0, (engine.subject.bootUs ?? 0) - engine.world.nowUs);
    if (this.demands.wait(() => clients.writes.length > 0, bootLeftUs + engine.subject.restUsMax)) {
      this.workUnderFaults(clients);
      if (engine.plan.isBaseline && engine.plan.faults.length === 0) tryActions(this.run, this);
    }
    clients.check();
    if (engine.plan.faults.length > 0) return;
    // A rare operation may have failed only by chance, so it gets more time.
    if (clients.writes.length > 0)
      this.demands.wait(() => {
        if (clients.broken === 'unwatch') clients.tryUnwatch();
        return clients.broken === undefined;
      });
    if (engine.running) clients.requireSuccess();
  }

  private workUnderFaults(clients: WorkloadClients): void {
    const { run, stretches, powerCut } = this;
    this.countCalls('starts');
    workInEpisodes(run, { clients, stretches, demands: this.demands });
    this.countCalls('work');
    powerCut?.hurry();
    this.demands.wait(() => powerCut?.isOver !== false);
    if (testsRisks(run)) this.copies?.publish();
  }

  /** Adds the system calls since the last count to a phase, or to none. */
  private countCalls(phase?: keyof Cluster['calls']): void {
    const total = factsIn(this.engine.world).totals.systemCalls;
    if (phase !== undefined) this.calls[phase] += total - this.countedCalls;
    this.countedCalls = total;
  }

  checkQuorum(): void {
    for (const each of this.monitors) each.beforeHealing?.();
  }

  catchUp(isHit: () => boolean): void {
    this.ending.catchUp(isHit);
    if (!isHit()) this.engine.doubt ||= this.members.undoneChange;
  }

  account(hasEnded: boolean): void {
    this.errors?.check();
    this.clients?.circumstances.signs.listAll(this.clients.history);
    accountForCluster(this.run, this, hasEnded);
  }

  readCopies(): NodeCopy[] {
    return probe(this.run, this);
  }

  /** After the faults the system must accept writes, agree, and still have its data. Returns whether the run goes on. */
  recovers(): boolean {
    this.ending.afterFaults();
    this.engine.doubt ||= this.members.undoneChange;
    this.countCalls();
    return this.engine.running;
  }

  /** The same after the last restart. */
  survives(): boolean {
    this.ending.afterRestart();
    this.engine.doubt ||= this.members.undoneChange;
    this.countCalls('starts');
    return this.engine.running;
  }
}
