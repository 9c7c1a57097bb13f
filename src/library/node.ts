import { defined } from '../systems/defined.ts';
import type { DefinedSystem } from './definition.ts';
import type { SystemDefinition } from './programs/definition.ts';

export type { Operation, SequentialModel } from '../histories/sequential-model.ts';
export type { OutsideRequest } from '../servers/outside/protocol.ts';
export { type Checked, checkHistory, type KeyValueInput, keyValueModel } from './check.ts';
export type { Checks, ClientRequest } from './checks/definition.ts';
export {
  CLIENT_FAULTS,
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
export { always, operation, sometimes } from './probes.ts';
export type {
  Entry,
  MetricsEndpoint,
  OperatedService,
  OperationsDefinition,
  OutsideApi,
  Program,
  Release,
  SystemDefinition,
  SystemOutcome,
} from './programs/definition.ts';
export { type Explored, type ExploreOptions, type Replayed, RunFailure } from './results.ts';
export { postgres } from './servers/postgres.ts';
export type { PostgresOptions, SqlSource } from './servers/postgres-options.ts';
export { type RedisOptions, redis } from './servers/redis.ts';

/** A system of ordinary Node programs. The files are read and validated on the first run. */
export function defineSystem(definition: SystemDefinition): DefinedSystem {
  const name = definition?.name ?? 'app';
  return defined(name, async () => (await import('./programs/prepare.ts')).preparePrograms(name, definition));
}
