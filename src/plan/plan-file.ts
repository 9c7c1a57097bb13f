import { contradictions, type PlanMistake } from './contradictions.ts';
import { plan } from './form/plan.ts';
import { isPattern } from './pattern.ts';
import type { RunPlan, SchedulingPlan } from './plan.ts';
import { issueWords, pathText } from './plan-issue.ts';

export type PlanReading =
  | { readonly kind: 'plan'; readonly plan: RunPlan }
  | { readonly kind: 'mistake'; readonly mistake: PlanMistake };

const OTHER_VERSION = 'this firedrill reads version 1; run the scenario again to get a plan of this version';

/** Reads the value that a plan file holds (parsed JSON) and says what is wrong with the first thing that is. */
export function readPlan(value: unknown): PlanReading {
  const parsed = plan.safeParse(value, { reportInput: true });
  if (!parsed.success) {
    const issue = parsed.error.issues[0]!;
    const { problem, remedy } = issueWords(issue);
    return mistake(pathText(issue.path) || 'plan', problem, issue.path[0] === 'version' ? OTHER_VERSION : remedy);
  }
  return crossFields(parsed.data);
}

function crossFields(found: RunPlan): PlanReading {
  const [contradiction] = contradictions(found);
  if (contradiction !== undefined) return { kind: 'mistake', mistake: contradiction };
  const labels = found.faults.map(({ label }) => label);
  const twice = labels.findIndex((label, index) => labels.indexOf(label) !== index);
  if (twice !== -1) {
    return mistake(`faults[${twice}].label`, `${labels[twice]} is used twice`, 'give each fault a label of its own');
  }
  for (const [index, { expectMatch, expectNoMatch, id }] of (found.operator?.steps ?? []).entries()) {
    const bad = [...expectMatch, ...expectNoMatch].find((pattern) => !isPattern(pattern));
    if (bad !== undefined) {
      const where = `operator.steps[${index}]`;
      return mistake(where, `step ${id} has the pattern ${bad}, which is no regular expression`, 'correct the pattern');
    }
  }
  const unfair = found.scheduling === undefined ? null : schedulingMistake(found, found.scheduling);
  return unfair === null ? { kind: 'plan', plan: found } : { kind: 'mistake', mistake: unfair };
}

/** A host served so late that others give it up would be a fault, and one that no budget knows. */
function schedulingMistake({ variant, cluster, workload }: RunPlan, unfair: SchedulingPlan): PlanMistake | null {
  const hosts = cluster.replicaCount + cluster.clientCount;
  const timeoutUs = Math.min(cluster.heartbeatUs, cluster.electionTimeoutUs, cluster.prepareRetryUs, workload.retryUs);
  const wrong = (path: string, problem: string, remedy: string): PlanMistake => ({ path, problem, remedy });
  if (variant !== 'swarm') return wrong('scheduling', `stands in a ${variant} plan`, 'leave it out of scenarios');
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

function mistake(path: string, problem: string, remedy: string): PlanReading {
  return { kind: 'mistake', mistake: { path, problem, remedy } };
}
