import type { Machine } from '../../../../sim/host/machine.ts';
import {
  addressOf,
  type Connection,
  type HostFleet,
  type OtherProcess,
  processOn,
  SSH_PORT,
} from '../../host-fleet.ts';
import { SSHD_PID, serverProcess } from '../processes/process-table.ts';

/** One end of a socket; without a host it is any address. */
export interface Endpoint {
  readonly host: Machine | null;
  readonly port: number;
}

/** A TCP socket of a host. One that listens has no peer. */
export interface Socket {
  readonly local: Endpoint;
  readonly peer: Endpoint | null;
  readonly owner: OtherProcess | null;
  readonly descriptor: number;
}

/** Of Debian's /etc/services, those that a simulated system is likely to use. */
const SERVICES: ReadonlyMap<number, string> = new Map([
  [SSH_PORT, 'ssh'],
  [80, 'http'],
  [443, 'https'],
  [3306, 'mysql'],
  [5432, 'postgresql'],
  [5672, 'amqp'],
  [6379, 'redis'],
  [7000, 'bbs'],
  [8080, 'http-alt'],
  [8081, 'tproxy'],
]);
/** Where Linux's ip_local_port_range begins. */
const EPHEMERAL_MIN = 32_768;

export function portText(port: number, numeric: boolean): string {
  return (numeric ? undefined : SERVICES.get(port)) ?? String(port);
}

export function isPort(end: Endpoint | null, word: string): boolean {
  return end !== null && (word === String(end.port) || word === SERVICES.get(end.port));
}

export function hostText({ host }: Endpoint, numeric: boolean, any = '0.0.0.0'): string {
  if (host === null) return any;
  return numeric ? addressOf(host) : host.name;
}

function listeners(fleet: HostFleet, machine: Machine): Map<number, OtherProcess | null> {
  const found = new Map<number, OtherProcess | null>();
  if (fleet.listens(machine, SSH_PORT)) found.set(SSH_PORT, { pid: SSHD_PID, user: 'root', command: 'sshd' });
  for (const port of processOn(fleet, machine).ports)
    if (fleet.listens(machine, port)) found.set(port, serverProcess(fleet, machine));
  for (const each of fleet.processes?.(machine) ?? []) for (const port of each.ports ?? []) found.set(port, each);
  return found;
}

export function isOpen(fleet: HostFleet, machine: Machine, port: number): boolean {
  return fleet.listens(machine, port) || listeners(fleet, machine).has(port);
}

/** Messages of the model travel without connections; these are the ones that they would have needed. */
function impliedConnections(fleet: HostFleet, machine: Machine): Connection[] {
  const [port] = fleet.ports;
  if (port === undefined) return [];
  return fleet.world.machines
    .filter((other) => other !== machine)
    .flatMap((other) => [
      { from: other, to: machine, port },
      { from: machine, to: other, port },
    ])
    .filter(
      ({ from, to }) => from.isUp && fleet.listens(to, port) && fleet.world.network.link(from.id, to.id).sentBytes > 0,
    );
}

export function socketTable(fleet: HostFleet, machine: Machine): Socket[] {
  const owners = listeners(fleet, machine);
  const sockets: Socket[] = [];
  const add = (local: Endpoint, peer: Endpoint | null, owner: OtherProcess | null): void => {
    sockets.push({ local, peer, owner, descriptor: 3 + sockets.length });
  };
  for (const [port, owner] of owners) add({ host: null, port }, null, owner);
  const counts = new Map<string, number>();
  for (const { from, to, port } of fleet.connections?.(machine) ?? impliedConnections(fleet, machine)) {
    // Counted by pair, so that both hosts name the same port.
    const pair = `${from.id} ${to.id}`;
    const count = (counts.get(pair) ?? 0) + 1;
    counts.set(pair, count);
    const [client, server] = [
      { host: from, port: EPHEMERAL_MIN + 256 * to.id + count },
      { host: to, port },
    ];
    if (to === machine) add(server, client, owners.get(port) ?? null);
    if (from === machine) add(client, server, serverProcess(fleet, machine));
  }
  return sockets;
}
