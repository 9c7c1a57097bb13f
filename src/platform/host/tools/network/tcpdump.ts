import type { Message, Tap } from '../../../../sim/api.ts';
import { SECOND } from '../../../../sim/time.ts';
import { failed, ok } from '../../command.ts';
import { type CommandUsage, command } from '../../flags.ts';
import { type HostFleet, NETWORK_DEVICE } from '../../host-fleet.ts';
import { tenthsText } from '../../sizes.ts';
import { gap, tool } from '../../tool.ts';

const WIRESHARK: CommandUsage = {
  command: 'wireshark',
  about:
    'Reads a capture and lists for each peer: entries of the log that were sent, how many went out again, and how many the peer had to ask for.',
  operands: 'FILE',
};

const LOOK_US = 100_000;

/** Listens on the wire beside whoever listens already; ends with {@link Capture.close}. */
class Capture {
  readonly lines: string[];
  private readonly fleet: HostFleet;
  private readonly tap: Tap;

  constructor(fleet: HostFleet, own: number, listening: boolean) {
    this.lines = [];
    this.fleet = fleet;
    this.tap = {
      onSend: (from, to, message) => {
        if (listening && from === own) this.add(from, to, message);
      },
      onDeliver: (from, to, message) => {
        if (listening && to === own) this.add(from, to, message);
      },
    };
    fleet.world.network.taps.push(this.tap);
  }

  close(): void {
    const { network } = this.fleet.world;
    network.taps = network.taps.filter((each) => each !== this.tap);
  }

  private add(from: number, to: number, message: Message): void {
    const { machines, nowUs } = this.fleet.world;
    const { kind, id0, id1, sizeBytes } = message;
    this.lines.push(`${nowUs} ${machines[from]?.name} ${machines[to]?.name} ${kind} ${id0} ${id1} ${sizeBytes}`);
  }
}

export const tcpdump = tool(
  {
    name: 'tcpdump',
    about:
      'Writes the heads of what this host sends and receives on a port into a file. It ends by -c, or by -G with -W 1.',
    options: '-i= -w= -c= -G= -W= -s= -n',
    operands: '[FILTER...]',
  },
  function* ({ args, fleet, machine: own, writeFile }) {
    const device = args.text('-i') ?? 'any';
    if (device !== NETWORK_DEVICE && device !== 'any') return failed(1, `tcpdump: ${device}: No such device exists\n`);
    const [, portText] =
      /^(?:tcp )?port (\d{1,5})$/.exec(args.operands.join(' ')) ?? gap(args, 'a filter other than `port N`');
    const file = args.text('-w') ?? gap(args, 'a capture without -w');
    if (args.has('-G') && args.number('-W') !== 1) gap(args, 'a rotation of files (-G without -W 1)');
    // The traffic of the service is all on the port that it listens on; another port has none.
    const listening = fleet.listens(own, Number(portText));
    const capture = new Capture(fleet, own.id, listening);
    const [most, seconds] = [args.number('-c') ?? 0, args.number('-G') ?? 0];
    const untilUs = seconds > 0 ? fleet.world.nowUs + seconds * SECOND : Number.MAX_SAFE_INTEGER;
    try {
      while (fleet.world.nowUs < untilUs && (most === 0 || capture.lines.length < most)) {
        yield { kind: 'sleep', us: LOOK_US };
      }
    } finally {
      capture.close();
      if (most > 0) capture.lines.length = Math.min(capture.lines.length, most);
      writeFile(file, capture.lines.map((line) => `${line}\n`).join(''));
    }
    const count = capture.lines.length;
    return failed(0, `${count} packets captured\n${count} packets received by filter\n0 packets dropped by kernel\n`);
  },
);

interface Peer {
  sent: number;
  /** Packets of one identity that went out again: the sender had no answer. */
  repeated: number;
  /** Questions of the peer for an entry that never reached it. */
  asked: number;
  readonly seen: Set<string>;
}

/** What a capture taken on a leader's host shows of each peer: its entries, those sent again, those asked for. */
function readCapture(text: string): ReadonlyMap<string, Peer> {
  const peers = new Map<string, Peer>();
  for (const line of text.split('\n')) {
    const [, from, to, kind, id0, id1] = line.split(' ');
    if (from === undefined || to === undefined || kind === undefined) continue;
    if (kind !== 'prepare' && kind !== 'getPrepare') continue;
    const name = kind === 'prepare' ? to : from;
    const peer = peers.get(name) ?? { sent: 0, repeated: 0, asked: 0, seen: new Set() };
    peers.set(name, peer);
    if (kind === 'getPrepare') {
      peer.asked++;
      continue;
    }
    const identity = `${from} ${to} ${id0} ${id1}`;
    peer.sent++;
    if (peer.seen.has(identity)) peer.repeated++;
    peer.seen.add(identity);
  }
  return peers;
}

/** `wireshark cluster-traffic.pcap`. */
export const wireshark = command<HostFleet>(WIRESHARK, (flags, ctx) => {
  const path = flags.positionals[0] as string;
  const text = ctx.readFile(path);
  if (text === null) return failed(2, `wireshark: The file "${path}" doesn't exist\n`);
  const packets = text.split('\n').length - 1;
  const lines = [`${packets} packets\n`];
  for (const [name, { sent, repeated, asked }] of readCapture(text)) {
    const share = tenthsText(((repeated + asked) * 100) / Math.max(1, sent));
    lines.push(`${name}: ${sent} prepares, ${repeated} retransmitted, ${asked} asked for again (${share}%)\n`);
  }
  return ok(lines.join(''));
});
