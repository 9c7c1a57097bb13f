import { useEffect } from 'preact/hooks';
import { durationText } from '../clients/duration.ts';
import { type ClientOperation, isContradicting, numberedText } from '../clients/history.ts';
import type { ReportDetail } from '../model.ts';
import { Backdrop, backdropOf, laneNames } from './backdrop.tsx';
import { type BarLayout, barLayout, labelOf, type OperationBar, type Pause } from './history-layout.ts';
import { Names, useSideways } from './sideways.tsx';
import { ROW, spanText } from './timeline.tsx';
import { LETTER } from './timeline-layout.ts';
import { momentOf, secondsOf } from './words.ts';

const LANE = 38;
export const [LEFT, MARGIN] = [110, 16];

interface BarsProps {
  readonly detail: ReportDetail;
  readonly operations: readonly ClientOperation[];
  readonly labelled: readonly ClientOperation[];
  readonly room: number;
  /** The moment to keep in sight, and the one at which all panels stand. */
  readonly aimUs: number;
  readonly atUs: number;
  readonly onSay: (text: string) => void;
  readonly onChoose: (operation: ClientOperation) => void;
}

/** A bar for each operation, from its call to its answer, in the row of its client. */
export function OperationBars({ detail, operations, labelled, room, aimUs, atUs, onSay, onChoose }: BarsProps) {
  const layout = barLayout(operations, labelled, LEFT, room - MARGIN);
  const { bars, rows, fromUs, toUs, place } = layout;
  const lanes = backdropOf(detail, fromUs, toUs, place);
  const top = lanes.length * ROW + 6;
  const [width, bottom] = [Math.floor(place(toUs) + MARGIN), top + rows.length * LANE];
  const { sideways, left, follow, aim } = useSideways(width, place, aimUs);
  useEffect(() => aim(aimUs), [aimUs, width]);
  return (
    <div class="scroll" ref={sideways} onScroll={follow}>
      <svg class="operations" width={width} height={bottom + 20} aria-label="Operations of each client">
        <Backdrop
          lanes={lanes}
          left={LEFT + left}
          bottom={bottom}
          onShow={(span) => onSay(spanText(span, detail.trace))}
        />
        {rows.map((_, row) => (
          <line
            key={row}
            class="lane"
            x1={LEFT}
            x2={place(toUs)}
            y1={top + (row + 0.5) * LANE}
            y2={top + (row + 0.5) * LANE}
          />
        ))}
        <Axis layout={layout} labelled={labelled} bottom={bottom} />
        {atUs < fromUs || atUs > toUs ? null : (
          <line class="chosen" x1={place(atUs)} x2={place(atUs)} y1={top} y2={bottom} />
        )}
        {bars.map((bar, at) => (
          <Operation key={at} left={LEFT + left} y={top + bar.row * LANE} {...{ bar, onSay, onChoose }} />
        ))}
        <Names left={left}>
          <rect class="margin" x="-1" width={LEFT - 3} height={bottom + 20} />
          {laneNames(lanes)}
          {rows.map((client, row) => (
            <text key={`client ${row}`} x="0" y={top + (row + 0.5) * LANE + 4}>
              {client === rows[row - 1] ? '' : client}
            </text>
          ))}
        </Names>
      </svg>
    </div>
  );
}

function Axis(props: { layout: BarLayout; labelled: readonly ClientOperation[]; bottom: number }) {
  const { layout, labelled, bottom } = props;
  const { pauses, place } = layout;
  const ticks: number[] = [];
  for (const { callUs } of labelled)
    if (ticks.length === 0 || place(callUs) - place(ticks.at(-1)!) > 62) ticks.push(callUs);
  const isClear = ({ fromUs, toUs }: Pause): boolean =>
    ticks.every((us) => Math.abs(place(us) + 26 - (place(fromUs) + place(toUs)) / 2) > 56);
  return (
    <g class="axis">
      <line class="rule" x1={LEFT} x2={place(layout.toUs)} y1={bottom} y2={bottom} />
      {ticks.map((us) => (
        <g key={us}>
          <line class="rule" x1={place(us)} x2={place(us)} y1={bottom} y2={bottom + 14} />
          <text x={place(us) + 3} y={bottom + 14}>
            {secondsOf(us)}
          </text>
        </g>
      ))}
      {pauses.filter(isClear).map(({ fromUs, toUs }) => (
        <text key={`pause ${fromUs}`} x={(place(fromUs) + place(toUs)) / 2} y={bottom + 14} text-anchor="middle">
          ‹ {durationText(Math.round(toUs - fromUs))} ›
        </text>
      ))}
    </g>
  );
}

function Operation(props: { bar: OperationBar; y: number; left: number } & Pick<BarsProps, 'onSay' | 'onChoose'>) {
  const { bar, y, left, onSay, onChoose } = props;
  const { operation, x, width } = bar;
  const { client, callUs, endUs, ending } = operation;
  const later = ending === 'unknown' ? ' It may take effect at any later time.' : '';
  const text = `${client}, ${momentOf(callUs)} to ${momentOf(endUs)} (${durationText(endUs - callUs)}): ${numberedText(operation)}.${later}`;
  const hidden = Math.max(0, left - x);
  const letters = Math.floor((width - hidden - 16) / LETTER);
  return (
    // biome-ignore lint/a11y/useSemanticElements: SVG has no button
    <g
      class={`operation ${ending}${isContradicting(operation) ? ' contradicts' : ''}`}
      role="button"
      tabindex={0}
      aria-label={text}
      onMouseEnter={() => onSay(text)}
      onFocus={() => onSay(text)}
      onClick={() => onChoose(operation)}
      onKeyDown={({ key }) => key === 'Enter' && onChoose(operation)}
    >
      <rect x={x + 0.5} y={y + 3} width={width - 1} height={LANE - 6} rx="4" />
      {/* An inner drawing cuts off letters that are wider than usual. */}
      <svg x={x + hidden + 6} y={y} width={Math.max(0, width - hidden - 8)} height={LANE} aria-hidden="true">
        {(letters < 5 ? [] : labelOf(operation, letters)).map((part, at) => (
          <text key={at} class="label" y={16 + at * 13}>
            {part}
          </text>
        ))}
      </svg>
    </g>
  );
}
