import { SECOND } from '../../../../sim/time.ts';
import { padded } from '../../columns.ts';
import { failed, ok } from '../../command.ts';
import { addressOf, NETWORK_DEVICE } from '../../host-fleet.ts';
import { type Call, lines, sleep, tool } from '../../tool.ts';

/** Bytes so far between this host and each host of the world: sent, received. */
type Sample = readonly (readonly [number, number])[];
/** Bytes so far, at each sample. */
type Series = readonly number[];

const SAMPLE_S = 2;
/** The last 2, 10 and 40 seconds, in samples. */
const SPANS = [1, 5, 20] as const;
const RULE = '-'.repeat(92);

function sample({ fleet, machine }: Call): Sample {
  const bytes = (from: number, to: number): number => {
    const link = from === to ? null : fleet.world.network.link(from, to);
    return link === null ? 0 : link.sentBytes + link.otherBytes;
  };
  return fleet.world.machines.map(({ id }) => [bytes(machine.id, id), bytes(id, machine.id)]);
}

/** Three digits, in powers of 1024, of bits or bytes. */
function amount(bytes: number, suffix: 'b' | 'B'): string {
  let [value, unit] = [suffix === 'b' ? 8 * bytes : bytes, 0];
  for (; value >= 1_000; unit++) value /= 1_024;
  return padded(
    `${value.toFixed(unit === 0 || value >= 100 ? 0 : value >= 10 ? 1 : 2)}${'KMGT'[unit - 1] ?? ''}${suffix}`,
    11,
  );
}

const grown = (series: Series): number => (series.at(-1) as number) - (series[0] as number);
const rate = (series: Series, span: number): number =>
  grown(series.slice(-span - 1)) / (SAMPLE_S * Math.min(span, series.length - 1));
const peak = (series: Series): number => Math.max(...series.slice(1).map((_, at) => rate(series.slice(at, at + 2), 1)));

function report({ args, fleet, machine }: Call, samples: readonly Sample[]): string {
  const suffix = args.has('-B') ? 'B' : 'b';
  const rates = (series: Series): string => SPANS.map((span) => amount(rate(series, span), suffix)).join('');
  const seriesOf = (ways: readonly (0 | 1)[], peer?: number): Series =>
    samples.map((each) =>
      each
        .filter((_, id) => id === (peer ?? id))
        .flatMap((pair) => ways.map((way) => pair[way]))
        .reduce((sum, bytes) => sum + bytes, 0),
    );
  const weight = (id: number): number => rate(seriesOf([0, 1], id), SPANS[1]);
  const peers = fleet.world.machines
    .filter(({ id }) => grown(seriesOf([0, 1], id)) > 0)
    .sort((left, right) => weight(right.id) - weight(left.id));
  const rows = peers.slice(0, args.number('-L') ?? 10).flatMap((peer, at) =>
    ([0, 1] as const).map((way) => {
      const [host, series] = [way === 0 ? machine : peer, seriesOf([way], peer.id)];
      const name = padded(args.has('-n') ? addressOf(host) : host.name, -40);
      return `${padded(way === 0 ? at + 1 : '', 4)} ${name} ${way === 0 ? '=>' : '<='}${rates(series)}${amount(grown(series), 'B')}`;
    }),
  );
  const totals = [seriesOf([0]), seriesOf([1]), seriesOf([0, 1])];
  return lines([
    '   # Host name (port/service if enabled)            last 2s   last 10s   last 40s cumulative',
    RULE,
    ...rows,
    RULE,
    ...['send', 'receive', 'send and receive'].map(
      (word, at) => `Total ${word} rate:`.padEnd(48) + rates(totals[at] as Series),
    ),
    RULE,
    'Peak rate (sent/received/total):'.padEnd(48) + totals.map((series) => amount(peak(series), suffix)).join(''),
    'Cumulative (sent/received/total):'.padEnd(48) + totals.map((series) => amount(grown(series), 'B')).join(''),
    '='.repeat(RULE.length),
    '',
  ]);
}

export const iftop = tool(
  {
    name: 'iftop',
    about: 'Traffic of this host with each other one, the largest first; always as text.',
    options: '-t -s= -L= -i= -n -N -B',
  },
  function* (call) {
    const { args } = call;
    const device = args.text('-i') ?? NETWORK_DEVICE;
    const isOther = call.fleet.interfaces?.(call.machine).some(({ name }) => name === device) === true;
    if (device !== NETWORK_DEVICE && !isOther)
      return failed(1, `pcap_open_live(${device}): ${device}: No such device exists\n`);
    call.print(`Listening on ${device}\n`);
    const seconds = args.number('-s');
    // All simulated traffic goes through one device.
    const next = (): Sample => (isOther ? [] : sample(call));
    const samples = [next()];
    for (;;) {
      yield sleep(SAMPLE_S * SECOND);
      samples.push(next());
      if (seconds === undefined) call.print(report(call, samples));
      else if ((samples.length - 1) * SAMPLE_S >= seconds) return ok(report(call, samples));
    }
  },
);
