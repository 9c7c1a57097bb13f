import { defined, fileInStack } from '../engine/systems/defined.ts';
import type { DefinedSystem } from '../services/definition.ts';
import { withCallersFolder, withDefinition } from '../services/journeys/defined.ts';
import type { SystemDefinition } from '../services/programs/definition.ts';
import type { MaelstromDefinition } from '../services/replicated/maelstrom/definition.ts';

export type { Operation, SequentialModel } from '../engine/histories/sequential-model.ts';
export type { ListStep, LogEntry } from '../engine/histories/workloads/attempt.ts';
export type { WorkloadKind } from '../engine/histories/workloads/check.ts';
export type { Isolation } from '../engine/histories/workloads/transactions.ts';
export type { OutsideRequest } from '../servers/outside/protocol.ts';
export type { Mail, MailLink } from '../servers/smtp/mail.ts';
export type { SmtpOptions } from '../servers/smtp/server.ts';
export { type Checked, checkHistory, type KeyValueInput, keyValueModel } from '../services/check.ts';
export type { Checks, ClientRequest } from '../services/checks/definition.ts';
export {
  CLIENT_FAULTS,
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
export { dotenvOf, secretsIn } from '../services/dotenv.ts';
export { explore, replay } from '../services/explore.ts';
export type {
  Entry,
  LinuxProgram,
  MetricsEndpoint,
  OperatedService,
  OperationsDefinition,
  OutsideApi,
  Program,
  Release,
  SystemDefinition,
  SystemOutcome,
  Tolerances,
} from '../services/programs/definition.ts';
export type {
  Adapter,
  Damage,
  KeyValueAdapter,
  LockAdapter,
  LogAdapter,
  NodeState,
  Request,
  SetAdapter,
  StatusAnswer,
  StatusRequest,
  TransactionAdapter,
  Workload,
} from '../services/replicated/definition.ts';
export type { MaelstromDefinition } from '../services/replicated/maelstrom/definition.ts';
export {
  type Explored,
  type ExploreOptions,
  type FoundFailure,
  type Replayed,
  RunFailure,
} from '../services/results.ts';
export { mongodb } from '../services/servers/mongodb.ts';
export type { MongoOptions, MongoSource } from '../services/servers/mongodb-options.ts';
export { mysql } from '../services/servers/mysql.ts';
export type { MysqlOptions } from '../services/servers/mysql-options.ts';
export { postgres } from '../services/servers/postgres.ts';
export type { PostgresOptions, SqlSource } from '../services/servers/postgres-options.ts';
export { type RedisOptions, redis } from '../services/servers/redis.ts';
export { smtp } from '../services/servers/smtp.ts';
export { unreachable } from '../services/servers/unreachable.ts';
export { always, exposeState, operation, sometimes } from './probes.ts';

/** A system of ordinary Node programs. The files are read and validated on the first run. */
export function defineSystem(definition: SystemDefinition): DefinedSystem {
  const name = definition?.name ?? 'app';
  definition = withCallersFolder(definition);
  const prepare = async () => (await import('../services/programs/prepare.ts')).preparePrograms(name, definition);
  return withDefinition(defined(name, prepare), definition);
}

/** A cluster of nodes that speak the protocol of Maelstrom on their standard input and output. */
export function defineMaelstrom(definition: MaelstromDefinition): DefinedSystem {
  const name = definition?.name ?? 'app';
  const config = fileInStack(/\.(?:config|test|spec)\.[cm]?[jt]sx?/);
  return defined(name, async () =>
    (await import('../services/replicated/maelstrom/prepare.ts')).prepareMaelstrom(name, definition, config),
  );
}
