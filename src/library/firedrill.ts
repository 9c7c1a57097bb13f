import type { Process } from '../sim/api.ts';
import { defined } from '../systems/defined.ts';
import type { DefinedSystem } from './definition.ts';
import type { ProtocolDefinition } from './protocols/definition.ts';

export type { Operation, SequentialModel } from '../histories/sequential-model.ts';
export type { DiskOp, Host, LogLevel, Message, Process } from '../sim/api.ts';
export type { Us } from '../sim/time.ts';
export { type Checked, checkHistory, type KeyValueInput, keyValueModel } from './check.ts';
export {
  type DefinedSystem,
  type Definition,
  DISK_ERRORS,
  type Fail,
  type Fault,
  type History,
  type Outcome,
  type Strike,
  USUAL_FAULTS,
  type World,
} from './definition.ts';
export { explore, replay } from './explore.ts';
export { type Context, message, type Property, type ProtocolDefinition, type Start } from './protocols/definition.ts';
export { type Explored, type ExploreOptions, type Replayed, RunFailure } from './results.ts';

/** A system of state machines that run without Node around them. Their packets may be lost, duplicated or late. */
export function defineProtocol<Service extends Partial<Process>>(
  definition: ProtocolDefinition<Service>,
): DefinedSystem {
  const name = definition?.name ?? 'app';
  return defined(name, async () => (await import('./protocols/prepare.ts')).prepareProtocol(name, definition));
}
