import { diskOf } from './hardware.ts';
import { isPattern } from './pattern.ts';
import type { DiskPlan, RunPlan, SchedulingPlan } from './plan.ts';

/** A plan that cannot be used: where, and what to do. Paths read like `faults[2].trigger.nth`. */
export interface PlanMistake {
  readonly path: string;
  readonly problem: string;
  readonly remedy: string;
}

/** Values that are each in range and cannot hold together, whatever the system is. */
export function contradictions(plan: RunPlan): PlanMistake[] {
  const { network, disk, workload, cluster } = plan;
  const sector = { path: 'disk.sectorBytes', problem: 'is not a multiple of 512', remedy: 'give 512 or 4096' };
  const unfair = plan.scheduling === undefined ? null : schedulingMistake(plan, plan.scheduling);
  const spares = {
    path: 'cluster.spares',
    problem: 'leaves no replica that votes',
    remedy: 'give fewer than replicaCount',
  };
  return [
    ...((cluster.spares ?? 0) < cluster.replicaCount ? [] : [spares]),
    ...below('network', network, 'latencyUsMean', 'latencyUsMin'),
    ...(disk.sectorBytes % 512 === 0 ? [] : [sector]),
    ...ofDisk('disk', disk),
    ...below('workload', workload, 'thinkUsMax', 'thinkUsMin'),
    ...below('workload', workload, 'bodyBytesMax', 'bodyBytesMin'),
    ...(cluster.standbys === undefined
      ? []
      : below('cluster.standbys', cluster.standbys, 'latencyUsMean', 'latencyUsMin')),
    ...(plan.perHost ?? []).flatMap((own, index) => [
      ...ofDisk(`perHost[${index}].disk`, diskOf(plan, own.host)),
      ...below(`perHost[${index}].network`, { ...network, ...own.network }, 'latencyUsMean', 'latencyUsMin'),
    ]),
    ...labelsTwice(plan),
    ...brokenPatterns(plan),
    ...(unfair === null ? [] : [unfair]),
  ];
}

function labelsTwice({ faults }: RunPlan): PlanMistake[] {
  return faults.flatMap(({ label }, index) => {
    if (faults.findIndex((other) => other.label === label) === index) return [];
    return {
      path: `faults[${index}].label`,
      problem: `${label} is used twice`,
      remedy: 'give each fault a label of its own',
    };
  });
}

function brokenPatterns({ operator }: RunPlan): PlanMistake[] {
  return (operator?.steps ?? []).flatMap(({ expectMatch, expectNoMatch, id }, index) =>
    [...expectMatch, ...expectNoMatch]
      .filter((pattern) => !isPattern(pattern))
      .map((bad) => ({
        path: `operator.steps[${index}]`,
        problem: `step ${id} has the pattern ${bad}, which is not a regular expression`,
        remedy: 'correct the pattern',
      })),
  );
}

/** A host served so late that others give it up would be a fault, and one that no budget knows. */
function schedulingMistake({ variant, cluster, workload }: RunPlan, unfair: SchedulingPlan): PlanMistake | null {
  const hosts = cluster.replicaCount + cluster.clientCount;
  const timeoutUs = Math.min(cluster.heartbeatUs, cluster.electionTimeoutUs, cluster.prepareRetryUs, workload.retryUs);
  const wrong = (path: string, problem: string, remedy: string): PlanMistake => ({ path, problem, remedy });
  if (variant !== 'swarm')
    return wrong('scheduling', `is not allowed in a ${variant} plan`, 'leave it out of scenarios');
  if (unfair.ranks.length > hosts) {
    return wrong('scheduling.ranks', `names ${unfair.ranks.length} hosts of ${hosts}`, 'give one rank for each host');
  }
  const far = unfair.changes.findIndex(({ host }) => host >= hosts);
  if (far !== -1) {
    return wrong(`scheduling.changes[${far}].host`, 'does not exist', `give a host from 0 to ${hosts - 1}`);
  }
  if (unfair.delayUsMax < timeoutUs) return null;
  return wrong('scheduling.delayUsMax', `reaches the smallest timeout, ${timeoutUs} us`, `give less than ${timeoutUs}`);
}

function ofDisk(path: string, disk: DiskPlan): PlanMistake[] {
  return (['write', 'read', 'fsync'] as const).flatMap((request) =>
    below(path, disk, `${request}LatencyUsMean`, `${request}LatencyUsMin`),
  );
}

function below<Name extends string>(
  path: string,
  group: NoInfer<Readonly<Record<Name, number>>>,
  upper: Name,
  lower: Name,
): PlanMistake[] {
  if (group[upper] >= group[lower]) return [];
  const unit = upper.includes('Us') ? 'us' : 'bytes';
  return [
    {
      path: `${path}.${upper}`,
      problem: `is ${group[upper]} ${unit}, below ${lower}, which is ${group[lower]} ${unit}`,
      remedy: `raise it, or lower ${lower}`,
    },
  ];
}
