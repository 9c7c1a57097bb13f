import type { ClusterPlan, LinkPlan, WorkloadPlan } from '../plan/plan.ts';
import { PLAN_VERSION, type RunPlan, START_WALL_MS } from '../plan/plan.ts';
import { DISK_DEFAULT } from '../sim/disk/options.ts';
import { HOUR, MINUTE, MS, SECOND } from '../sim/time.ts';

/** What a plan gets where nothing else is said. A system reads what it has a use for. */
export const CLUSTER_DEFAULT: ClusterPlan = {
  naming: 'replica',
  replicaCount: 3,
  clientCount: 4,
  journalSlots: 256,
  slotBytes: 4096,
  checkpointOps: 64,
  pipelineMax: 8,
  sessionsMax: 64,
  heartbeatUs: 100 * MS,
  electionTimeoutUs: SECOND,
  prepareRetryUs: 100 * MS,
  restart: 'no',
  restartDelayUs: SECOND,
};

/** Machines of one region: half a millisecond, 1 Gbit/s, no loss. Our own round figures. */
export const LINK_DEFAULT: LinkPlan = {
  latencyUsMin: 200,
  latencyUsMean: 500,
  lossPer65536: 0,
  duplicatePer65536: 0,
  reorderPer65536: 0,
  reorderUsMax: 0,
  corruptPer65536: 0,
  bytesPerMs: 125_000,
  queueMax: 1024,
};

export const WORKLOAD_DEFAULT: WorkloadPlan = {
  kind: 'closed',
  thinkUsMin: 20 * MS,
  thinkUsMax: 200 * MS,
  bodyBytesMin: 64,
  bodyBytesMax: 512,
  readPer65536: 13_107,
  streamCount: 4,
  retryUs: 500 * MS,
  operationsMax: 0,
};

export const FAULT_PHASE_US = MINUTE;
export const LIMITS_DEFAULT = { eventsMax: 5_000_000, virtualUsMax: 12 * HOUR } as const;

/** A random plan in which nothing breaks: what `System.draw` adds its faults to. */
export function blankPlan(system: string, seed: number, cluster: Partial<ClusterPlan> = {}): RunPlan {
  return {
    version: PLAN_VERSION,
    system,
    scenario: `${system}-swarm`,
    variant: 'swarm',
    seed,
    startWallMs: START_WALL_MS,
    profile: 'intended',
    cluster: { ...CLUSTER_DEFAULT, restart: 'on-failure', ...cluster },
    network: LINK_DEFAULT,
    disk: DISK_DEFAULT,
    clock: { wallOffsetUs: [], driftPpm: [] },
    workload: WORKLOAD_DEFAULT,
    faults: [],
    operator: null,
    alerts: null,
    mustReach: [],
    guardsOff: [],
    mutant: null,
    expectedFailure: null,
    mttrUs: 0,
    properties: [],
    faultPhaseUs: FAULT_PHASE_US,
    limits: LIMITS_DEFAULT,
    rarities: false,
  };
}

/** Keys of scenario files that every plan of version 1 has a place for, and only a system on VSR reads. */
export const VSR_KEYS: readonly string[] = [
  ...['journal_slots', 'slot', 'checkpoint_ops', 'pipeline', 'sessions', 'prepare_retry', 'standbys', 'naming'].map(
    (key) => `cluster.${key}`,
  ),
  'load.kind',
  'load.streams',
  'batching',
  'compaction',
  'hosts',
];

/** The same for systems that elect a leader. */
export const ELECTION_KEYS: readonly string[] = ['cluster.heartbeat', 'cluster.election_timeout'];
