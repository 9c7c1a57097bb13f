import { type BaselineUse, defined, fileInStack } from '../engine/systems/defined.ts';
import type { MaelstromDefinition } from '../replicated/maelstrom/definition.ts';
import { type GivenDefinition, withCallersFolder, withDefinition } from '../system/definition/defined.ts';
import type { DefinedSystem } from '../system/definition/definition.ts';
import type { SystemDefinition, VaryingDefinition } from '../system/definition/programs.ts';

export { explore, replay, testCorpus } from '../commands/explore/explore.ts';
export type { CorpusTestOptions, TestedEntry } from '../commands/explore/test-corpus.ts';
export type { Operation, SequentialModel } from '../engine/histories/sequential-model.ts';
export type { Compacted, Delivery, ListStep, LogEntry, WatchEvent } from '../engine/histories/workloads/attempt.ts';
export type { WorkloadKind } from '../engine/histories/workloads/check.ts';
export type { Isolation } from '../engine/histories/workloads/transactions.ts';
export type { OutsideRequest } from '../programs/servers/outside/protocol.ts';
export type { Mail, MailLink } from '../programs/servers/smtp/mail.ts';
export type { SmtpOptions } from '../programs/servers/smtp/server.ts';
export type {
  Adapter,
  KeyValueAdapter,
  LockAdapter,
  LogAdapter,
  QueueAdapter,
  Request,
  SetAdapter,
  TransactionAdapter,
  WatchAdapter,
} from '../replicated/adapters/adapter.ts';
export type { MaelstromDefinition } from '../replicated/maelstrom/definition.ts';
export { type Checked, checkHistory, type KeyValueInput, keyValueModel } from '../system/check.ts';
export type { Checks, ClientRequest } from '../system/definition/checks.ts';
export type {
  Damage,
  NodeGroup,
  NodeState,
  StateInMemory,
  StateVariables,
  StatusAnswer,
  StatusRequest,
  Workload,
} from '../system/definition/cluster.ts';
export type { Composed, ComposeOptions } from '../system/definition/compose.ts';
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
} from '../system/definition/definition.ts';
export { dotenvOf, secretsIn } from '../system/definition/dotenv.ts';
export type { ImageOptions, Volume } from '../system/definition/image-programs.ts';
export type { KubernetesOptions } from '../system/definition/kubernetes/kubernetes.ts';
export { compose, kubernetes } from '../system/definition/lazy-readers.ts';
export type { Pod } from '../system/definition/pods.ts';
export type {
  CommandAdapter,
  Entry,
  FileAdapter,
  ImageAdapter,
  ImageProgram,
  LinuxProgram,
  MetricsEndpoint,
  OperatedService,
  OperationsDefinition,
  OutsideApi,
  OutsideOptions,
  OutsideServer,
  Program,
  Release,
  SystemDefinition,
  SystemOutcome,
  Tolerances,
  VaryingDefinition,
} from '../system/definition/programs.ts';
export type { Readiness, Startup } from '../system/definition/startup.ts';
export { unreachable } from '../system/definition/unreachable.ts';
export {
  type Explored,
  type ExploreOptions,
  type FoundFailure,
  type Replayed,
  RunFailure,
} from '../system/results.ts';
export { mongodb } from '../web/databases/mongodb.ts';
export type { MongoOptions, MongoSource } from '../web/databases/mongodb-options.ts';
export { mysql } from '../web/databases/mysql.ts';
export type { MysqlOptions } from '../web/databases/mysql-options.ts';
export { postgres } from '../web/databases/postgres.ts';
export type { PostgresOptions, SqlSource } from '../web/databases/postgres-options.ts';
export { type RedisOptions, redis } from '../web/databases/redis.ts';
export { smtp } from '../web/databases/smtp.ts';
export { always, exposeState, operation, sometimes } from './probes.ts';

/** A system of ordinary Node programs. The files are read and validated on the first run. */
export function defineSystem<Settings extends VaryingDefinition['settings']>(
  given: SystemDefinition | VaryingDefinition<Settings>,
): DefinedSystem {
  const name = given?.name ?? 'app';
  const definition = withCallersFolder(given as GivenDefinition);
  const prepare = async (use: BaselineUse) =>
    (await import('../commands/assembly/prepare.ts')).prepareDefinition(name, definition, use);
  return withDefinition(defined(name, prepare), definition);
}

/** A cluster of nodes that speak the protocol of Maelstrom on their standard input and output. */
export function defineMaelstrom(definition: MaelstromDefinition): DefinedSystem {
  const name = definition?.name ?? 'app';
  const config = fileInStack(/\.(?:config|test|spec)\.[cm]?[jt]sx?/);
  return defined(name, async (use) => {
    const { programsOfMaelstrom } = await import('../replicated/maelstrom/prepare.ts');
    return (await import('../commands/assembly/prepare.ts')).preparePrograms(
      name,
      programsOfMaelstrom(definition, config),
      use,
    );
  });
}
