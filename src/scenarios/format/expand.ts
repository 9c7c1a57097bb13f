import { findSystem } from '../../cluster/registry/registry.ts';
import { CLUSTER_DEFAULT, FAULT_PHASE_US, LIMITS_DEFAULT, WORKLOAD_DEFAULT } from '../../engine/blank-plan.ts';
import { presentFault, presentPlan } from '../../plan/older-files/plans.ts';
import type {
  AlertPlan,
  ClockPlan,
  ClusterPlan,
  DeploymentPlan,
  ExpectedFailure,
  FaultPlan,
  GatePlan,
  HostsPlan,
  OperatorPlan,
  OperatorStep,
  RunPlan,
  Trigger,
  Variant,
  WorkloadPlan,
} from '../../plan/plan.ts';
import { PLAN_VERSION, START_WALL_MS } from '../../plan/plan.ts';
import { stream } from '../../sim/random.ts';
import {
  BATCHING_DEFAULT,
  COMPACTION_DEFAULT,
  HOSTS_DEFAULT,
  OPERATOR_HOST,
  STANDBY_DEFAULT,
  STEP_TIMEOUT_US,
} from './defaults.ts';
import { fittingFaults, fittingMarks } from './fitting-faults.ts';
import { hardwareOf } from './hardware.ts';
import { systemOfScenario } from './named-cluster.ts';
import { isUsers } from './own-defaults.ts';
import type { Scenario, ScenarioFault, ScenarioStep, ScenarioVariant } from './schema.ts';
import type { Range, Words } from './units.ts';

/** What the command line or a campaign may set in any plan. */
export type PlanOverrides = Partial<
  Pick<RunPlan, 'profile' | 'mutant' | 'rarities' | 'startWallMs' | 'faultPhaseUs' | 'limits' | 'guardsOff'>
>;

/**
 * The complete plan of one run. Ranges are drawn from streams that are named after the fault and the field, so that
 * taking a fault away or adding one shifts no other draw (R20).
 *
 * @throws Error when the scenario has no such variant
 */
export function toPlan(scenario: Scenario, variant: Variant, seed: number, overrides: PlanOverrides = {}): RunPlan {
  const chosen = scenario.variants[variant];
  if (chosen === undefined) throw new Error(`scenario ${scenario.id} has no variant ${variant}`);
  const cluster = clusterOf(scenario);
  const { own, learned } = systemOfScenario(scenario) ?? {};
  const ofConfig = own?.settings(seed, scenario.id);
  return presentPlan({
    version: PLAN_VERSION,
    system: scenario.system,
    scenario: scenario.id,
    variant,
    seed,
    startWallMs: own?.startWallMs ?? START_WALL_MS,
    ...learned,
    profile: scenario.profile ?? 'intended',
    cluster,
    ...((chosen.settings ?? scenario.settings ?? ofConfig) && {
      settings: { ...ofConfig, ...drawAll({ ...scenario.settings, ...chosen.settings }, seed, 'settings') },
    }),
    ...hardwareOf(scenario),
    clock: clockOf(scenario, cluster),
    workload: workloadOf(scenario),
    faults: fittingFaults(chosen.inject ?? scenario.inject, scenario).map((fault) => faultOf(fault, seed, scenario)),
    operator: operatorOf(scenario, chosen),
    alerts: alertsOf(chosen.signals ?? scenario.signals),
    mustReach: fittingMarks(chosen.must_reach ?? scenario.must_reach, scenario),
    guardsOff: chosen.guards_off ?? [],
    mutant: null,
    expectedFailure: expectedOf(scenario, variant),
    mttrUs: scenario.recovered.within,
    properties: chosen.properties ?? scenario.properties ?? [],
    faultPhaseUs: chosen.fault_phase ?? scenario.fault_phase ?? FAULT_PHASE_US,
    limits: LIMITS_DEFAULT,
    rarities: false,
    ...lossOf(scenario),
    ...hostsOf(scenario),
    ...batchingOf(scenario),
    ...compactionOf(scenario),
    ...deploymentOf({ ...scenario, deployment: chosen.deployment ?? scenario.deployment }),
    ...gatesOf(chosen.gates ?? scenario.gates),
    ...overrides,
  });
}

function lossOf({ loses_data }: Scenario): Pick<RunPlan, 'budget' | 'loss'> {
  if (loses_data === undefined) return {};
  if (loses_data === true) return { budget: 'declared-loss' };
  if (loses_data === 'unreplicated') return { budget: 'declared-loss', loss: { unreplicated: true } };
  const { backup, restore, last } = loses_data;
  const loss = { ...(backup && { backup }), ...(restore && { restore }), ...(last !== undefined && { lastUs: last }) };
  return { budget: 'declared-loss', loss };
}

function draw(range: Range, seed: number, label: string): number {
  return range.min === range.max ? range.min : stream(seed, label).int(range.min, range.max);
}

function drawAny(value: Range | Words, seed: number, label: string): number | string {
  return 'words' in value ? stream(seed, label).pick(value.words) : draw(value, seed, label);
}

function drawAll(values: NonNullable<ScenarioFault['params']>, seed: number, label: string): FaultPlan['params'] {
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => [
      name,
      typeof value === 'string' ? value : drawAny(value, seed, `${label}/${name}`),
    ]),
  );
}

/** The group of each host of a scenario, by its number. */
export function groupsOf(scenario: Scenario): string[] {
  const hosts = findSystem(scenario.system)?.hosts({ cluster: clusterOf(scenario) }) ?? [];
  return hosts.map(({ group, role }) => group ?? role);
}

/** A plan lists the hosts of a group, so that shrinking can take them out one by one. */
function targetOf({ target, label }: ScenarioFault, seed: number, scenario: Scenario): FaultPlan['target'] {
  if (target.kind !== 'group') return target;
  const hosts = groupsOf(scenario).flatMap((group, host) => (target.groups.includes(group) ? [host] : []));
  const isRandom = target.which === 'any' && hosts.length > 1;
  return { kind: 'hosts', hosts: isRandom ? [stream(seed, `${label}/target`).pick(hosts)] : hosts };
}

export function faultOf(fault: ScenarioFault, seed: number, scenario: Scenario): FaultPlan {
  const label = (field: string): string => `${fault.label}/${field}`;
  const { until } = fault;
  return presentFault({
    label: fault.label,
    kind: fault.fault,
    trigger: triggerOf(fault, seed),
    target: targetOf(fault, seed, scenario),
    durationUs: fault.for === undefined ? 0 : draw(fault.for, seed, label('for')),
    ...(until === undefined ? {} : { endsOn: stateOf(until, seed, label('until')) }),
    params: drawAll(fault.params ?? {}, seed, label('params')),
  });
}

function triggerOf(fault: ScenarioFault, seed: number): Trigger {
  const { on, at } = fault;
  if (on === undefined) return { kind: 'at', atUs: at === undefined ? 0 : draw(at, seed, `${fault.label}/at`) };
  return stateOf(on, seed, `${fault.label}/after`);
}

function stateOf(on: NonNullable<ScenarioFault['on']>, seed: number, label: string): Extract<Trigger, { kind: 'on' }> {
  return {
    kind: 'on',
    mark: on.mark,
    nth: on.nth ?? 1,
    ...(on.after_fault === undefined ? {} : { after: on.after_fault }),
    host: on.host ?? -1,
    delayUs: on.after === undefined ? 0 : draw(on.after, seed, label),
  };
}

/** The cluster as a plan has it. */
export function clusterOf(scenario: Scenario): ClusterPlan {
  const { cluster } = scenario;
  const base = CLUSTER_DEFAULT;
  return {
    naming: cluster.naming ?? base.naming,
    replicaCount: cluster.replicas + (cluster.spares ?? 0),
    ...(cluster.spares === undefined ? {} : { spares: cluster.spares }),
    clientCount: cluster.clients ?? base.clientCount,
    journalSlots: cluster.journal_slots ?? base.journalSlots,
    slotBytes: cluster.slot ?? base.slotBytes,
    checkpointOps: cluster.checkpoint_ops ?? base.checkpointOps,
    pipelineMax: cluster.pipeline ?? base.pipelineMax,
    sessionsMax: cluster.sessions ?? base.sessionsMax,
    heartbeatUs: cluster.heartbeat ?? base.heartbeatUs,
    electionTimeoutUs: cluster.election_timeout ?? base.electionTimeoutUs,
    prepareRetryUs: cluster.prepare_retry ?? base.prepareRetryUs,
    restart: cluster.restart ?? base.restart,
    restartDelayUs: cluster.restart_delay ?? base.restartDelayUs,
    ...standbysOf(scenario),
    ...systemOfScenario(scenario)?.own?.cluster(),
  };
}

function standbysOf({ cluster: { standbys } }: Scenario): Pick<ClusterPlan, 'standbys'> {
  if (standbys === undefined) return {};
  const base = STANDBY_DEFAULT;
  return {
    standbys: {
      count: standbys.count,
      spare: standbys.spare ?? base.spare,
      latencyUsMin: standbys.latency_min ?? base.latencyUsMin,
      latencyUsMean: standbys.latency_mean ?? base.latencyUsMean,
      dnsTtlUs: standbys.dns_ttl ?? base.dnsTtlUs,
    },
  };
}

function deploymentOf({
  deployment,
  cluster,
  recovered,
}: Omit<Scenario, 'deployment'> & { deployment: Scenario['deployment'] | undefined }): { deployment?: DeploymentPlan } {
  if (deployment === undefined) return {};
  const { platform, releases = new Array<string>(cluster.replicas).fill('v0.3.0') } = deployment;
  return {
    deployment: {
      platform,
      releases,
      volume: deployment.volume ?? 'claim',
      joining: deployment.joining ?? -1,
      ...(recovered.release === undefined ? {} : { goal: recovered.release }),
    },
  };
}

/** One entry per host: replicas, standbys, clients, the operator, the monitor. */
function clockOf({ clock = {} }: Scenario, { replicaCount, clientCount, standbys }: ClusterPlan): ClockPlan {
  const servers = replicaCount + (standbys?.count ?? 0) + (standbys?.spare ?? 0);
  const hosts = Array.from({ length: servers + clientCount + 2 }, (_, host) => String(host));
  return {
    wallOffsetUs: hosts.map((host) => (clock.ahead?.[host] ?? 0) - (clock.behind?.[host] ?? 0)),
    driftPpm: hosts.map((host) => clock.drift_ppm?.[host] ?? 0),
  };
}

function workloadOf({ load = {} }: Scenario): WorkloadPlan {
  const base = WORKLOAD_DEFAULT;
  return {
    kind: load.kind ?? base.kind,
    thinkUsMin: load.think_min ?? base.thinkUsMin,
    thinkUsMax: load.think_max ?? base.thinkUsMax,
    bodyBytesMin: load.body_min ?? base.bodyBytesMin,
    bodyBytesMax: load.body_max ?? base.bodyBytesMax,
    readPer65536: load.reads ?? base.readPer65536,
    streamCount: load.streams ?? base.streamCount,
    retryUs: load.retry ?? base.retryUs,
    operationsMax: load.operations ?? base.operationsMax,
  };
}

function operatorOf(scenario: Scenario, chosen: ScenarioVariant): OperatorPlan | null {
  const operator = chosen.operator ?? scenario.operator ?? {};
  const { diagnose = scenario.diagnose, resolve = scenario.resolve } = chosen;
  const prepare = chosen.prepare ?? scenario.prepare ?? [];
  if (prepare.length + diagnose.length + resolve.length === 0) return null;
  return {
    onAlerts: operator.after_alert ?? [],
    ...(operator.after_fault && { afterFault: operator.after_fault }),
    startUs: operator.start ?? 0,
    reactionUs: operator.reaction ?? 0,
    steps: [
      ...prepare.map((step) => stepOf(step, 'prepare')),
      ...diagnose.map((step) => stepOf(step, 'diagnose')),
      ...resolve.map((step) => stepOf(step, 'resolve')),
    ],
    ...(operator.requires && { requires: operator.requires }),
    ...(isUsers(scenario.system) && resolve.length > 0 && scenario.heals_alone === undefined && { mustRepair: true }),
  };
}

function stepOf(step: ScenarioStep, phase: OperatorStep['phase']): OperatorStep {
  return {
    id: step.id,
    on: step.on ?? OPERATOR_HOST,
    script: step.run,
    ...(step.places && { places: step.places }),
    phase,
    expectCode: step.expect?.code ?? 0,
    expectMatch: step.expect?.match ?? [],
    expectNoMatch: step.expect?.no_match ?? [],
    timeoutUs: step.timeout ?? STEP_TIMEOUT_US,
  };
}

function alertsOf(signals: Scenario['signals']): AlertPlan | null {
  if (signals === undefined) return null;
  return {
    rules: signals.rules,
    mustFire: signals.must_fire.map(({ id, within }) => ({ id, withinUs: within })),
    mayFire: signals.may_fire ?? [],
    ...(signals.blind_in && { blindIn: signals.blind_in }),
  };
}

function hostsOf({ hosts }: Scenario): { hosts?: HostsPlan } {
  if (hosts === undefined) return {};
  return {
    hosts: {
      cores: hosts.cores ?? HOSTS_DEFAULT.cores,
      memoryBytes: hosts.memory ?? HOSTS_DEFAULT.memoryBytes,
      eventUs: hosts.event_cpu ?? HOSTS_DEFAULT.eventUs,
      applyUs: hosts.apply_cpu ?? HOSTS_DEFAULT.applyUs,
      quantumUs: hosts.quantum ?? HOSTS_DEFAULT.quantumUs,
      ...(hosts.credit === undefined ? {} : { creditUs: hosts.credit }),
    },
  };
}

function compactionOf({ compaction }: Scenario): Pick<RunPlan, 'compaction'> {
  if (compaction === undefined) return {};
  const base = COMPACTION_DEFAULT;
  return {
    compaction: {
      atPercent: compaction.at_percent ?? base.atPercent,
      atLogBytes: compaction.at_log ?? base.atLogBytes,
      everyUs: compaction.every ?? base.everyUs,
      pollUs: compaction.poll ?? base.pollUs,
      offPeak: base.offPeak,
      upkeepPerMille: compaction.upkeep_per_mille ?? base.upkeepPerMille,
    },
  };
}

function batchingOf({ batching }: Scenario): Pick<RunPlan, 'batching'> {
  if (batching === undefined) return {};
  const base = BATCHING_DEFAULT;
  return {
    batching: {
      offeredPerS: batching.offered_per_s,
      outstandingMax: batching.outstanding ?? base.outstandingMax,
      bodyBytes: batching.event ?? base.bodyBytes,
      opsMax: batching.max ?? base.opsMax,
      lingerUs: batching.linger ?? base.lingerUs,
      cpuNsPerOp: batching.cpu_ns_per_op ?? base.cpuNsPerOp,
    },
  };
}

function gatesOf(gates: Scenario['gates']): { gates?: readonly GatePlan[] } {
  if (gates === undefined || gates.length === 0) return {};
  return {
    gates: gates.map((gate) => ({
      id: gate.id,
      act: gate.act,
      about: gate.about ?? '',
      withinUs: gate.within,
      afterStep: gate.after_step ?? '',
      repeats: gate.repeats ?? false,
      whileOpen: gate.while_open ?? false,
    })),
  };
}

/** What a variant declares of another profile than its scenario's: null is a pass, undefined nothing. */
export function expectedIn(
  { variants }: Scenario,
  variant: Variant,
  profile: string,
): ExpectedFailure | null | undefined {
  const outcome = variants[variant]?.in?.[profile];
  if (outcome === undefined) return undefined;
  if (outcome === 'passes') return null;
  const {
    fails: [property = '', ...or],
    because: reason,
    pinned,
  } = outcome;
  return { property, or, seeds: pinned === undefined ? 'every' : 'some', pinned: pinned ?? 0, reason };
}

function expectedOf({ variants }: Scenario, variant: Variant): ExpectedFailure | null {
  const fails = variant === 'literal' ? variants.literal?.fails : undefined;
  if (fails === undefined) return null;
  const { property, seeds, pinned = 0, reason = '' } = fails;
  return { property, seeds, pinned, reason };
}
