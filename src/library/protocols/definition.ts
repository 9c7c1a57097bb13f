import type { Host, Message, Process } from '../../sim/api.ts';
import { mixString } from '../../sim/mix.ts';
import type { Definition, World } from '../definition.ts';

/** What a state machine gets beside its host. */
export interface Context {
  /** The numbers of the services' hosts, in the order of the definition. */
  readonly services: readonly number[];
  /** A line for `logs` and the story. */
  print(line: string): void;
  /** Enters an operation into the history; call the result with its output. */
  operation(input: unknown): (output: unknown) => void;
  /** A client has done its work. */
  done(): void;
}

/** Makes the state machine of one life of a host. It must take time, chance and storage from `host` alone. */
export type Start<Machine = Partial<Process>> = (host: Host, context: Context) => Machine;

/** A claim about the state machines of the services that are up, by host. It must not change them. */
export interface Property<Service> {
  /**
   * `always`: after every event of a service. `eventually`: at some time within `timeoutMs` after faults and clients have
   * ended. `sometimes`: after some event of some run, or `explore` has proved too little.
   */
  readonly when: 'always' | 'eventually' | 'sometimes';
  holds(services: ReadonlyMap<string, Service>, world: World): boolean;
}

/** Hosts that each run a state machine. */
export interface ProtocolDefinition<Service extends Partial<Process>> extends Definition<Start> {
  readonly services: Readonly<Record<string, Start<Service>>>;
  /** By the names under which they fail. */
  readonly properties?: Readonly<Record<string, Property<Service>>>;
}

/** A message for `Host.send`. Its body must be JSON, and is copied. */
export function message<Kind extends string, Body>(
  kind: Kind,
  body: Body,
): Message & { readonly kind: Kind; readonly body: Body } {
  const text = JSON.stringify(body ?? null);
  const digest = mixString(0, text) | 0;
  return {
    kind,
    tag: mixString(0, kind) & 0xff,
    id0: digest,
    id1: 0,
    digest,
    sizeBytes: text.length,
    body: JSON.parse(text),
  };
}
