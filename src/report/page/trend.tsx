import type { TrendRow } from '../trend.ts';
import { Section, Table } from './parts.tsx';
import { grouped } from './words.ts';

const HEADS = ['campaign', 'began (UTC)', 'commit', 'runs', 'how they ended', 'different failures'];
const ENDS = ['failed', 'inconclusive', 'passed'] as const;
const BAR_WIDTH = 160;

/** The stored campaigns, the newest first. */
export function Trend({ rows }: { rows: readonly TrendRow[] }) {
  if (rows.length === 0) return null;
  const runsMax = Math.max(1, ...rows.map(({ runs }) => runs));
  const hasSeveral = rows.some(({ system }) => system !== rows[0]!.system);
  return (
    <Section title="Trend over the stored campaigns">
      <Table heads={HEADS}>
        {[...rows].reverse().map((row) => (
          <tr key={row.campaign}>
            <td class="name">
              {row.campaign} {hasSeveral ? row.system : null}{' '}
              {row.state === 'finished' ? null : <span class="quiet">{row.state}</span>}
            </td>
            <td class="number">{row.startedAt.slice(0, 16).replace('T', ' ')}</td>
            <td class="name">
              <code>{row.commit.slice(0, 8)}</code>
            </td>
            <td class="number">{grouped(row.runs)}</td>
            <td class="name">
              {row.state === 'pruned' ? (
                <span class="quiet">no longer stored</span>
              ) : (
                <Ends row={row} runsMax={runsMax} />
              )}
            </td>
            <td class="number">
              {row.state === 'pruned' ? 'at least ' : ''}
              {grouped(row.signatures)}{' '}
              {row.firstSeen === 0 ? null : <b class="bad">({grouped(row.firstSeen)} for the first time)</b>}
            </td>
          </tr>
        ))}
      </Table>
      <p class="quiet">
        Each campaign is one search by firedrill fuzz, such as a night's. Accepted failures count here too. Earlier
        campaigns do not decide the verdict above.
      </p>
    </Section>
  );
}

function Ends({ row, runsMax }: { row: TrendRow; runsMax: number }) {
  const ends = ENDS.filter((end) => row[end] > 0);
  // One failure in a million runs must still be seen.
  const widths = ends.map((end) => Math.max(2, (BAR_WIDTH * row[end]) / runsMax));
  const startOf = (place: number): number => widths.slice(0, place).reduce((sum, width) => sum + width, 0);
  return (
    <>
      <svg class="ends" width={BAR_WIDTH} height="12" aria-hidden="true">
        {ends.map((end, place) => (
          <rect key={end} class={end} x={startOf(place)} width={widths[place]} height="12" />
        ))}
      </svg>
      {ends.map((end) => `${grouped(row[end])} ${end}`).join(', ')}
    </>
  );
}
