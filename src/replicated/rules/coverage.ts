/** Says for each rule why a run may have no count for it, and for which rules that makes the result inconclusive. */
import { checksIn } from '../../plan/facts/check-log.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { READY } from '../../system/definition/cluster.ts';
import { STATE_RULES } from '../../system/definition/state-rules.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { NodeStates } from '../states/states.ts';
import { needsOf, whyOff } from './listing.ts';

const UNTELLING =
  'the states never show the acknowledged writes in the fields that it compares; report those as docs/reference/state-rules.md says, or set the rule to false under properties';
/** Each member that has taken part in acknowledged writes has met these. */
const OF_EACH_MEMBER: readonly string[] = [READY.bounded, READY.commit_number, READY.term, READY.committedAgree];
/** Some leader has met these when it committed a write, and the second list if it had peers. */
const OF_A_COMMIT: readonly string[] = [READY.oneLeader, READY.majority, READY.syncedMajority];
const AMONG_PEERS: readonly string[] = [READY.matchHeld, READY.matchSynced, READY.oneVote];

/** `members` are those that have had to keep up with acknowledged writes. There are none in a run that has failed. */
export function accountForRules(
  { engine, definition }: ClusterRun,
  states: NodeStates | undefined,
  members: readonly Machine[],
): void {
  const checks = checksIn(engine.world);
  const reported = states?.reported ?? [];
  // A run that ends before any node was read does not show what they report.
  if (states !== undefined && reported.length === 0) return;
  for (const rule of STATE_RULES) {
    const { name } = rule;
    if (definition.properties?.[name] === false || (rule.isOfRaft && definition.consensus === 'other')) continue;
    const needs = needsOf(rule, definition, reported);
    checks.leftOut('rule', name, whyOff(definition, needs) || 'no run had an occasion');
    if (needs.length > 0 || members.length === 0) continue;
    if (OF_A_COMMIT.includes(name) || (AMONG_PEERS.includes(name) && members.length > 1))
      checks.due('rule', name, UNTELLING);
    for (const { name: member } of OF_EACH_MEMBER.includes(name) ? members : []) {
      const role = states!.current.get(member)?.role;
      if (rule.fields.every((field) => states!.hasHad(field, role))) checks.due('rule', name, UNTELLING, member);
    }
  }
}
