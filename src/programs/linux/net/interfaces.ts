/** The two network interfaces of a host, as netlink and ioctl describe them. */

import type { Machine } from '../../../sim/host/machine.ts';
import { type Address, LOOPBACK } from '../../kernel/calls.ts';
import { addressOn } from '../../kernel/packet.ts';
import { fail, ints, padded, unsupported } from '../abi.ts';
import { constantName } from '../constant-names.ts';
import { roundUp } from '../struct.ts';
import type { Memory } from '../tracing/memory.ts';
import { AF, ANYWHERE, inetBytes, ipBytes } from './addresses.ts';
import { DatagramSocket } from './datagrams.ts';
import { type Message, SOCK } from './socket.ts';

interface Interface {
  readonly index: number;
  readonly name: string;
  readonly address: string;
  readonly prefix: number;
  readonly flags: number;
  readonly mtu: number;
  readonly hardwareType: number;
  readonly mac: Buffer;
}

// biome-ignore format: a table
const interfacesOf = (host: Machine): Interface[] => [
  { index: 1, name: 'lo', address: LOOPBACK, prefix: 8, flags: 0x49, mtu: 65_536, hardwareType: 772, mac: Buffer.alloc(6) },
  { index: 2, name: 'eth0', address: addressOn(host), prefix: 24, flags: 0x43, mtu: 1_500, hardwareType: 1, mac: Buffer.of(2, 0, 0, 0, 0, host.id + 1) },
];

const [DONE, GET_LINKS, GET_ADDRESSES, GET_ROUTES] = [3, 18, 22, 26];
const MULTIPART = 2;
const LINK = { address: 1, name: 3, mtu: 4 };
const ADDRESS = { peer: 1, local: 2, label: 3 };
const ROUTE = { interface: 4, source: 7 };

function attribute(type: number, value: Buffer): Buffer {
  return padded(4 + roundUp(value.length, 4), ints((type << 16) | (4 + value.length)), value);
}

function describe(
  request: number,
  { index, name, address, prefix, flags, mtu, hardwareType, mac }: Interface,
): Buffer[] {
  const [label, ip] = [Buffer.from(`${name}\0`), ipBytes(address)];
  if (request === GET_LINKS) {
    const header = ints(hardwareType << 16, index, flags, 0);
    return [header, attribute(LINK.name, label), attribute(LINK.mtu, ints(mtu)), attribute(LINK.address, mac)];
  }
  if (request === GET_ADDRESSES) {
    const header = Buffer.of(AF.INET, prefix, 0x80, name === 'lo' ? 254 : 0, index, 0, 0, 0);
    return [header, attribute(ADDRESS.peer, ip), attribute(ADDRESS.local, ip), attribute(ADDRESS.label, label)];
  }
  if (request !== GET_ROUTES) unsupported(`the netlink request ${constantName('RTM_GET', request)}`, 'EOPNOTSUPP');
  const defaultRoute = padded(12, Buffer.of(AF.INET, 0, 0, 0, 254, 3, 0, 1));
  return name === 'lo' ? [] : [defaultRoute, attribute(ROUTE.interface, ints(index)), attribute(ROUTE.source, ip)];
}

/** Lists interfaces, addresses and routes. None of them ever changes. */
export class NetlinkSocket extends DatagramSocket {
  private readonly host: Machine;

  constructor(id: number, host: Machine) {
    super(id, AF.NETLINK, SOCK.RAW);
    this.host = host;
    this.local = { address: '', port: id };
  }

  bind(): void {}

  override encode({ port }: Address): Buffer {
    return ints(AF.NETLINK, port, 0);
  }

  override decode(): Address {
    return ANYWHERE;
  }

  send({ bytes }: Message): number {
    const request = bytes.length < 16 ? fail('EINVAL') : Buffer.from(bytes);
    const asked = request.readUInt16LE(4);
    const reply = (type: number, body: Buffer): void => {
      const header = ints(16 + body.length, (MULTIPART << 16) | type, request.readInt32LE(8), this.local.port);
      if (body.length > 0) this.arrives(ANYWHERE, Buffer.concat([header, body]));
    };
    // Each RTM_NEW message has the number of its RTM_GET request, less two.
    if (request[16] !== AF.INET6)
      for (const each of interfacesOf(this.host)) reply(asked - 2, Buffer.concat(describe(asked, each)));
    reply(DONE, ints(0));
    return bytes.length;
  }
}

const [SIOCGIFNAME, SIOCGIFCONF] = [0x8910, 0x8912];
const [NAME_BYTES, REQUEST_BYTES] = [16, 40];
const inet = (address: string): Buffer => inetBytes({ address, port: 0 });

/** By the number of the ioctl: SIOCGIFFLAGS, -ADDR, -BRDADDR, -NETMASK, -MTU, -HWADDR and -INDEX. */
const PROPERTIES = new Map<number, (each: Interface) => Buffer>([
  [0x8913, ({ flags }) => ints(flags)],
  [0x8915, ({ address }) => inet(address)],
  [0x8919, ({ address }) => inet(address.replace(/\d+$/, '255'))],
  [0x891b, ({ prefix }) => inet(prefix === 8 ? '255.0.0.0' : '255.255.255.0')],
  [0x8921, ({ mtu }) => ints(mtu)],
  [0x8927, ({ hardwareType, mac }) => Buffer.of(hardwareType & 0xff, hardwareType >> 8, ...mac)],
  [0x8933, ({ index }) => ints(index)],
]);

/** Undefined if the ioctl is not about interfaces. */
export function askInterfaces(host: Machine, memory: Memory, request: number, at: number): number | undefined {
  const all = interfacesOf(host);
  const nameOf = ({ name }: Interface): Buffer => padded(NAME_BYTES, Buffer.from(name));
  if (request === SIOCGIFCONF) {
    const listAt = memory.long(at + 8);
    const fitting = listAt === 0 ? all : all.slice(0, Math.floor(memory.int(at) / REQUEST_BYTES));
    const list = Buffer.concat(fitting.map((each) => padded(REQUEST_BYTES, nameOf(each), inet(each.address))));
    memory.writeIfAsked(listAt, list);
    return memory.write(at, ints(list.length));
  }
  if (request === SIOCGIFNAME) return memory.write(at, nameOf(all[memory.int(at + NAME_BYTES) - 1] ?? fail('ENODEV')));
  const property = PROPERTIES.get(request);
  if (property === undefined) return undefined;
  return memory.write(at + NAME_BYTES, property(all.find(({ name }) => name === memory.text(at)) ?? fail('ENODEV')));
}
