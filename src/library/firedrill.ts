import { defined } from '../engine/systems/defined.ts';
import type { DefinedSystem } from '../services/definition.ts';
import type { ProtocolDefinition } from '../services/protocols/definition.ts';
import type { Process } from '../sim/api.ts';

export type { Operation, SequentialModel } from '../engine/histories/sequential-model.ts';
export type { ListStep, LogEntry, WorkloadInput } from '../engine/histories/workloads/attempt.ts';
export type { WorkloadKind } from '../engine/histories/workloads/check.ts';
export type { Isolation } from '../engine/histories/workloads/transactions.ts';
export { type Checked, checkHistory, type KeyValueInput, keyValueModel } from '../services/check.ts';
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
} from '../services/definition.ts';
export { explore, replay } from '../services/explore.ts';
export {
  type Context,
  message,
  type ProtocolAdapter,
  type ProtocolDefinition,
  type Start,
} from '../services/protocols/definition.ts';
export type { Call, Damage, NodeState, Workload } from '../services/replicated/definition.ts';
export {
  type Explored,
  type ExploreOptions,
  type FoundFailure,
  type Replayed,
  RunFailure,
} from '../services/results.ts';
export type { DiskOp, Host, LogLevel, Message, Process } from '../sim/api.ts';
export type { Us } from '../sim/time.ts';

/** A system of state machines that run without Node around them. Their packets may be lost, duplicated or late. */
export function defineProtocol<Service extends Partial<Process>>(
  definition: ProtocolDefinition<Service>,
): DefinedSystem {
  const name = definition?.name ?? 'app';
  return defined(name, async () =>
    (await import('../services/protocols/prepare.ts')).prepareProtocol(name, definition),
  );
}
