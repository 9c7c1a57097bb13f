import type { Message } from '../../sim/api.ts';
import { digestBytes } from '../../sim/disk/digest.ts';
import { LOOPBACK, type Site } from './calls.ts';

/** The numbers enter keys and hashes. */
const TAGS = { syn: 1, accept: 2, data: 3, fin: 4, ack: 5, reset: 6, probe: 7, datagram: 8, unreachable: 9 } as const;

/** Headers of IP and TCP. */
const HEADER_BYTES = 40;

export const NO_BYTES: Uint8Array = new Uint8Array(0);
export const NO_SITES: readonly Site[] = [];
export const NO_EDGES: readonly number[] = [];

/** Whose a packet is. `connection` tells apart all that two hosts ever had. */
export interface Flow {
  readonly connection: number;
  readonly fromPort: number;
  readonly toPort: number;
  /** The address or path that the first packet was sent to. */
  readonly address: string;
}

/** A TCP segment or a datagram. Segments are numbered, not bytes. */
export interface Packet extends Message, Flow {
  readonly kind: keyof typeof TAGS;
  readonly sequence: number;
  /** How many of the peer's segments the sender's program has read. In a datagram it is 1 if the socket is connected. */
  readonly read: number;
  readonly bytes: Uint8Array;
  /** Where the sender wrote its whole stream. It is for traces only, and in no hash. */
  readonly sites: readonly Site[];
  /** Where the sender's latest writes began in its stream. A reader's reads are often split near these. */
  readonly edges: readonly number[];
}

export function packetOf(
  kind: Packet['kind'],
  flow: Flow,
  sequence = 0,
  read = 0,
  bytes = NO_BYTES,
  sites = NO_SITES,
  edges = NO_EDGES,
): Packet {
  return {
    kind,
    tag: TAGS[kind],
    id0: flow.connection,
    id1: kind === 'ack' ? read : sequence,
    digest: bytes.length === 0 ? 0 : digestBytes(bytes),
    sizeBytes: HEADER_BYTES + bytes.length,
    connection: flow.connection,
    fromPort: flow.fromPort,
    toPort: flow.toPort,
    address: flow.address,
    sequence,
    read,
    bytes,
    sites,
    edges,
  };
}

export function reversed({ connection, fromPort, toPort, address }: Flow): Flow {
  return { connection, fromPort: toPort, toPort: fromPort, address };
}

/** The test for the segments of a connection from number `first` on, and for a reset, which would overtake them. */
export function isFromSegment(flow: Flow, first: number): (packet: Packet) => boolean {
  return ({ kind, connection, fromPort, sequence }) =>
    connection === flow.connection &&
    fromPort === flow.fromPort &&
    (kind === 'reset' || ((kind === 'data' || kind === 'fin') && sequence >= first));
}

/** Whether the packet with this tag only says that no program is there. */
export const isRebuff = (tag: number): boolean => tag === TAGS.reset || tag === TAGS.unreachable;

/** What a host answers to a packet that none of its programs waits for. */
export function rebuff(packet: Packet): Packet | null {
  // Only a connected socket would notice the ICMP message.
  if (packet.kind === 'datagram')
    return packet.read === 0 ? null : packetOf('unreachable', reversed(packet), packet.sequence);
  const isIgnored = packet.kind === 'reset' || packet.kind === 'unreachable' || packet.kind === 'ack';
  return isIgnored ? null : packetOf('reset', reversed(packet));
}

export function describePacket(message: Message): string {
  const { kind, fromPort, toPort, bytes } = message as Packet;
  // The network puts a bare message in the place of one that it has damaged.
  if (bytes === undefined) return kind;
  return `${kind} :${fromPort} to :${toPort}${bytes.length > 0 ? ` ${bytes.length} B` : ''}`;
}

const SUBNET = '10.0.0.';

export function addressOf(host: number): string {
  return `${SUBNET}${host + 1}`;
}

interface Addressed {
  readonly id: number;
  readonly address?: string;
}

/** The address that the definition gives a host, or else that of its number. */
export const addressOn = ({ id, address }: Addressed): string => address ?? addressOf(id);

/** As {@link hostAt}, and also for the addresses that the definition gives. */
export function hostAmong(hosts: readonly Addressed[], address: string, own: number): number {
  return hosts.find((each) => each.address === address)?.id ?? hostAt(address, own);
}

export const isLoopback = (address: string): boolean =>
  address === LOOPBACK || address === '::1' || /^127\.\d+\.\d+\.\d+$/.test(address);

/** -1 for an address outside the hosts' subnet. */
function hostAt(address: string, own: number): number {
  if (address.startsWith(SUBNET)) return Number(address.slice(SUBNET.length)) - 1;
  return isLoopback(address) ? own : -1;
}
