import type { Host } from '../../sim/api.ts';
import type { IoEvent } from '../../sim/events.ts';
import type { Agenda } from './agenda.ts';
import type { HeldPorts } from './held-ports.ts';
import type { Owner } from './owner.ts';
import type { Packet } from './packet.ts';
import type { SendFate } from './send-watcher.ts';

/** What connections need of their host. */
export interface Wire<Connection> {
  readonly host: Host;
  readonly seed: number;
  readonly agenda: Agenda;
  readonly heldPorts: HeldPorts;
  /** Connections that have something to send at the end of the event. */
  readonly due: Connection[];
  /** Connections that may have something for their programs. */
  readonly readable: Set<Connection>;
  /** What becomes of the bytes that a program is writing. `isFirst` says that they are the first of their connection. */
  fateOf(connection: Connection, owner: Owner, bytes: number, isFirst: boolean): SendFate;
  send(to: number, packet: Packet): void;
  answersArp(connection: Connection): boolean;
  /** A coverage point, at which the search can aim faults. */
  passes(event: IoEvent): void;
  noteSplit(peer: number, bytes: number, readyBytes: number): void;
  forget(connection: Connection): void;
  /** Ends the run, because an invariant of this connection does not hold. */
  broken(connection: Connection, text: string): never;
}
