import { blankPlan } from '../../../engine/blank-plan.ts';
import type { Workload } from '../../../engine/workload.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { type Stream, stream } from '../../../sim/random.ts';
import { HOUR, MS, SECOND } from '../../../sim/time.ts';
import {
  badWrite,
  bareMajority,
  blackout,
  death,
  decay,
  type Episode,
  hiccup,
  latecomer,
  relay,
  restore,
  rivalChanges,
  sleeper,
  straggler,
  stranded,
  succession,
  weather,
  wrongTime,
} from './episodes.ts';
import { Script } from './script.ts';

/** By then the cluster has formed, and has something to lose. */
const FIRST_FAULT_US = 4 * SECOND;

function episodesFor(voters: number): readonly Episode[] {
  if (voters === 1) return [weather, wrongTime, badWrite, badWrite, badWrite];
  const weights = [
    [weather, 2],
    [relay, 6],
    [succession, 3],
    [bareMajority, 2],
    [blackout, 1],
    [straggler, 2],
    [latecomer, 1],
    [sleeper, 1],
    [hiccup, 1],
    [stranded, 1],
    [wrongTime, 1],
    // Two changes of one server each can leave majorities that do not meet only where the size is even.
    [rivalChanges, voters % 2 === 0 ? 16 : 1],
    [badWrite, 1],
    [decay, 1],
  ] as const;
  return weights.flatMap(([episode, weight]) => new Array<Episode>(weight).fill(episode));
}

/** Two stay alone: no packet of the old cluster may outlast a restore, and no change of voters may count on the dead. */
function drawEpisodes(draw: Stream, voters: number): readonly Episode[] {
  if (draw.chance(1, voters === 1 ? 4 : 20)) return [restore];
  if (voters > 2 && draw.chance(1, 25)) return [death];
  return draw.shuffle(episodesFor(voters)).slice(0, draw.pick([1, 1, 2]));
}

/** Swarm testing: each feature is off in many plans, so that none hides what another does. */
function drawSettings(draw: Stream): Script['settings'] {
  return {
    snapshotEvery: draw.pick([10, 25, 10_000, 10_000]),
    snapshotCopyUs: draw.pick([1, 1, 20]) * MS,
    batchEnabled: draw.int(0, 1),
    batchSize: draw.pick([2, 100]),
    segmentBytes: draw.pick([600, 2_000, 1_000_000]),
    compactionMargin: draw.pick([0, 10]),
    cacheSizeMax: draw.pick([2, 100, 100]),
    cacheTtlUs: draw.pick([0, 0, SECOND]),
    appendEntriesMax: draw.pick([1, 1, 3, 64]),
    trailingLogs: draw.pick([0, 4, 16]),
    raftSnapshotEntries: 12,
    raftSnapshotIntervalUs: draw.pick([2 * SECOND, HOUR]),
    chunkBytes: draw.pick([64, 256, 65_536]),
    keyCount: draw.pick([2, 4, 8, 24]),
    stalePercent: draw.pick([0, 30, 60]),
    deletePercent: draw.pick([0, 15]),
    casPercent: draw.pick([0, 30]),
    ttlPercent: draw.pick([0, 0, 30]),
    ttlUs: draw.pick([200, 2_000]) * MS,
    followsLeader: draw.pick([1, 1, 0]),
  };
}

/** One or two episodes on a cluster, or on a single node, under some twenty requests a second. */
export function drawPlan(seed: number, replicaCount?: number): RunPlan {
  const draw = stream(seed, 'cluster');
  const script = new Script(stream(seed, 'faults'), replicaCount ?? draw.pick([1, 3, 3, 3, 3, 4, 5]));
  return planOf(seed, script, draw, drawEpisodes(draw, script.voters));
}

/** The same cluster and load around the faults of any episodes. */
export function planOf(seed: number, script: Script, draw: Stream, episodes: readonly Episode[]): RunPlan {
  const faultPhaseUs = episodes.reduce((atUs, episode) => atUs + episode(script, atUs), FIRST_FAULT_US);
  const { voters, faults, spares } = script;
  const clientCount = draw.int(2, 4);
  const restartDelayUs = draw.pick([50, 500]) * MS;
  const plan = blankPlan('raftkv', seed, {
    naming: 'node',
    replicaCount: voters + spares,
    ...(spares > 0 && { spares }),
    clientCount,
    restartDelayUs,
  });
  const isRough = draw.chance(1, 4);
  return {
    ...plan,
    settings: { ...drawSettings(stream(seed, 'settings')), ...script.settings },
    network: {
      ...plan.network,
      latencyUsMean: draw.pick([500, 500, 4_000]),
      ...(isRough && { lossPer65536: 300, duplicatePer65536: 2_000, reorderPer65536: 3_000, reorderUsMax: 60 * MS }),
    },
    disk: { ...plan.disk, sectorBytes: 512, fsyncLatencyUsMean: draw.pick([500, 3_000]) },
    workload: {
      ...plan.workload,
      thinkUsMin: 0,
      thinkUsMax: clientCount * 70 * MS,
      bodyBytesMin: 8,
      bodyBytesMax: 40,
      readPer65536: draw.pick([32_768, 45_000]),
      ...(script.isHasty && { readPer65536: 10_000, retryUs: 100 * MS }),
    },
    faults,
    faultPhaseUs,
    limits: { ...plan.limits, eventsMax: 300_000 },
    rarities: true,
  };
}

/** As R29 has it for VSR: three servers, 32 clients that put 128 bytes without a pause, no faults. */
function healthyPlan(): RunPlan {
  const plan = blankPlan('raftkv', 1, { naming: 'node', clientCount: 32 });
  return {
    ...plan,
    scenario: 'healthy',
    settings: { batchEnabled: 0 },
    network: { ...plan.network, latencyUsMin: 100, latencyUsMean: 250, bytesPerMs: 0, queueMax: 0 },
    workload: { ...plan.workload, thinkUsMin: 0, thinkUsMax: 0, bodyBytesMin: 128, bodyBytesMax: 128, readPer65536: 0 },
    faultPhaseUs: 8 * SECOND,
  };
}

export const WORKLOADS: readonly Workload[] = [
  { name: 'raft-healthy', measures: 'load', plans: () => [healthyPlan()] },
];
