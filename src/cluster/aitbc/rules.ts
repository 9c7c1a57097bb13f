import { Guards } from '../../engine/guards.ts';
import { bugsOf } from '../../engine/planted-bug.ts';
import type { RunPlan } from '../../plan/plan.ts';

/** What the checked-in product and its charts lack: all are off in the profile `as_built`. scenarios/aitbc/README.md explains each. */
const PRODUCT_GUARDS = [
  'idempotency-key',
  'claim-lock',
  'requeue',
  'result-retry',
  'result-checks-state',
  'health-asks-database',
  'peer-routes',
  'pod-tools',
  'leave-standby',
  'runbook-names',
  'chain-volume',
  'durable-mempool',
  'redis-persistence',
  'recreate-database',
] as const;

/** What the runbook's text lacks. They steer the operator of random plans; a scenario has steps instead. */
export const PROCEDURE_GUARDS = [
  'fence-first',
  'declare-loss',
  'spare-living-primary',
  'cache-keys-only',
  'verify-by-write',
] as const;

export const GUARDS = [...PRODUCT_GUARDS, ...PROCEDURE_GUARDS] as const;

/** A guard, or a decision that only a planted bug changes. */
export type Rule =
  | (typeof GUARDS)[number]
  | 'one-receipt'
  | 'fork-choice'
  | 'quorum'
  | 'one-hub'
  | 'block-synced'
  | 'funds-checked'
  | 'standby-awaited'
  | 'no-eviction'
  | 'exclusive-reservation'
  | 'rolling-update'
  | 'revision-kept'
  | 'pods-hardened'
  | 'audit-log-spared';

const bug = bugsOf<Rule>('aitbc');

// biome-ignore format: a table
export const MUTANTS = [
  bug('retry-without-key', 'idempotency-key', 'INV-JOB-ONCE', 'amb-post-not-idempotent', 'a repeated submission makes a second job'),
  bug('claim-without-lock', 'claim-lock', 'INV-JOB-ONCE', 'amb-claim-race', 'a job is claimed whatever has become of it since it was read'),
  bug('no-requeue', 'requeue', 'INV-JOB-KEPT', 'amb-inflight-claim', 'a claim that its miner never heard of stays'),
  bug('result-sent-once', 'result-retry', 'INV-JOB-ONCE', 'amb-result-not-retried', 'a miner drops a result that it could not deliver'),
  bug('late-result-overwrites', 'result-checks-state', 'INV-JOB-TERMINAL', 'amb-late-result-overwrites', 'a result completes a job that was canceled'),
  bug('receipt-per-delivery', 'one-receipt', 'INV-RECEIPT-ONCE', 'ours', 'a result that is delivered again gets another receipt'),
  bug('promotion-without-fencing', 'fence-first', 'INV-DB-ONE-PRIMARY', 'amb-promote-split-brain', 'the replica is promoted while the primary may come back'),
  bug('avoidable-loss-approved', 'spare-living-primary', 'INV-DB-ACKED', 'R16', 'a loss is approved while the host of the primary still has the rows'),
  bug('standby-not-awaited', 'standby-awaited', 'INV-DB-ACKED', 'amb-promote-lagging', 'a synchronous commit does not wait for the replica'),
  bug('fork-choice-by-arrival', 'fork-choice', 'INV-FINAL', 'amb-fork-never-heals', 'a proposer builds on the first tip that it hears of'),
  bug('quorum-of-two', 'quorum', 'INV-NO-FORK', 'amb-pbft-arithmetic', 'two validators are taken for a quorum'),
  bug('follower-takes-over', 'one-hub', 'INV-ONE-PROPOSER', 'amb-same-proposer-invisible', 'a follower that has lost the hub produces under its identity'),
  bug('block-not-synced', 'block-synced', 'INV-HEIGHT-MONO', 'R2', 'a node reports blocks as final that it has not synced'),
  bug('mempool-in-memory', 'durable-mempool', 'INV-TX-KEPT', 'amb-mempool-loss', 'a transaction is accepted without being stored'),
  bug('overdraft', 'funds-checked', 'INV-BALANCE', 'ours', 'a transfer is carried out without the funds'),
  bug('sessions-evicted', 'no-eviction', 'INV-REDIS-CLASS', 'amb-clear-expired-keys', 'a full Redis evicts any key, sessions too'),
  bug('reservation-overwritten', 'exclusive-reservation', 'INV-QUOTA', 'amb-redis-scale-3', 'a reservation is written without NX'),
  bug('verified-by-probe', 'verify-by-write', 'INV-VERIFY', 'amb-health-is-static', 'the database is verified by the static health route'),
  bug('restart-all-at-once', 'rolling-update', 'INV-AVAIL', 'amb-force-delete-all', 'a restart ends all coordinators before it starts any'),
  bug('undo-to-same-image', 'revision-kept', 'INV-RECOVERS', 'amb-restart-then-undo', 'a release writes two revisions, so that an undo keeps its image', 'coordinator-crashloop-bad-release'),
  bug('new-pod-unhardened', 'pods-hardened', 'INV-SECURITY', 'amb-iptables-flush', 'a recreated node lacks its packet filter', 'blockchain-node-overload'),
  bug('cleanup-takes-audit-log', 'audit-log-spared', 'INV-EVIDENCE', 'amb-delete-open-files', 'the retention job deletes audit logs', 'storage-retention-missing'),
] as const;

export function guardsOf(plan: RunPlan, mark: (mark: string) => void): Guards<Rule> {
  return new Guards(plan, { mutants: MUTANTS, missing: plan.profile === 'as_built' ? PRODUCT_GUARDS : [] }, mark);
}
