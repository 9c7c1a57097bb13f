import * as Plot from '@observablehq/plot';
import type { Found, Nights, NightWords, WordTable } from '../nights.ts';
import { Chart, wholeOnly } from './charts.tsx';
import { Section, Table } from './parts.tsx';

const UNITS = [
  ['hour', 3_600_000],
  ['minute', 60_000],
  ['second', 1_000],
] as const;
/** The pixels that the name of a night needs. */
const LABEL_WIDTH = 64;

/** A span of nights: its failures, what its search has reached, and whether longer nights would reach more. */
export function NightsPart({ nights, words }: { nights: Nights; words: NightWords }) {
  return (
    <Section title={words.title}>
      <p>
        <b>{words.outlook}</b>
      </p>
      {nights.failures.length === 0 ? <p>No run of these nights has failed.</p> : <Rows {...words.failures} />}
      <Growth nights={nights} what="targets" />
      <Growth nights={nights} what="code" />
      <h3>Each night</h3>
      <Rows {...words.nights} />
      <p class="quiet">{words.terms} Earlier nights do not decide the verdict above.</p>
    </Section>
  );
}

function Rows({ heads, rows }: WordTable) {
  return (
    <Table heads={heads}>
      {rows.map((cells) => (
        <tr key={cells[0]}>
          {cells.map((cell, at) => (
            <td key={heads[at]}>{cell}</td>
          ))}
        </tr>
      ))}
    </Table>
  );
}

/** The nights whose names neither overlap nor leave the chart. */
function withRoom<Start extends { readonly from: number }>(
  starts: readonly Start[],
  room: number,
  end: number,
): Start[] {
  const named: Start[] = [];
  for (const start of starts) {
    const last = named.at(-1);
    if (last === undefined || (start.from >= last.from + room && start.from + room / 2 <= end)) named.push(start);
  }
  return named;
}

function Growth({ nights: { rows, growth, stepMs }, what }: { nights: Nights; what: keyof Found }) {
  const [unit, unitMs] = UNITS.find(([, ms]) => stepMs >= ms) ?? UNITS[2];
  const step = stepMs / unitMs;
  const searched = rows.filter(({ searchMs }) => searchMs > 0);
  const timeOf = (parts: readonly { readonly searchMs: number }[], count: number): number =>
    parts.slice(0, count).reduce((sum, { searchMs }) => sum + searchMs, 0) / unitMs;
  const starts = searched.map(({ campaign }, at) => ({ name: `night ${campaign}`, from: timeOf(searched, at) }));
  const bars = growth.map((found, at) => ({
    from: timeOf(growth, at),
    to: timeOf(growth, at + 1),
    count: found[what],
  }));
  const end = timeOf(growth, growth.length);
  const title = `New ${what} in steps of about ${step === 1 ? `one ${unit}` : `${step} ${unit}s`} of search`;
  const top = Math.max(1, ...bars.map(({ count }) => count));
  const make = (width: number) =>
    Plot.plot({
      width,
      height: 190,
      marginTop: 24,
      marginLeft: 44,
      marginBottom: 42,
      x: { label: `${unit}s of search`, domain: [0, end] },
      // The first night reaches most, and would flatten all later bars.
      y: { label: null, type: 'sqrt', domain: [0, top], grid: true, ticks: 4, tickFormat: wholeOnly },
      marks: [
        Plot.rectY(bars, { x1: 'from', x2: 'to', y: 'count', className: 'samples' }),
        Plot.ruleX(starts, { x: 'from', strokeOpacity: 0.4, strokeDasharray: '3' }),
        Plot.text(withRoom(starts, (end * LABEL_WIDTH) / width, end), {
          x: 'from',
          text: 'name',
          frameAnchor: 'top',
          textAnchor: 'start',
          dx: 2,
          dy: -14,
        }),
        Plot.ruleY([0]),
      ],
    });
  return (
    <>
      <h3>{title}</h3>
      <Chart make={make} label={`${title}: ${bars.map(({ count }) => count).join(', ')}`} />
    </>
  );
}
