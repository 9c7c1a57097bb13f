/** The checks of each member beside its data: its state, its dump, the end of its watch and of the leases, and a running process. */
import { allows, OF_DUMPS } from '../../engine/histories/workloads/allowances.ts';
import { type Attempt, isOk } from '../../engine/histories/workloads/attempt.ts';
import type { WorkloadKind } from '../../engine/histories/workloads/check.ts';
import { DumpComparison } from '../../engine/histories/workloads/dumps.ts';
import { difference } from '../../engine/histories/workloads/replicas.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import { READY } from '../../system/definition/cluster.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { KnownStates } from '../states/disagreement.ts';
import type { Steps } from '../workloads/script.ts';
import { type Ends, endsIn, type Watchers } from '../workloads/watchers.ts';
import { isBlind } from './blind-dumps.ts';
import { type Check, type CheckResult, type CheckResults, markFinal, type Open, unanswered, unread } from './check.ts';
import { type CheckContext, downtimeOf, type Members } from './context.ts';
import { allowHint, propertyHint } from './switches.ts';

/** A watch may break by chance, so only so many failures are a refusal. */
const REFUSALS_MIN = 3;

function forEach(nodes: readonly Machine[], outcomeOf: (node: Machine) => CheckResult): CheckResults {
  return new Map(nodes.map((node) => [node, outcomeOf(node)]));
}

/** All members must follow one leader at the same time, with all that was committed when each had first been read. */
export function stateCheck(cluster: Members, states: KnownStates): Check {
  const nodes = cluster.members.quorumGroup;
  let committed: number | undefined;
  const dueNodes = (): Machine[] => nodes.filter((node) => cluster.excuseOf(node) === undefined);
  const disagreement = (): string => {
    const due = dueNodes();
    if (due.every(({ name }) => states.current.has(name))) committed ??= states.committed;
    return states.disagreement(due, committed ?? -1);
  };
  return {
    item: 'state',
    nodes,
    isMet: () => disagreement() === '',
    attempt(open) {
      const pending = disagreement();
      if (pending === '') return forEach(open, () => 'proved');
      const behind = dueNodes().filter((node) => states.disagreement([node], committed ?? -1) !== '');
      const on = behind.length === 1 ? behind[0]!.name : undefined;
      const args: FindingFacts = { pending, on, ...propertyHint(READY.converge) };
      return forEach(open, () => ({ site: READY.converge, args }));
    },
  };
}

const areEqual = (dumps: readonly Attempt[]): boolean => dumps.every((each) => difference(dumps[0]!, each) === null);

interface Dumped {
  readonly workload: WorkloadKind;
  readonly history: readonly Attempt[];
  readonly lastError: string;
}

/** The dumps that are taken together must all be equal, and agree with the history. They then become final. */
export function judgeDumps(answered: readonly Attempt[], dueCount: number, dumped: Dumped): Open | undefined {
  const { workload, history, lastError } = dumped;
  if (answered.length < dueCount) return unread(lastError);
  if (!areEqual(answered)) return unread(lastError, answered);
  if (answered.length > 0 && new DumpComparison(workload, history, answered[0]!).anomaly)
    return unread(lastError, answered);
  markFinal(answered);
  return undefined;
}

function countComparisons({ engine, definition }: ClusterRun, dump: Attempt, history: readonly Attempt[]): void {
  const [checks, workload] = [checksIn(engine.world), definition.workload!];
  const { isComparable } = new DumpComparison(workload, history, dump);
  for (const name of OF_DUMPS) {
    if (!isComparable) checks.leftOut('member', name, 'the dumps show no values of the workload');
    else if (!allows(workload, name)) checks.compared('member', name);
  }
}

export function dumpCheck({ run, cluster, reader }: CheckContext): Check {
  const { clients } = reader;
  const nodes = cluster.members.serving.filter((node) => !cluster.members.isPassive(node));
  /** The nodes whose latest dump has come from elsewhere. */
  const bypassed = new Set<Machine>();
  function* dump(node: Machine): Steps<Attempt> {
    clients.first.node = node;
    const attempt = yield { op: 'dump' };
    if (reader.hasAnswered(node, attempt.callUs)) bypassed.delete(node);
    else bypassed.add(node);
    return attempt;
  }
  return {
    item: 'dump',
    nodes,
    attempt(open) {
      const due = nodes.filter((node) => cluster.excuseOf(node) === undefined);
      const dumps = due.flatMap((node) => reader.perform(dump(node)) ?? []).filter(isOk);
      const { checked: history, lastError } = clients;
      const unequal = judgeDumps(dumps, due.length, { workload: run.definition.workload!, history, lastError });
      // Without a quorum, a node may never learn that what it has is committed.
      if (unequal?.lacking !== undefined && cluster.mayBeUnavailable && areEqual(dumps))
        return forEach(open, () => 'damaged-quorum');
      if (unequal !== undefined) return forEach(open, () => unequal);
      if (dumps.length > 0) countComparisons(run, dumps[0]!, history);
      const outcome = dumps.length > 0 && isBlind(dumps[0]!, clients.checked) ? 'blind-dump' : 'proved';
      return forEach(open, (node) => (bypassed.has(node) ? 'not-asked' : outcome));
    },
  };
}

/** A watch on each member must deliver the last change. One that was opened before `trustedFromUs` is replaced once if it may be dead. */
export function watchCheck({ cluster, reader, pattern }: CheckContext, watchers: Watchers, trustedFromUs: Us): Check {
  const { clients } = reader;
  const { members } = cluster;
  const caughtUp = new Set<Machine>();
  const refusals = new Map<Machine, number>();
  let ends: Ends | undefined;
  function follow(node: Machine, isLast: boolean): CheckResult {
    ends ??= endsIn(clients.checked);
    const progress = reader.perform(watchers.catchUp(node, ends, trustedFromUs), clients.watching);
    const isVoter = !members.isPassive(node) && !members.isLearner(node);
    if (progress === 'caught-up') {
      if (isVoter) caughtUp.add(node);
      pattern.severalWatch ||= caughtUp.size > 1 && !pattern.onlyOneServes;
      return 'proved';
    }
    if (!isVoter && !pattern.servingNonVoters.has(node)) return members.isPassive(node) ? 'passive' : 'learner';
    const open = unanswered(node, `${node.name} serves no watch`, clients.lastError);
    if (typeof progress === 'object' && !(isLast && progress.isNew && refusals.has(node)))
      return { ...open, lacking: [progress.poll] };
    refusals.set(node, (refusals.get(node) ?? 0) + 1);
    if (caughtUp.size === 0 || (refusals.get(node)! < REFUSALS_MIN && !isLast)) return open;
    if (!isVoter) return members.isPassive(node) ? 'passive' : 'learner';
    return pattern.severalWatch ? open : 'leader-only';
  }
  return {
    item: 'watch',
    nodes: members.serving,
    attempt: (open, isLast) => forEach(open, (node) => follow(node, isLast)),
  };
}

/** Each member that serves reads must show that all leases have ended. */
export function leaseCheck({ cluster, reader, pattern }: CheckContext, leaseMs: number): Check {
  const { clients } = reader;
  const { members } = cluster;
  let haveEnded = false;
  function look(node: Machine): CheckResult {
    const reads = reader.perform(reader.on(node, clients.script.readLeases!()));
    const last = reads?.at(-1);
    if (reads?.every((read) => isOk(read) && read.output === null)) {
      haveEnded = true;
      return 'proved';
    }
    if (last !== undefined && isOk(last)) return unread(clients.lastError, [last]);
    if (!haveEnded) return unread(clients.lastError);
    if (members.isPassive(node)) return 'passive';
    if (members.isLearner(node)) return 'learner';
    return pattern.followersServe('get')
      ? unanswered(node, `${node.name} serves no client`, clients.lastError)
      : 'leader-only';
  }
  return { item: 'leases', nodes: members.serving, extraMs: leaseMs, attempt: (open) => forEach(open, look) };
}

/** This also covers the nodes that no client asks, and one that has ended after its last answer. */
export function processCheck({ run, cluster }: CheckContext): Check {
  const look = (node: Machine): CheckResult => {
    const downtime = downtimeOf(run, node);
    if (downtime === '') return 'proved';
    return cluster.mayBeUnavailable ? 'damaged-quorum' : unanswered(node, downtime);
  };
  const nodes = cluster.nodes.filter((node) => !cluster.members.isPassive(node));
  return { item: 'process', nodes, attempt: (open) => forEach(open, look) };
}

/** Some clusters evict a node that was away. In any other, a node that is outside without an action has lost its place. */
export function placeChecks({ run, cluster }: CheckContext): Check[] {
  const site = 'node has left';
  const look = (node: Machine): CheckResult => {
    checksIn(run.engine.world).compared('member', site, node.name);
    if (cluster.excuseOf(node) !== 'says-removed') return 'proved';
    return { site, args: { on: node.name, ...allowHint(site) } };
  };
  if (allows(run.definition.workload!, site) || cluster.states === undefined || cluster.mayBeUnavailable) return [];
  return [{ item: 'place', nodes: cluster.nodes, triesExcused: true, attempt: (open) => forEach(open, look) }];
}
