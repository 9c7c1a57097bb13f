import type { BuildOptions } from '../../engine/system.ts';
import type { PlanMistake } from '../../plan/contradictions.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { SECOND } from '../../sim/time.ts';
import { KEY_PATTERNS, type Load } from './cluster.ts';
import { CONFIG_DEFAULT, type Config, configProblem, HTTP_PORT, nodeName } from './config.ts';
import { DEFECTS } from './guards.ts';
import { SCENARIO_SETTINGS } from './operations/settings.ts';

const LOAD_DEFAULT = {
  keyCount: 100,
  keyPattern: 'uniform',
  stalePercent: 100,
  deletePercent: 0,
  casPercent: 0,
  ttlPercent: 0,
  ttlUs: 10 * SECOND,
  followsLeader: 1,
} satisfies Partial<Load>;

/** `mended`: defects that the profile is to go without, such as `AMB-22 AMB-55`. */
export const SETTINGS = { ...CONFIG_DEFAULT, ...LOAD_DEFAULT, ...SCENARIO_SETTINGS, mended: '' };

/** The properties keep a bit for each. */
const SERVERS_MAX = 16;
const POSITIVE = [
  'scale',
  'keyBytes',
  'lineBytes',
  'keyCount',
  'segmentBytes',
  'appendEntriesMax',
  'raftSnapshotIntervalUs',
  'chunkBytes',
] as const;
const NOT_NEGATIVE = ['trailingLogs', 'snapshotCopyUs', 'ttlUs'] as const;

/** The servers that make the cluster at first. */
export function foundersOf({ cluster }: RunPlan): number[] {
  return Array.from({ length: cluster.replicaCount - (cluster.spares ?? 0) }, (_, host) => host);
}

/** As the runbook sets a cluster up: node1 bootstraps, and the others join there. One server alone has no Raft. */
export function configOf(plan: RunPlan, settings: BuildOptions['settings'], host: number): Config {
  const raftEnabled = plan.cluster.replicaCount > 1 ? 1 : 0;
  const joinAddr = host === 0 ? '' : `http://${nodeName(0)}:${HTTP_PORT}`;
  const bootstrap = host === 0 ? raftEnabled : 0;
  return { ...CONFIG_DEFAULT, ...settings, raftEnabled, nodeId: nodeName(host), bootstrap, joinAddr };
}

export function loadOf({ workload }: RunPlan, settings: BuildOptions['settings']): Load {
  const { thinkUsMin, thinkUsMax, readPer65536 } = workload;
  return { ...LOAD_DEFAULT, ...settings, thinkUsMin, thinkUsMax, readPer65536 };
}

export function planLimits(plan: RunPlan): PlanMistake[] {
  const { replicaCount, standbys, heartbeatUs, electionTimeoutUs } = plan.cluster;
  const settings = { ...SETTINGS, ...plan.settings };
  const mistakes: PlanMistake[] = [];
  const need = (holds: boolean, path: string, problem: string, remedy: string): void => {
    if (!holds) mistakes.push({ path, problem, remedy });
  };
  need(replicaCount <= SERVERS_MAX, 'cluster', `${replicaCount} servers are too many`, `give at most ${SERVERS_MAX}`);
  need(standbys === undefined, 'cluster', 'RaftKV has no standbys', 'give spares, and let them join without a vote');
  need(
    heartbeatUs > 0 && heartbeatUs * 5 <= electionTimeoutUs,
    'cluster',
    'two heartbeats do not fit the lease of the leader',
    'give an election timeout of at least five heartbeats',
  );
  for (const name of POSITIVE) need(settings[name] > 0, 'settings', `${name} is not positive`, 'give 1 or more');
  for (const name of NOT_NEGATIVE) need(settings[name] >= 0, 'settings', `${name} is negative`, 'give 0 or more');
  const { keyPattern, mended } = settings;
  need(KEY_PATTERNS.includes(keyPattern), 'settings', `no keyPattern ${keyPattern}`, `use ${KEY_PATTERNS.join(', ')}`);
  for (const name of String(mended).match(/\S+/g) ?? []) {
    const isKnown = DEFECTS.some(([, ambiguity]) => ambiguity === name);
    need(
      isKnown,
      'settings',
      `${name} is not one of the defects that can be switched off`,
      'take one of the table in scenarios/raftkv/README.md',
    );
  }
  const problem = configProblem(configOf(plan, settings, 0));
  need(problem === '', 'settings', `no server would start: ${problem}`, 'correct the setting');
  return mistakes;
}
