import * as Plot from '@observablehq/plot';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { durationText } from '../clients/duration.ts';
import { type ClientHistory, type ClientOperation, ENDINGS, isContradicting } from '../clients/history.ts';
import type { ReportDetail } from '../model.ts';
import { Backdrop, backdropOf, laneNames } from './backdrop.tsx';
import { failedUsOf, type Period } from './cursor.ts';
import { LEFT, MARGIN } from './operation-bars.tsx';
import { ROW, spanText } from './timeline.tsx';

const [RATE_HEIGHT, LATENCY_HEIGHT, AXIS_HEIGHT] = [96, 150, 22];
const SECOND_US = 1e6;

const lengthOf = ([fromUs, toUs]: Period): number => toUs - fromUs;
const isIn = ([fromUs, toUs]: Period, atUs: number): boolean => atUs >= fromUs && atUs <= toUs;

const frameOf = (width: number): Plot.PlotOptions => ({
  width,
  marginLeft: LEFT,
  marginRight: MARGIN,
  marginTop: 22,
  color: { domain: ENDINGS, range: ENDINGS.map((ending) => `var(--${ending})`) },
});

function ratePlot(history: ClientHistory, width: number, period: Period): Element {
  const { answers, intervalUs } = history;
  const parts = answers.flatMap((counts, at) =>
    counts.map((count, kind) => ({
      from: Math.max(period[0], at * intervalUs),
      to: Math.min(period[1], (at + 1) * intervalUs),
      rate: (count * SECOND_US) / intervalUs,
      ending: ENDINGS[kind],
    })),
  );
  const shown = parts.filter(({ from, to, rate }) => rate > 0 && from < to);
  return Plot.plot({
    ...frameOf(width),
    height: RATE_HEIGHT,
    marginBottom: 4,
    x: { domain: period, axis: null },
    y: { label: 'operations/s', labelArrow: 'none', grid: true, ticks: 3, tickSize: 0 },
    marks: [
      Plot.rectY(shown, { x1: 'from', x2: 'to', y: 'rate', fill: 'ending', insetRight: 1, className: 'rates' }),
      Plot.ruleY([0], { strokeOpacity: 0.3 }),
    ],
  });
}

function latencyPlot(history: ClientHistory, width: number, period: Period): Element {
  // The grid of the whole run is too coarse for a part of it, so the operations near the steps are added.
  const isPart = 2 * lengthOf(period) < history.answers.length * history.intervalUs;
  const exact = (isPart ? history.operations : []).map(
    ({ callUs, endUs, ending }) => [callUs, endUs - callUs, ending] as const,
  );
  const all = [...new Map([...history.latencies, ...exact].map((each) => [each.join(), each])).values()].map(
    ([callUs, tookUs, ending]) => ({ callUs, tookUs: Math.max(1, tookUs), ending }),
  );
  const points = all.filter(({ callUs }) => isIn(period, callUs));
  const powers = all.map(({ tookUs }) => Math.log10(tookUs));
  const [low, high] = [Math.floor(Math.min(...powers)), Math.floor(Math.max(...powers)) + 1];
  const ticks = Array.from({ length: high - low + 1 }, (_, at) => 10 ** (low + at));
  const marked = history.operations.filter((each) => isContradicting(each) && isIn(period, each.callUs));
  const at = { x: 'callUs', y: ({ callUs, endUs }: ClientOperation) => Math.max(1, endUs - callUs) };
  // Operations that lie close together share one label.
  const near = (one: ClientOperation) =>
    marked.filter(
      (each) =>
        (Math.abs(each.callUs - one.callUs) / lengthOf(period)) * width < 24 &&
        Math.abs(Math.log10(at.y(each) / at.y(one))) / (high - low) < 0.25,
    );
  const text = (one: ClientOperation): string =>
    near(one)[0] === one
      ? near(one)
          .map(({ number }) => `#${number}`)
          .join(' ')
      : '';
  return Plot.plot({
    ...frameOf(width),
    height: LATENCY_HEIGHT,
    marginBottom: AXIS_HEIGHT,
    x: { domain: period, label: null, tickFormat: (us: number) => `${us / SECOND_US} s` },
    y: { type: 'log', domain: [ticks[0], ticks.at(-1)] },
    marks: [
      Plot.gridY(ticks),
      Plot.axisY(ticks, { label: 'latency', labelArrow: 'none', tickSize: 0, text: durationText }),
      Plot.dot(points, { x: 'callUs', y: 'tookUs', fill: 'ending', r: 2.2, fillOpacity: 0.8, className: 'latencies' }),
      Plot.dot(marked, { ...at, r: 5.5, stroke: 'var(--bad)', strokeWidth: 2 }),
      Plot.text(marked, { ...at, text, dy: -14, stroke: 'var(--paper)', fill: 'var(--bad)', className: 'numbers' }),
    ],
  });
}

/** Clients notice nothing of a node that stays behind, so a failure without a contradiction also gets this plot. */
function commitPlot(history: ClientHistory, width: number, period: Period): Element {
  const { commits, intervalUs } = history;
  const points = commits
    .flatMap(({ node, numbers }) =>
      numbers.map((commit, at) => ({ node, atUs: (at + 1) * intervalUs, commit: commit < 0 ? Number.NaN : commit })),
    )
    .filter(({ atUs }) => isIn(period, atUs));
  const ends = commits.flatMap(({ node }) => points.findLast((each) => each.node === node && each.commit >= 0) ?? []);
  const highest = Math.max(1, ...ends.map(({ commit }) => commit));
  const text = (end: (typeof ends)[number]): string => {
    const near = ends.filter(
      ({ commit, atUs }) =>
        Math.abs(commit - end.commit) < highest / 5 && Math.abs(atUs - end.atUs) < lengthOf(period) / 5,
    );
    return near[0] === end ? near.map(({ node, commit }) => `${node} at ${commit}`).join(', ') : '';
  };
  const at = { x: 'atUs', y: 'commit' };
  return Plot.plot({
    ...frameOf(width),
    height: RATE_HEIGHT,
    marginBottom: 4,
    x: { domain: period, axis: null },
    y: { label: 'commit number', labelArrow: 'none', grid: true, ticks: 3, tickSize: 0, zero: true },
    marks: [
      Plot.line(points, { ...at, z: 'node', stroke: 'var(--view)', curve: 'step-after', className: 'commits' }),
      Plot.text(ends, {
        ...at,
        text,
        dx: -10,
        dy: -8,
        textAnchor: 'end',
        fill: 'currentColor',
        stroke: 'var(--paper)',
      }),
    ],
  });
}

interface AnswersProps {
  readonly detail: ReportDetail;
  readonly history: ClientHistory;
  readonly room: number;
  readonly period: Period;
  readonly atUs: number;
  /** The operations whose bars are shown. */
  readonly shown: readonly ClientOperation[];
  readonly onSay: (text: string) => void;
  readonly onPick: (atUs: number) => void;
}

/** How many operations ended and how long they took. */
export function Answers({ detail, history, room, period, atUs, shown, onSay, onPick }: AnswersProps) {
  const drawing = useRef<SVGGElement>(null);
  const hasCommits = history.commits.length > 0 && !history.operations.some(isContradicting);
  const plots = [...(hasCommits ? [commitPlot] : []), ratePlot, latencyPlot];
  useLayoutEffect(() => {
    // All plots go into one drawing, so that the faults lie behind them.
    for (const [at, make] of plots.entries())
      drawing.current?.children[at]?.replaceChildren(...make(history, room, period).querySelectorAll(':scope > g'));
  }, [history, room, ...period]);
  const inner = room - LEFT - MARGIN;
  const place = (us: number): number => LEFT + Math.max(0, Math.min(1, (us - period[0]) / lengthOf(period))) * inner;
  const lanes = backdropOf(detail, ...period, place);
  const top = lanes.length * ROW + 4;
  const bottom = top + (plots.length - 1) * RATE_HEIGHT + LATENCY_HEIGHT - AXIS_HEIGHT;
  const [fromX, toX] = [place(shown[0]!.callUs), place(Math.max(...shown.map((each) => each.endUs)))];
  const upright = (us: number, tone: string) =>
    us < 0 ? null : <line x1={place(us)} x2={place(us)} y1={top} y2={bottom} class={tone} />;
  return (
    <div class="scroll">
      {/* biome-ignore lint/a11y/useKeyWithClickEvents: the buttons above the bars go to the same operations */}
      <svg
        class="answers"
        width={room}
        height={bottom + AXIS_HEIGHT}
        role="img"
        aria-label="Answers and latency over time"
        onClick={({ clientX, currentTarget }) =>
          onPick(period[0] + ((clientX - currentTarget.getBoundingClientRect().left - LEFT) / inner) * lengthOf(period))
        }
      >
        <Backdrop lanes={lanes} left={LEFT} bottom={bottom} onShow={(span) => onSay(spanText(span, detail.trace))} />
        {laneNames(lanes)}
        {upright(failedUsOf(detail), 'failed')}
        {atUs === failedUsOf(detail) ? null : upright(atUs, 'chosen')}
        <g class="plot" ref={drawing}>
          {plots.map((_, at) => (
            <g key={at} transform={`translate(0 ${top + at * RATE_HEIGHT})`} />
          ))}
        </g>
        <rect class="window" x={fromX - 2} y={bottom - 1} width={toX - fromX + 4} height="4" rx="2" />
      </svg>
    </div>
  );
}
