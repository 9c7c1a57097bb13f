import type { Moment } from '../../../faults/script.ts';
import type { ClockPlan, ClusterPlan, DeploymentPlan, RunPlan } from '../../../plan/plan.ts';
import { type Stream, stream } from '../../../sim/random.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { serverCount } from '../hosts.ts';
import {
  ailingPrimary,
  badAppends,
  deafMoment,
  deposed,
  leftBehind,
  rivalRepair,
  roundOfViews,
  youngView,
} from './ailments.ts';
import { type Episode, handingOn, lastWitness, midWrite, outages } from './episodes.ts';
import { NEW_RELEASE, OLD_RELEASE } from './maintenance.ts';
import { automation, changeMembers, rollingUpgrade } from './operator-episodes.ts';
import { rush } from './rush.ts';
import { Script } from './script.ts';
import { swarmPlan } from './swarm.ts';

/** Each with its weight, and the voters that it needs. */
const EPISODES: readonly (readonly [episode: Episode, weight: number, votersMin: number])[] = [
  [lastWitness, 4, 3],
  [handingOn, 4, 3],
  [outages, 1, 1],
  [midWrite, 2, 1],
  [deposed, 2, 3],
  [ailingPrimary, 2, 3],
  [badAppends, 1, 3],
  [roundOfViews, 1, 3],
  [changeMembers, 4, 1],
  [automation, 2, 3],
  [rollingUpgrade, 1, 1],
];

/** Short episodes for three voters that may come on top of the others: a later view change would hide what they leave. */
const CODAS: readonly Episode[] = [deafMoment, rivalRepair, youngView, youngView];

const VOTERS = [1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5, 5, 6, 7] as const;
/** Acknowledged at full speed before anything strikes: what a run needs to prove something (R17). */
const WARM_UP_OPS = 50;

/**
 * An ordeal: one to three episodes, in each of which victims, blows and moments of the protocol are drawn. The load is
 * slow and checkpoints are close, so that logs rest and differ by little: a busy log always shows something newer, and
 * hides what goes wrong at its ends. Network and disks are those of the swarm.
 */
export function ordealPlan(seed: number): RunPlan {
  const draw = stream(seed, 'ordeal/setting');
  const standbys = draw.chance(1, 6) ? draw.int(1, 3) : 0;
  const script = new Script(stream(seed, 'ordeal/faults'), draw.pick(VOTERS), standbys);
  return scriptedPlan(seed, script, draw, drawEpisodes);
}

/** The setting of an ordeal around the faults that `write` adds to an empty script. It returns the time that they take. */
export function scriptedPlan(
  seed: number,
  script: Script,
  draw: Stream,
  write: (script: Script, warm: Moment) => Us,
): RunPlan {
  const { standbys } = script;
  const warm: Moment = { kind: 'on', mark: 'ack', nth: WARM_UP_OPS + draw.int(0, 7), host: -1, delayUs: 0 };
  const episodesUs = write(script, warm);
  const clientCount = script.stragglers ? 5 : draw.pick([1, 1, 2, 3]);
  const base = swarmPlan(seed, { replicaCount: 3, clientCount, faultsMax: 0 });
  const calm = clusterOf(base.cluster, script, standbys, draw);
  const servers = serverCount(calm);
  const clients = Array.from({ length: clientCount }, (_none, index) => servers + index);
  const thinkUs = clientCount * draw.int(40, 300) * MS;
  if (script.stragglers) {
    // One stays busy; the others sleep through a view change, and then ask the primary that they knew.
    for (const host of clients) {
      const ownUs = (host === servers ? 100 : draw.int(1_500, 3_000)) * MS;
      script.setting('load.write', warm, { kind: 'hosts', hosts: [host] }, { thinkUs: ownUs });
    }
  } else script.setting('load.write', warm, { kind: 'hosts', hosts: clients }, { thinkUs });
  const crowd = stream(seed, 'ordeal/rush');
  const cluster = crowd.chance(5, 6) ? rush(script, warm, calm, crowd) : calm;
  const { bodyBytesMin } = script;
  const bodyBytesMax = cluster.sparseJournal === true ? 6_000 : Math.max(bodyBytesMin, draw.pick([64, 64, 1_024]));
  return {
    ...base,
    cluster,
    clock: clocksOf(servers + cluster.clientCount, draw),
    workload: {
      ...base.workload,
      thinkUsMin: 0,
      thinkUsMax: MS,
      bodyBytesMin,
      bodyBytesMax,
      retryUs: draw.int(100, 200) * MS,
    },
    faults: script.faults,
    faultPhaseUs: warmUpUs({ ...base, cluster: calm }) + episodesUs,
    ...(script.upgrades ? { deployment: deploymentOf(script.firstVoters, servers) } : {}),
  };
}

/** Returns the time that they take. */
function drawEpisodes(script: Script, warm: Moment): Us {
  const { draw } = script;
  let delayUs = draw.int(0, 300) * MS;
  for (let left = draw.int(1, 3); left > 0; left--) {
    const possible = EPISODES.flatMap(([episode, weight, votersMin]) =>
      new Array<Episode>(script.voters < votersMin ? 0 : weight).fill(episode),
    );
    draw.pick(possible)(script, { ...warm, delayUs }, left === 1);
    delayUs += draw.int(3_500, 5_500) * MS;
  }
  if (script.voters === 3 && draw.chance(1, 2)) {
    draw.pick(CODAS)(script, { ...warm, delayUs }, false);
    delayUs += 3 * SECOND;
  }
  // Last of all, and without a view change, which would bring the backup up to date.
  if (script.voters >= 3 && script.lingersUs === 0 && draw.chance(1, 3))
    leftBehind(script, { ...warm, delayUs }, false);
  return delayUs + script.lingersUs;
}

/** The first view and the first agreement on the time, then the operations at a cautious estimate of each. */
function warmUpUs({ network, disk, cluster }: RunPlan): Us {
  const retriesUs = ((network.lossPer65536 + network.corruptPer65536) * SECOND) / 65_536;
  const eachUs = 4 * network.latencyUsMean + 4 * disk.fsyncLatencyUsMean + network.reorderUsMax / 8 + retriesUs;
  // Clients that wait for the first agreement try the blank machines, too.
  return (3 + (cluster.spares ?? 0)) * SECOND + Math.floor((WARM_UP_OPS * eachUs) / cluster.clientCount);
}

function clusterOf(
  base: ClusterPlan,
  { firstVoters, spares, stragglers }: Script,
  count: number,
  draw: Stream,
): ClusterPlan {
  const standbys = { count, spare: 0, latencyUsMin: 2 * MS, latencyUsMean: draw.int(2, 10) * MS, dnsTtlUs: SECOND };
  return {
    ...base,
    replicaCount: firstVoters + spares,
    journalSlots: draw.pick([16, 32]),
    slotBytes: 4096,
    checkpointOps: draw.pick([3, 4, 4, 8]),
    pipelineMax: 4,
    electionTimeoutUs: (stragglers ? 10 : draw.int(5, 7)) * 100 * MS,
    restartDelayUs: draw.pick([20, 20, 100, 500]) * MS,
    ...(spares > 0 ? { spares } : {}),
    ...(count > 0 ? { standbys } : {}),
    ...(draw.chance(1, 10) ? { sparseJournal: true, slotBytes: 8192 } : {}),
  };
}

/** Ordinary clocks, or nearly as far apart as the cluster tolerates (R6). */
function clocksOf(length: number, draw: Stream): ClockPlan {
  const offsetUsMax = draw.pick([20 * MS, 200 * MS]);
  return {
    wallOffsetUs: Array.from({ length }, () => draw.int(-offsetUsMax, offsetUsMax)),
    driftPpm: Array.from({ length }, () => draw.int(-100, 100)),
  };
}

/** Standbys and new machines have the new release already: nobody waits for them before new forms are written. */
function deploymentOf(voters: number, servers: number): DeploymentPlan {
  const releases = Array.from({ length: servers }, (_none, host) => (host < voters ? OLD_RELEASE : NEW_RELEASE));
  return { platform: 'systemd', releases, volume: 'claim', joining: -1 };
}
