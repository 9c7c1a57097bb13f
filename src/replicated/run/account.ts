/** What the checks of a cluster hand in when its run is over. Those that count while it goes on only add their reasons here. */

import { allows } from '../../engine/histories/workloads/allowances.ts';
import { type Attempt, nameOf, partitionOf } from '../../engine/histories/workloads/attempt.ts';
import { hasWatches, operationsOf } from '../../engine/histories/workloads/check.ts';
import { comparedIn, UNCOMPARED } from '../../engine/histories/workloads/compared.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { LEASE_NOT_WATCHED, leaseEventsIn } from '../../engine/histories/workloads/watched-leases.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import { firstItem } from '../../sim/invariant.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { CheckedCluster } from '../checks/context.ts';
import { whyUnchecked } from '../checks/promises.ts';
import { promiseOf } from '../checks/switches.ts';
import { FAILURES, isOfStates, isOn, MEMBER_CHECKS } from '../checks/table.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import { accountForRules } from '../rules/coverage.ts';

/** Fewer requests of a rare operation may all have met a fault. */
const REQUESTS_MIN = 10;

/** Only a run that has come to its end can say that the occasion of a check has come. */
export function accountForCluster(run: ClusterRun, cluster: CheckedCluster, hasEnded: boolean): void {
  const { definition, engine } = run;
  const { clients, states, members } = cluster;
  const checks = checksIn(engine.world);
  if (clients !== undefined) accountForAnswers(run, clients, hasEnded);
  if (clients !== undefined) accountForLargeValues(run, clients);
  const hasWrites = hasEnded && !cluster.mayBeUnavailable && Boolean(clients?.writes.length) && !definition.groups;
  const isDue = (node: (typeof members.quorumGroup)[number]): boolean =>
    hasWrites && cluster.excuseOf(node) === undefined && !members.isPassive(node);
  if (states !== undefined || (clients !== undefined && cluster.nodes.length > 1))
    accountForRules(run, states, members.quorumGroup.filter(isDue));
  for (const promise of FAILURES.flatMap((failure) => promiseOf(failure) ?? [])) {
    const why = whyUnchecked(run, promise);
    if (why !== undefined) checks.leftOut('promise', promise, why);
  }
  for (const check of states === undefined ? [] : MEMBER_CHECKS.filter(isOfStates))
    if (check.whyIdle !== undefined && isOn(check, definition)) checks.leftOut('rule', check.name, check.whyIdle);
  for (const [name, property] of Object.entries(definition.properties ?? {})) {
    if (property === false) checks.leftOut('rule', name, 'the config has false under "properties"');
    else if (hasEnded && property.when === 'always') checks.due('property', name, 'no state was read');
    else checks.leftOut('property', name, 'no run had an occasion');
  }
}

function accountForAnswers({ engine }: ClusterRun, clients: WorkloadClients, hasEnded: boolean): void {
  const checks = checksIn(engine.world);
  const { workload, checked: history } = clients;
  const keyOf = (attempt: Attempt): string => `${nameOf(attempt.input)} ${partitionOf(attempt)}`;
  const compared = comparedIn(history);
  for (const [promise, operation] of kindOf(workload).promises ?? [])
    checks.compared('promise', promise, { operation }, compared.filter(({ input }) => input.op === operation).length);
  if (hasWatches(workload) && operationsOf(workload).includes('lease') && !allows(workload, LEASE_NOT_WATCHED)) {
    checks.leftOut('member', LEASE_NOT_WATCHED, 'no watch delivered a key with a lease, such as lease1');
    checks.compared('member', LEASE_NOT_WATCHED, '', leaseEventsIn(history).length);
  }
  for (const [name, countIn] of Object.entries(kindOf(workload).occasions ?? {})) {
    if (workload.allow?.some((each) => each === name)) continue;
    checks.leftOut('member', name, 'no run had an occasion');
    checks.compared('member', name, '', countIn(history));
  }
  for (const alike of Map.groupBy(compared, (each) => `${keyOf(each)} ${each.node}`).values()) {
    const first = firstItem(alike);
    checks.compared(
      'answers',
      nameOf(first.input),
      { member: first.node, partition: partitionOf(first) },
      alike.length,
    );
  }
  for (const op of operationsOf(workload))
    if (!UNCOMPARED.includes(op)) checks.leftOut('answers', op, 'no run had one that could be wrong');
  for (const alike of hasEnded ? Map.groupBy(history, keyOf).values() : []) {
    const op = nameOf(firstItem(alike).input);
    // The data of a lock may be empty whenever it is dumped.
    const isDue = op === 'dump' ? kindOf(workload).hasData : alike.length >= REQUESTS_MIN && !UNCOMPARED.includes(op);
    const why = 'each request failed, was refused or returned nothing; correct the adapter, or turn the operation off';
    if (isDue) checks.due('answers', op, why, { partition: partitionOf(firstItem(alike)) });
  }
}

function accountForLargeValues({ engine }: ClusterRun, { workload, values }: WorkloadClients): void {
  const checks = checksIn(engine.world);
  const why = workload.valueBytesMax === 0 ? 'the workload has no valueBytesMax' : 'no run had one acknowledged';
  if (values.largestTaken >= Math.max(1, workload.valueBytesMax)) checks.compared('other', 'large values');
  else if (kindOf(workload).hasData && !kindOf(workload).hasModel) checks.leftOut('other', 'large values', why);
}
