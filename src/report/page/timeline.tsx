import { useEffect, useMemo, useState } from 'preact/hooks';
import { durationText } from '../clients/duration.ts';
import type { Odds, Step } from '../explanation.ts';
import type { ReportDetail } from '../model.ts';
import type { TraceModel, TraceSpan } from '../trace-model.ts';
import { type Cursor, failedUsOf, periodOfSteps } from './cursor.ts';
import { Names, useSideways } from './sideways.tsx';
import { type Bar, type Fold, foldedScale, LETTER, lanesOf } from './timeline-layout.ts';
import { countOf, momentOf } from './words.ts';

export const ROW = 18;
const WIDTH = 900;
const RIGHT = WIDTH - 12;
const STEPS_HEIGHT = 30;
const ODDS_HEIGHT = 48;

type Place = (us: number) => number;

interface TimelineProps {
  readonly detail: ReportDetail;
  readonly cursor: Cursor;
  readonly onStep: (step: number) => void;
}

function layoutOf(detail: ReportDetail) {
  const { explanation } = detail;
  // The faults that were over before the steps would take their room.
  const [beginUs = 0] = periodOfSteps(detail) ?? [];
  const trace = { ...detail.trace, spans: detail.trace.spans.filter(({ toUs }) => toUs >= beginUs) };
  const { steps = [], odds } = explanation ?? {};
  const endUs = Math.max(1, explanation === undefined ? trace.virtualUs : failedUsOf(detail));
  const moments = [...trace.spans.flatMap(({ fromUs, toUs }) => [fromUs, toUs]), ...steps.map(({ atUs }) => atUs)];
  const { shareOf, folds } = foldedScale([beginUs, ...moments.filter((us) => us >= beginUs)], endUs);
  const named = trace.hosts.filter(({ host }) =>
    trace.spans.some((span) => span.host === host && span.kind !== 'fault'),
  );
  const left = Math.min(170, 10 + LETTER * Math.max(10, ...named.map(({ name }) => name.length)));
  const place: Place = (us) => left + shareOf(us) * (RIGHT - left);
  return { steps, odds, endUs, folds, left, place, lanes: lanesOf(trace, endUs, place) };
}

/** The run up to its failure: the steps, the odds of the failure, faults, servers, alerts and commands. */
export function Timeline({ detail, cursor, onStep }: TimelineProps) {
  const [shown, setShown] = useState<TraceSpan | null>(null);
  const { steps, odds, endUs, folds, left, place, lanes } = useMemo(() => layoutOf(detail), [detail]);
  const failedUs = failedUsOf(detail);
  const { sideways, left: moved, follow, aim } = useSideways(WIDTH, place, failedUs);
  useEffect(() => aim(cursor.atUs), [cursor.atUs]);
  const oddsTop = steps.length === 0 ? 0 : STEPS_HEIGHT;
  const top = oddsTop + (odds === undefined ? 0 : ODDS_HEIGHT);
  const bottom = top + lanes.length * ROW;
  const upright = (atUs: number, tone: string) =>
    atUs < 0 ? null : <line x1={place(atUs)} x2={place(atUs)} y1={oddsTop} y2={bottom} class={tone} />;
  return (
    <>
      <div class="scroll" ref={sideways} onScroll={follow}>
        <svg class="timeline" viewBox={`0 0 ${WIDTH} ${bottom + 30}`} role="img" aria-label="Timeline of the run">
          <Axis {...{ folds, place, endUs, top: oddsTop, bottom }} />
          {odds === undefined ? null : <Curve {...{ odds, place, top: oddsTop }} />}
          {lanes.map(({ bars }, row) =>
            bars.map((bar, index) => <Span key={`${row} ${index}`} bar={bar} y={top + row * ROW} onShow={setShown} />),
          )}
          {upright(failedUs, 'failed')}
          {upright(cursor.atUs, 'chosen')}
          <StepMarks {...{ steps, place, left, onStep }} current={cursor.step} />
          <Names left={moved}>
            {[steps.length > 0 && ['steps', 14], odds !== undefined && ['odds', oddsTop + 28]]
              .concat(lanes.map(({ label }, row) => [label, top + row * ROW + 13]))
              .map((name, index) =>
                name === false ? null : (
                  <text key={index} x="0" y={name[1]}>
                    {name[0]}
                  </text>
                ),
              )}
          </Names>
        </svg>
      </div>
      {shown === null ? null : (
        <p class="hovered" role="status">
          {spanText(shown, detail.trace)}
        </p>
      )}
    </>
  );
}

function Axis(props: { folds: readonly Fold[]; place: Place; endUs: number; top: number; bottom: number }) {
  const { folds, place, endUs, top, bottom } = props;
  const ticks: number[] = [];
  for (const us of [0, ...folds.flatMap(({ fromUs, toUs }) => [fromUs, toUs])]) {
    if ((ticks.length === 0 || place(us) - place(ticks.at(-1)!) > 62) && RIGHT - place(us) > 85) ticks.push(us);
  }
  return (
    <g class="axis">
      {folds.map(({ fromUs, toUs }) => (
        <g key={fromUs} class="fold">
          <rect x={place(fromUs)} y={top} width={place(toUs) - place(fromUs)} height={bottom - top} />
          <text x={(place(fromUs) + place(toUs)) / 2} y={bottom + 26} text-anchor="middle">
            ‹ {durationText(toUs - fromUs)} ›
          </text>
        </g>
      ))}
      <line x1={place(0)} x2={RIGHT} y1={bottom} y2={bottom} class="rule" />
      {[...ticks, endUs].map((us) => (
        <text key={us} x={place(us)} y={bottom + 13} text-anchor={us === endUs ? 'end' : 'middle'}>
          {Number((us / 1e6).toPrecision(4))} s
        </text>
      ))}
    </g>
  );
}

/** How often the same failure follows when the run is kept up to each moment, from never to always. */
function Curve({ odds: { points }, place, top }: { odds: Odds; place: Place; top: number }) {
  const yOf = (share: number) => top + 4 + (1 - share) * (ODDS_HEIGHT - 12);
  const corners = points.map(({ atUs, runs, failures }) => `${place(atUs)},${yOf(failures / runs)}`);
  const [fromX, toX] = [place(points[0]?.atUs ?? 0), place(points.at(-1)?.atUs ?? 0)];
  return (
    <g class="odds">
      <polygon points={[`${fromX},${yOf(0)}`, ...corners, `${toX},${yOf(0)}`].join(' ')} />
      <polyline points={corners.join(' ')} />
      {points.map(({ atUs, runs, failures }) => (
        <circle key={atUs} cx={place(atUs)} cy={yOf(failures / runs)} r="3">
          <title>{`kept up to ${momentOf(Math.max(0, atUs))}: the same failure in ${failures} of ${countOf(runs, 'run')}`}</title>
        </circle>
      ))}
      <text x={place(0) + 4} y={yOf(1) + 8}>
        how often the same failure follows, 0 to 100 %
      </text>
    </g>
  );
}

interface StepMarksProps {
  readonly steps: readonly Step[];
  readonly place: Place;
  readonly left: number;
  readonly current: number;
  readonly onStep: (step: number) => void;
}

/** Steps that lie close together stand next to each other, each with a line to its moment. */
function StepMarks({ steps, place, left, current, onStep }: StepMarksProps) {
  const xs: number[] = [];
  for (const [index, { atUs }] of steps.entries()) {
    xs.push(Math.min(Math.max(place(atUs), (xs.at(-1) ?? left - 19) + 19), RIGHT - (steps.length - 1 - index) * 19));
  }
  return (
    <>
      {steps.map(({ atUs, kind, text }, index) => (
        // biome-ignore lint/a11y/noStaticElementInteractions: the list of steps has the same as buttons
        <g
          key={index}
          class={`step ${kind} ${index + 1 === current ? 'current' : ''}`}
          onClick={() => onStep(index + 1)}
        >
          <title>{text}</title>
          <line x1={xs[index]} y1="18" x2={place(atUs)} y2={STEPS_HEIGHT} />
          <circle cx={xs[index]} cy="10" r="8.5" />
          <text x={xs[index]} y="14" text-anchor="middle">
            {index + 1}
          </text>
        </g>
      ))}
    </>
  );
}

export function Span({ bar, y, onShow }: { bar: Bar; y: number; onShow: (span: TraceSpan) => void }) {
  const { span, label, x, width, labelAt } = bar;
  const labelX = labelAt === 'inside' ? x + 4 : labelAt === 'left' ? x - 3 : x + width + 3;
  const leads = span.kind === 'view' && span.detail !== '' ? ' leads' : '';
  return (
    <>
      {/* biome-ignore lint/a11y/noStaticElementInteractions: its title says the same to whoever cannot point */}
      <rect
        class={`bar ${span.kind}${leads}`}
        {...{ x, y: y + 2, width, height: ROW - 3, rx: 2 }}
        onMouseEnter={() => onShow(span)}
        onClick={() => onShow(span)}
      >
        <title>{`${span.kind}: ${label}`}</title>
      </rect>
      {labelAt === 'nowhere' ? null : (
        <text class="label" x={labelX} y={y + 13.5} text-anchor={labelAt === 'left' ? 'end' : 'start'}>
          {label}
        </text>
      )}
    </>
  );
}

export function spanText(span: TraceSpan, trace: TraceModel): string {
  const host = trace.hosts.find((each) => each.host === span.host)?.name;
  const where = host === undefined ? '' : ` on ${host}`;
  const when = `${momentOf(span.fromUs)} to ${momentOf(span.toUs)} (${durationText(span.toUs - span.fromUs)})`;
  if (span.kind === 'down' && span.host < 0) return `${span.name}: ${span.detail}, ${when}`;
  if (span.kind === 'view' && span.host < 0) return `${span.name} reports that it leads, ${when}`;
  const nameOf = (number: string): string => trace.hosts[Number(number)]?.name ?? `host ${number}`;
  const named = span.detail.replace(/(?<=: )hosts? ([\d, ]+)$/, (_, all: string) => all.replace(/\d+/g, nameOf));
  const detail = span.kind === 'fault' ? named : span.detail;
  return `${span.kind} ${span.name}${where}, ${when}${detail === '' ? '' : `: ${detail}`}`;
}
