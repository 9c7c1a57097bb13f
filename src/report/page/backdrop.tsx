/** The faults and the leaders, as lanes above a drawing of operations and as shades behind it. */
import type { ReportDetail } from '../model.ts';
import type { TraceSpan } from '../trace-model.ts';
import { ROW, Span } from './timeline.tsx';
import { type Bar, type Lane, LETTER } from './timeline-layout.ts';

const [KINDS_MAX, ROWS_MAX, NAME_MAX] = [7, 2, 18];
const START_US = 2e6;

/** A span with the name of its lane, and the hosts that it is about. */
interface Entry {
  readonly lane: string;
  readonly label: string;
  readonly span: TraceSpan;
}

const isOfLoad = ({ detail, isPause }: TraceSpan): boolean => isPause === true || detail.startsWith('load.');

/** A node that fails at each start is not down for long, but reports no state. Any start takes a moment. */
const isSilent = ({ name, fromUs, toUs }: TraceSpan): boolean => name === 'no state' && toUs - fromUs > START_US;

function entriesOf({ trace: { spans, hosts }, history }: ReportDetail): Entry[] {
  const nameOf = (host: string | number): string => hosts[Number(host)]?.name ?? '';
  const faults = spans
    .filter(({ kind }) => kind === 'fault')
    .map((span): Entry => {
      const [kind = '', where = ''] = span.detail.split(': ');
      if (isOfLoad(span)) return { lane: 'load', label: kind.replace('load.', ''), span };
      return { lane: kind, label: /^hosts? ([\d, ]+)$/.exec(where)?.[1]?.replace(/\d+/g, nameOf) ?? '', span };
    });
  // The power loss at the end of a run is no fault of its plan.
  const down = spans.filter((span) => span.fromUs > 0 && (span.kind === 'down' || isSilent(span)));
  const outages = down.flatMap((span): Entry[] => {
    const together = down.filter(({ fromUs, toUs }) => fromUs === span.fromUs && toUs === span.toUs);
    const label = together
      .map(({ host }) => nameOf(host))
      .sort()
      .join(', ');
    return together[0] === span
      ? [{ lane: span.name, label, span: { ...span, kind: 'down', name: label, detail: span.name, host: -1 } }]
      : [];
  });
  // Two leaders of one term show only by their terms.
  const termOf = (node: string, atUs: number): string | undefined =>
    spans
      .find(({ kind, host, fromUs }) => kind === 'view' && nameOf(host) === node && fromUs === atUs)
      ?.name.match(/^\w+ [1-9]\d*/)?.[0];
  const leaders = (history?.leaders ?? []).map(
    ({ node, ...times }): Entry => ({
      lane: 'leader',
      label: [node, termOf(node, times.fromUs) ?? []].flat().join(', '),
      span: { kind: 'view', name: node, detail: 'leader', host: -1, ...times },
    }),
  );
  return [...faults, ...outages, ...leaders];
}

/** Bars that overlap, such as those of two leaders, get a second row. */
function rowsOf(entries: readonly Entry[], place: (us: number) => number, left: number, right: number): Bar[][] {
  const rows: Entry[][] = [];
  for (const entry of entries) {
    const free = rows.find((row) => row.at(-1)!.span.toUs <= entry.span.fromUs) ?? rows[ROWS_MAX - 1];
    if (free === undefined) rows.push([entry]);
    else free.push(entry);
  }
  return rows.map((row) =>
    row.map(({ span, label }, at) => {
      const x = place(span.fromUs);
      const width = Math.max(3, place(span.toUs) - x);
      const next = row[at + 1];
      const room = (next === undefined ? right : place(next.span.fromUs)) - x;
      const needed = label.length * LETTER + 6;
      // A second leader is often a sliver at the very end, and its name matters most.
      const before = at === 0 ? left : place(row[at - 1]!.span.toUs) + needed;
      const otherwise = span.kind === 'view' && x - needed >= before ? 'left' : 'nowhere';
      const labelAt = needed <= Math.min(width, room) ? 'inside' : width + needed <= room ? 'right' : otherwise;
      return { span, label, x, width, labelAt };
    }),
  );
}

/** A lane for each kind of fault between two times, one for the hosts that are down, and one for the leaders. */
export function backdropOf(detail: ReportDetail, fromUs: number, toUs: number, place: (us: number) => number): Lane[] {
  const namesOf = (list: readonly Entry[]): string[] => [...new Set(list.map(({ lane }) => lane))];
  const within = entriesOf(detail).filter(({ span }) => span.fromUs <= toUs && span.toUs >= fromUs);
  const first = namesOf(within).slice(0, KINDS_MAX);
  const entries = within.map((entry) =>
    entry.span.kind !== 'fault' || first.includes(entry.lane)
      ? entry
      : { ...entry, lane: 'other faults', label: `${entry.lane} ${entry.label}` },
  );
  return namesOf(entries).flatMap((name) => {
    const own = entries.filter(({ lane }) => lane === name);
    return rowsOf(own, place, place(fromUs), place(toUs)).map((bars, row) => ({
      label: row === 0 ? name : name === 'leader' ? 'second leader' : '',
      bars,
    }));
  });
}

interface BackdropProps {
  readonly lanes: readonly Lane[];
  /** Where the part of the drawing begins that is in sight. */
  readonly left: number;
  readonly bottom: number;
  readonly onShow: (span: TraceSpan) => void;
}

export function Backdrop({ lanes, left, bottom, onShow }: BackdropProps) {
  const top = lanes.length * ROW + 2;
  const bars = lanes.flatMap((lane) => lane.bars);
  const inSight = (bar: Bar): Bar =>
    bar.x < left && bar.x + bar.width > left ? { ...bar, x: left, width: bar.x + bar.width - left } : bar;
  return (
    <>
      <g class="shades">
        {bars.map(({ span, x, width }, at) =>
          span.kind === 'view' || isOfLoad(span) ? null : (
            <rect key={at} x={x} y={top} width={width} height={bottom - top} />
          ),
        )}
      </g>
      {bars.map(({ span, x }, at) =>
        span.kind === 'view' && x > left ? <line key={at} class="elected" x1={x} x2={x} y1={top} y2={bottom} /> : null,
      )}
      {lanes.map((lane, row) =>
        lane.bars.map((bar, at) => <Span key={`${row} ${at}`} bar={inSight(bar)} y={row * ROW} onShow={onShow} />),
      )}
    </>
  );
}

export const laneNames = (lanes: readonly Lane[]) =>
  lanes.map(({ label }, row) => (
    <text key={row} class="label" x="0" y={row * ROW + 13}>
      {label.length > NAME_MAX ? label.slice(label.indexOf('.') + 1) : label}
    </text>
  ));
