import type { Health } from '../../../engine/checkers/healthy-majorities.ts';
import { Available } from './availability/available.ts';
import type { Timing } from './availability/bounds.ts';
import { ExactlyOnce } from './clients/exactly-once.ts';
import { Linearizable, type SearchOptions, type StreamRules } from './clients/linearizable.ts';
import { SessionKept } from './clients/session-kept.ts';
import { DurableAck } from './durability/durable-ack.ts';
import { type Claimed, DurableCopies } from './durability/durable-copies.ts';
import { OwnLog } from './durability/own-log.ts';
import { RecoverySafe } from './durability/recovery-safe.ts';
import { SuperblockKept } from './durability/superblock-kept.ts';
import { Agreement } from './log/agreement.ts';
import { type Clocks, ClusterTime } from './log/cluster-time.ts';
import { CommitLeOp } from './log/commit-le-op.ts';
import { CommitMonotonic } from './log/commit-monotonic.ts';
import { CommittedOps } from './log/committed-ops.ts';
import { HashChain } from './log/hash-chain.ts';
import { NoCorruptServe } from './log/no-corrupt-serve.ts';
import { Prefix } from './log/prefix.ts';
import { Projection } from './log/projection.ts';
import { StateEqual } from './log/state-equal.ts';
import { TimestampMonotonic } from './log/timestamp-monotonic.ts';
import { MembershipKept } from './membership/membership.ts';
import { PromoteConsistent } from './membership/promote-consistent.ts';
import { StandbyNoVote } from './membership/standby-no-vote.ts';
import { VoterTable } from './membership/voters.ts';
import { NoNeedlessExit } from './processes/needless-exit.ts';
import { NoAssert } from './processes/no-assert.ts';
import { SingleInstance } from './processes/single-instance.ts';
import type { GroundTruth, Property, Report } from './property.ts';
import { Steps } from './steps/steps.ts';
import type { LossyLinks } from './views/losses.ts';
import { NoNeedlessViewChange } from './views/no-needless-view-change.ts';
import { NoSplitBrain } from './views/no-split-brain.ts';
import { OneLeader } from './views/one-leader.ts';
import { QuorumRefuse } from './views/quorum-refuse.ts';
import { ViewKept } from './views/view-kept.ts';
import { ViewMonotonic } from './views/view-monotonic.ts';

/** What the properties must be told of the run besides the ground truth. */
export interface CheckOptions {
  /** Sessions in the client table. */
  readonly sessionsMax: number;
  readonly sectorBytes: number;
  readonly streams: StreamRules;
  readonly search: SearchOptions;
  /** Whether the run has corrupted the memory of that replica's present life, so that its assertion is due (R15). */
  readonly assertionDue: (replica: number) => boolean;
  /** Inside a fault-free core for the last 10 election timeouts. Asked often: O(1). */
  readonly isStable: () => boolean;
  /** How long an op may be pending in such a core: 4 round trips and 2 prepare timeouts (R10). */
  readonly pendingUsMax: number;
  /** The digest of a reply's bytes as replicas announce it with an apply; null when it is not known. */
  readonly replyDigestOf: ((body: Uint8Array) => number) | null;
  /** What an fsync that lied claims to have made durable: it becomes damage only at the power loss. */
  readonly claimed: Claimed;
  /** Whether the replica's binary or configuration is one that cannot run on its data. */
  readonly isUnfit?: (replica: number) => boolean;
  /** After how long without a heartbeat a replica may give its primary up. Not given: only stable times are judged. */
  readonly silenceUs?: (replica: number) => number;
  /** No operator's shell changes files, so the ledger knows of all damage. */
  readonly knowsDisks?: boolean;
  /** No guard is off and no mutant is planted. The rules for replicas state only that protocol. */
  readonly isIntended?: boolean;
  /** Not given: links lose nothing. */
  readonly links?: LossyLinks;
  /** Cluster time and availability are judged where the world tells of these. */
  readonly clocks?: Clocks;
  readonly service?: { readonly health: Health; readonly timing: () => Timing };
}

/** The properties of a run, and those of them that the engine talks to by name. */
export interface Checks {
  readonly properties: readonly Property[];
  readonly committed: CommittedOps;
  readonly durableAck: DurableAck;
  readonly linearizable: Linearizable;
  readonly voters: VoterTable;
  readonly promotions: PromoteConsistent;
  readonly quorums?: QuorumRefuse;
  /** Wants to hear of each step of each replica; null where an operator's shell changes their files and settings. */
  readonly steps?: Steps | null;
}

/**
 * Every property of this layer, in judging order: agreement first, because it writes the ledger of committed ops that
 * others read.
 */
export function alwaysOn(truth: GroundTruth, report: Report, options: CheckOptions): Checks {
  const committed = new CommittedOps(truth.journalSlots, options.sessionsMax);
  const voters = new VoterTable(truth.voterCount ?? truth.replicaCount);
  const copies = new DurableCopies(truth, committed, options.sectorBytes, options.claimed);
  const durableAck = new DurableAck(truth, committed, copies, voters, report);
  const linearizable = new Linearizable(committed, options.streams, options.search, report);
  const promotions = new PromoteConsistent(committed, report);
  const quorums = new QuorumRefuse(truth, committed, voters, report);
  const { clocks, service, silenceUs } = options;
  const steps = options.knowsDisks === true ? new Steps(truth, options, report) : null;
  const properties: Property[] = [
    new Agreement(committed, report),
    new MembershipKept(copies, voters, report),
    new Prefix(truth, committed, report),
    new CommitLeOp(report),
    new ViewMonotonic(truth, report),
    new CommitMonotonic(truth, report),
    new OneLeader(voters, report),
    new NoSplitBrain(truth, voters, report),
    quorums,
    durableAck,
    new RecoverySafe(truth, report),
    new SuperblockKept(truth, options.sectorBytes, report),
    ...(options.knowsDisks === true ? [new OwnLog(truth, committed, copies, report)] : []),
    new HashChain(report),
    new StateEqual(committed, report),
    new ExactlyOnce(truth, committed, report),
    new TimestampMonotonic(committed, report),
    new NoCorruptServe(truth, committed, options.replyDigestOf, report),
    linearizable,
    new NoNeedlessViewChange(truth, voters, options, report),
    ...(silenceUs === undefined ? [] : [new ViewKept(truth, silenceUs, report)]),
    new Projection(truth, report, (replica, op) => committed.isLost(replica, op)),
    new SingleInstance(truth, report),
    new NoAssert(options.assertionDue, report),
    new NoNeedlessExit(truth, options.isUnfit ?? (() => false), report),
    new SessionKept(committed, report),
    ...(clocks === undefined ? [] : [new ClusterTime(truth.replicaCount, clocks, committed, report)]),
    ...(service === undefined ? [] : [new Available(truth, service.health, service.timing, report)]),
    ...(truth.voterCount === undefined || truth.voterCount === truth.replicaCount
      ? []
      : [new StandbyNoVote(truth, voters, report), promotions]),
    ...(steps === null ? [] : [steps]),
  ];
  return { steps, properties, committed, durableAck, linearizable, voters, promotions, quorums };
}
