import type { Host, Message, Process } from '../../sim/api.ts';
import { mixString } from '../../sim/mix.ts';
import type { NodeState, Workload } from '../../system/definition/cluster.ts';
import type { Definition, Property } from '../../system/definition/definition.ts';
import type { Call } from '../adapters/adapter.ts';

/** The second argument of a function that starts a state machine. */
export interface Context {
  /** The numbers of the services' hosts, in the order of the definition. */
  readonly services: readonly number[];
  /** Prints a line, which appears in `logs` and in the trace. */
  print(line: string): void;
  /** Records the start of an operation in the history. Call the returned function with the operation's output. */
  operation(input: unknown): (output: unknown) => void;
  /** A client calls this when it has finished its work. */
  done(): void;
}

/** Creates the state machine for one process lifetime. It must take timers, messages and storage only from `host`. */
export type Start<Machine = Partial<Process>> = (host: Host, context: Context) => Machine;

/** The client of a workload. It must leave timer 63 to firedrill. */
export interface ProtocolAdapter extends Partial<Process> {
  perform(call: Call): void;
}

/** Hosts that each run a state machine. */
export interface ProtocolDefinition<Service extends Partial<Process>> extends Definition<Start> {
  readonly services: Readonly<Record<string, Start<Service>>>;
  readonly workload?: Workload<Start<ProtocolAdapter>>;
  /** Is called after every event of a node. It returns null while the node cannot say. */
  state?(service: Service): NodeState | null;
  readonly properties?: Readonly<Record<string, Property<Service> | false>>;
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
