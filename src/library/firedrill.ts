import { defined } from '../engine/systems/defined.ts';
import type { ProtocolDefinition } from '../replicated/protocols/definition.ts';
import type { Process } from '../sim/api.ts';
import type { DefinedSystem } from '../system/definition/definition.ts';

export { explore, replay, testCorpus } from '../commands/explore/explore.ts';
export type { CorpusTestOptions, TestedEntry } from '../commands/explore/test-corpus.ts';
export type { Operation, SequentialModel } from '../engine/histories/sequential-model.ts';
export type { ListStep, LogEntry, WorkloadInput } from '../engine/histories/workloads/attempt.ts';
export type { WorkloadKind } from '../engine/histories/workloads/check.ts';
export type { Isolation } from '../engine/histories/workloads/transactions.ts';
export type { Call } from '../replicated/adapters/adapter.ts';
export {
  type Context,
  message,
  type ProtocolAdapter,
  type ProtocolDefinition,
  type Start,
} from '../replicated/protocols/definition.ts';
export type { DiskOp, Host, LogLevel, Message, Process } from '../sim/api.ts';
export type { Us } from '../sim/time.ts';
export { type Checked, checkHistory, type KeyValueInput, keyValueModel } from '../system/check.ts';
export type { Damage, NodeGroup, NodeState, Workload } from '../system/definition/cluster.ts';
export {
  type DefinedSystem,
  type Definition,
  DISK_ERRORS,
  type Fail,
  type Fault,
  type History,
  type Outcome,
  type Property,
  STORAGE_FAULTS,
  type Strike,
  USUAL_FAULTS,
  type World,
} from '../system/definition/definition.ts';
export {
  type Explored,
  type ExploreOptions,
  type FoundFailure,
  type Replayed,
  RunFailure,
} from '../system/results.ts';

/** A system of state machines that run without Node around them. Their packets may be lost, duplicated or late. */
export function defineProtocol<Service extends Partial<Process>>(
  definition: ProtocolDefinition<Service>,
): DefinedSystem {
  const name = definition?.name ?? 'app';
  return defined(name, async () =>
    (await import('../replicated/protocols/prepare.ts')).prepareProtocol(name, definition),
  );
}
