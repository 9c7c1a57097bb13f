import { padded } from '../../columns.ts';
import { ok, wrongUse } from '../../command.ts';
import { addressOf, NETWORK_DEVICE, type NetworkDevice } from '../../host-fleet.ts';
import { type Call, fail, gap, lines, tool } from '../../tool.ts';

const GATEWAY = '10.0.0.1';
/** In the order in which ip tries them on the beginning of a word. */
const OBJECTS =
  'address addrlabel maddress route rule neighbor neighbour ntable link l2tp fou ila macsec tunnel tuntap token tcp_metrics monitor xfrm mroute mrule netns netconf vrf sr nexthop mptcp ioam help stats';

function devicesOf({ fleet, machine }: Call): NetworkDevice[] {
  return [
    { name: 'lo', address: '127.0.0.1/8' },
    { name: NETWORK_DEVICE, address: `${addressOf(machine)}/24` },
    ...(fleet.interfaces?.(machine) ?? []),
  ];
}

/** What a host has received and sent. Messages of the model count as packets. */
export function trafficOf({
  fleet: { world },
  machine,
}: Pick<Call, 'fleet' | 'machine'>): Record<'bytes' | 'packets' | 'lost', number>[] {
  return [true, false].map((isIn) => {
    const others = world.machines.filter((other) => other !== machine);
    const links = others.map(({ id }) =>
      isIn ? world.network.link(id, machine.id) : world.network.link(machine.id, id),
    );
    const sum = (name: 'sentBytes' | 'sent' | 'lost'): number => links.reduce((total, link) => total + link[name], 0);
    return { bytes: sum('sentBytes'), packets: sum('sent'), lost: isIn ? sum('lost') : 0 };
  });
}

function partsOf({ address }: NetworkDevice): { own: string; network: string; broadcast: string } {
  const [own = '', bits] = address.split('/');
  const filled = (rest: string): string =>
    own
      .split('.')
      .map((byte, at) => (8 * at < Number(bits) ? byte : rest))
      .join('.');
  return { own, network: `${filled('0')}/${bits}`, broadcast: filled('255') };
}

function deviceText(call: Call, device: NetworkDevice, index: number, isLink: boolean): string {
  const { args } = call;
  const { name, address } = device;
  const { own, broadcast } = partsOf(device);
  const isLoop = name === 'lo';
  const [flags, state] = isLoop ? ['<LOOPBACK,UP,LOWER_UP>', 'UNKNOWN'] : ['<BROADCAST,MULTICAST,UP,LOWER_UP>', 'UP'];
  const bytes = [2, 0, ...own.split('.').map(Number)];
  const hardware = bytes.map((byte) => (isLoop ? 0 : byte).toString(16).padStart(2, '0')).join(':');
  if (args.has('-br')) return `${name.padEnd(16)} ${state.padEnd(14)} ${isLink ? `${hardware} ${flags}` : address} `;
  const head = `${index}: ${name}: ${flags} mtu ${isLoop ? 65_536 : 1_500} qdisc noqueue state ${state} ${isLink ? 'mode DEFAULT ' : ''}group default qlen 1000`;
  const link = `    link/${isLoop ? 'loopback' : 'ether'} ${hardware} brd ${isLoop ? hardware : 'ff:ff:ff:ff:ff:ff'}`;
  const counters = (args.has('-s') && name === NETWORK_DEVICE ? trafficOf(call) : []).map(
    ({ bytes, packets, lost }, at) =>
      `    ${'RT'[at]}X:  bytes packets errors\n    ${padded(bytes, 10)} ${padded(packets, 7)} ${padded(lost, 6)}`,
  );
  if (isLink) return [head, link, ...counters].join(args.has('-o') ? '\\' : '\n');
  const inet = [
    `    inet ${address} ${isLoop ? 'scope host' : `brd ${broadcast} scope global`} ${name}`,
    '       valid_lft forever preferred_lft forever',
  ];
  if (args.has('-o')) return `${index}: ${name}${inet.join('\\')}`;
  return [head, ...(args.has('-4') ? [] : [link]), ...inet].join('\n');
}

function routes(call: Call): string[] {
  const direct = devicesOf(call)
    .slice(1)
    .map((device) => {
      const { own, network } = partsOf(device);
      return `${network} dev ${device.name} proto kernel scope link src ${own} `;
    });
  return [`default via ${GATEWAY} dev ${NETWORK_DEVICE} `, ...direct];
}

export const ip = tool(
  {
    name: 'ip',
    about: 'Shows addresses, links and routes. Hosts have no IPv6.',
    options: '-br,-brief -o,-oneline -4 -s,-stats',
    operands: 'address|link|route [show] [DEVICE...]',
  },
  (call) => {
    const { args } = call;
    const [word = '', verb = 'show', ...rest] = args.operands;
    const object = OBJECTS.split(' ').find((each) => each.startsWith(word));
    if (object === undefined) return wrongUse(1, `Object "${word}" is unknown, try "ip help".\n`);
    const [name, more] = rest[0] === 'dev' ? rest.slice(1) : rest;
    const shows = ['show', 'list', 'lst'].some((each) => each.startsWith(verb)) && more === undefined;
    if (shows && object === 'route' && (name ?? 'default') === 'default')
      return ok(lines(routes(call).filter((line) => line.startsWith(name ?? ''))));
    if (object === 'route' && verb === 'get')
      return ok(
        `${name} ${name?.startsWith('10.0.0.') ? '' : `via ${GATEWAY} `}dev ${NETWORK_DEVICE} src ${addressOf(call.machine)} uid 0 \n    cache \n`,
      );
    if (!shows || (object !== 'address' && object !== 'link')) gap(args, args.operands.join(' '));
    const shown = devicesOf(call).flatMap((device, at) =>
      [undefined, 'up', device.name].includes(name) ? [deviceText(call, device, at + 1, object === 'link')] : [],
    );
    return shown.length > 0 ? ok(lines(shown)) : fail(1, `Device "${name}" does not exist.`);
  },
);
