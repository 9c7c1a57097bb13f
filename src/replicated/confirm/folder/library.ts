// What a config or a program gets in a real run when it imports firedrill. A real run needs only the definitions.
import { type GivenDefinition, withDefinition } from '../../../system/definition/defined.ts';
import type { DefinedSystem } from '../../../system/definition/definition.ts';

// biome-ignore lint/performance/noBarrelFile: it stands in for the library's entry points
export { CLIENT_FAULTS, DISK_ERRORS, STORAGE_FAULTS, USUAL_FAULTS } from '../../../system/definition/definition.ts';
export { dotenvOf, secretsIn } from '../../../system/definition/dotenv.ts';

export const defineSystem = (definition: GivenDefinition): DefinedSystem =>
  withDefinition({ name: definition.name ?? 'app' }, definition);

export const operation = <Output>(_: unknown, perform: () => Promise<Output>): Promise<Output> => perform();

/** For the probes, and for what only the other systems of a config use. */
const nothing = (): object => ({});

export {
  nothing as always,
  nothing as sometimes,
  nothing as exposeState,
  nothing as checkHistory,
  nothing as keyValueModel,
  nothing as compose,
  nothing as kubernetes,
  nothing as defineMaelstrom,
  nothing as defineProtocol,
  nothing as message,
  nothing as explore,
  nothing as replay,
  nothing as testCorpus,
  nothing as mongodb,
  nothing as mysql,
  nothing as postgres,
  nothing as redis,
  nothing as smtp,
  nothing as unreachable,
  nothing as RunFailure,
};
