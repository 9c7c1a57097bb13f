import type { System } from '../../engine/system.ts';
import { partOf } from '../../faults/kind.ts';
import { UserError } from '../../plan/user-error.ts';
import type { StoreName } from '../../programs/servers/stores.ts';
import { requireSpace } from '../../programs/toolchain/space.ts';
import type { Definition } from '../definition/definition.ts';
import { startMsOf } from '../definition/form.ts';
import { isServerPart, type LoadingOptions } from '../definition/servers.ts';
import { faultKindOf } from '../faults/of-servers.ts';
import type { Suffering } from '../planner/server-choices.ts';
import type { PlacedServer } from '../run/servers.ts';

/** The first words of servers' faults. The type keeps them equal to the table of stores, which need not be loaded. */
const PREFIXES: Record<StoreName | 'outside', true> = {
  postgres: true,
  redis: true,
  mongodb: true,
  mysql: true,
  sqlite: true,
  outside: true,
};

const isServerFault = (kind: unknown): boolean => Object.hasOwn(PREFIXES, partOf(String(kind)));

/** The definition with only the faults that any host can suffer. Its form has not been checked yet. */
export function withGeneralFaults<Given extends Definition<unknown>>(definition: Given): Given {
  const { faults, strikes } = Object(definition);
  if (!Array.isArray(faults) && !Array.isArray(strikes)) return definition;
  return {
    ...definition,
    ...(Array.isArray(faults) && { faults: faults.filter((kind) => !isServerFault(kind)) }),
    ...(Array.isArray(strikes) && { strikes: strikes.filter((strike) => !isServerFault(strike?.fault)) }),
  };
}

/** Starts the real servers of a definition. */
export async function prepareServers(definition: Definition<unknown>): Promise<PlacedServer[]> {
  const { substitutes, strictModules } = definition as LoadingOptions;
  const loading = { ...(substitutes && { substitutes }), ...(strictModules && { strictModules }) };
  for (const [name, part] of Object.entries({ ...definition.clients, ...definition.auditors }))
    if (isServerPart(part)) throw new UserError(`the client ${name} is ${part.server}()`, 'list it under `services`');
  const placed: PlacedServer[] = [];
  for (const [host, [name, part]] of Object.entries(definition.services).entries())
    if (isServerPart(part))
      try {
        placed.push({
          host,
          name,
          definedBy: part.server,
          server: await part.prepare(name, definition.services, startMsOf(definition), loading),
          Kernel: (await import('../../programs/servers/host.ts')).ServerKernel,
        });
      } catch (error) {
        requireSpace(error);
        throw error;
      }
  return placed;
}

/** The system with its servers' faults and versions. */
export function withServers(
  system: System,
  definition: Definition<unknown>,
  servers: readonly PlacedServer[],
  outside: readonly Suffering[] = [],
): System {
  const hosts: readonly Suffering[] = [...servers, ...outside];
  checkFaults(definition, hosts);
  if (hosts.length === 0) return system;
  for (const { server } of servers) server.afterFirstRun?.();
  const kinds = new Map(hosts.flatMap(({ server }) => server.faults.map((fault) => [fault.kind, fault] as const)));
  const versions = servers.map(({ server }) => `${server.product}-${server.version}-${server.digest.slice(0, 8)}`);
  const caveats = new Set(servers.flatMap(({ server: { caveat } }) => (caveat === undefined ? [] : [`(${caveat})`])));
  return {
    ...system,
    digest: [system.digest, ...versions].join('.'),
    subject: (profiles) => [system.subject(profiles), ...caveats].join(' '),
    faults: [...(system.faults ?? []), ...[...kinds.values()].map(faultKindOf)],
  };
}

function checkFaults({ faults = [], strikes = [] }: Definition<unknown>, hosts: readonly Suffering[]): void {
  const check = (place: string, kind: string, among: readonly Suffering[]): void => {
    const known = [...new Set(among.flatMap(({ server }) => server.faults.map((fault) => fault.kind)))];
    if (!isServerFault(kind) || known.includes(kind)) return;
    throw new UserError(
      `defineSystem: ${place} cannot suffer ${kind}`,
      known.length === 0 ? 'take it out, or add the server that it belongs to' : `use one of ${known.join(', ')}`,
    );
  };
  for (const kind of faults) check('faults: this system', kind, hosts);
  for (const { fault, host, atMs } of strikes) {
    const named = hosts.filter(({ name }) => name === host);
    check(`strikes: ${host}`, fault, named);
    if (!Number.isInteger(atMs) || atMs < 0)
      throw new UserError(`defineSystem: strikes: atMs of ${fault} is ${atMs}`, 'give whole milliseconds from 0');
  }
}
