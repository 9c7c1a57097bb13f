import type { Machine } from '../../sim/host/machine.ts';
import type { LinkOptions } from '../../sim/network/link.ts';
import type { Network } from '../../sim/network/network.ts';
import { isolateOne } from '../../sim/network/partition.ts';
import type { CommandContext } from './command.ts';
import type { Container } from './container.ts';

/** A container of a project is a host of the world. */
export type ComposeService = Container & { readonly service: string };

/** What a compose file says of a service. What it leaves out stays as it is. */
export interface Wanted {
  readonly image: string | undefined;
  readonly env: ReadonlyMap<string, string>;
  readonly replicas: number | undefined;
  readonly restart?: string | undefined;
  readonly dependsOn?: readonly string[];
}

/** The files and variables of whoever runs `docker compose`. */
export interface ComposeCaller extends Pick<CommandContext<unknown>, 'readFile' | 'env' | 'resolvePath'> {
  /** As `-f` and `--env-file` name them. */
  readonly files?: readonly string[];
  readonly envFile?: string | undefined;
}

/** A project of Docker Compose: containers on one host, and the bridge network between them. */
export class Compose {
  readonly host: Machine;
  readonly networkName: string;
  readonly services: readonly ComposeService[];
  /** The containers that are attached, with the names that they have beside their own. */
  readonly aliases: Map<Machine, readonly string[]>;
  /** Where the project has a file: reads it. */
  read?: (around: ComposeCaller) => ReadonlyMap<string, Wanted>;
  private readonly network: Network;

  constructor(network: Network, host: Machine, networkName: string, services: readonly ComposeService[]) {
    this.network = network;
    this.host = host;
    this.networkName = networkName;
    this.services = services;
    this.aliases = new Map(services.map(({ machine, service }) => [machine, [service]]));
  }

  /** Docker's DNS, which knows only what runs and is attached. */
  resolve(name: string, from: Machine): Machine | null {
    if (!this.aliases.has(from)) return null;
    for (const [machine, aliases] of this.aliases) {
      if (machine.isUp && (machine.name === name || aliases.includes(name))) return machine;
    }
    return null;
  }

  /** The endpoint goes, and with it its aliases and whatever was wrong with it. */
  disconnect(machine: Machine): void {
    if (!this.aliases.delete(machine)) return;
    this.network.restore(endpointOf(machine));
    this.network.cut(endpointOf(machine), this.linksOf(machine));
  }

  connect(machine: Machine, aliases: readonly string[]): void {
    this.aliases.set(machine, aliases);
    this.network.heal(endpointOf(machine));
  }

  /** Makes a container's links worse, until it is disconnected or the returned function is called. */
  degrade(machine: Machine, changes: Partial<LinkOptions>, label = endpointOf(machine)): () => void {
    this.network.restore(label);
    this.network.degrade(label, this.linksOf(machine), changes);
    return () => this.network.restore(label);
  }

  private linksOf({ id }: Machine): ReturnType<typeof isolateOne> {
    const others = this.services.map(({ machine }) => machine.id).filter((other) => other !== id);
    return isolateOne(id, others, 'both');
  }
}

function endpointOf({ name }: Machine): string {
  return `endpoint of ${name}`;
}
