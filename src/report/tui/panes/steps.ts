import {
  type Explanation,
  FAULTS_TITLE,
  headlineOf,
  linesBelow,
  type Step,
  secondsText,
  stepText,
} from '../../explanation.ts';
import { type LogsAround, logsAroundLines } from '../../logs-around.ts';
import { cellText, type Line, line, ruled, type Tone } from '../line.ts';
import { contradictingRows } from '../recording/contradiction.ts';
import type { Recording, RecordingFacts } from '../recording/recording.ts';
import { failureRow } from '../seek.ts';
import { wrapped } from './lower.ts';
import { operationLines } from './operations.ts';

const TONES: Partial<Record<Step['kind'], Tone>> = { violation: 'bad', fault: 'warn', defect: 'warn', wait: 'warn' };

/** The operations get more of the screen only if the steps do not need it. */
const OPERATIONS_SHARE = 0.35;

/** The explanation over the whole screen. Where it does not fit, some steps are cut to one line, but never the chosen one. */
export function stepsLines(
  explanation: Explanation,
  chosen: number,
  height: number,
  width: number,
  { contradiction = [], otherBuild = '' }: Partial<RecordingFacts> = {},
): Line[] {
  const { brief, steps, notes } = explanation;
  const timeWidth = Math.max(...steps.map(({ atUs }) => secondsText(atUs).length));
  const indent = ' '.repeat(timeWidth + 7);
  const linesOf = (step: Step, index: number, isWhole: boolean): Line[] => {
    const head = `${index === chosen ? '>' : ' '}${String(index + 1).padStart(2)}. ${secondsText(step.atUs).padStart(timeWidth)}  `;
    const tone = index === chosen ? 'cursor' : step.mark ? 'bad' : (TONES[step.kind] ?? 'plain');
    const words = stepText(step);
    const details = brief === undefined || index === chosen ? linesBelow(step) : [];
    const wrap = (text: string): string[] => wrapped(cellText(text), width - indent.length);
    if (!isWhole) return [line(`${head}${cellText(words)}`, tone)];
    return [
      ...wrap(words).map((text, row) => line(`${row === 0 ? head : indent}${text}`, tone)),
      ...details.flatMap(wrap).map((text) => line(`${indent}${text}`, 'quiet')),
      ...wrap(step.jump ?? '').map((text) => line(`${indent}${text}`, 'bad')),
    ];
  };
  const top = [
    ...wrapped(cellText(otherBuild), width).map((text) => line(text, 'warn')),
    ...wrapped(cellText(headlineOf(explanation)), width).map((text) => line(text, 'title')),
    ...(brief?.facts ?? []).flatMap((fact) => wrapped(cellText(fact), width)).map((text) => line(text)),
    line(''),
    ...(brief?.objects ?? [])
      .flatMap((request) => wrapped(cellText(request), width))
      .map((text) => line(text, 'quiet')),
    ...(brief?.logs ? logLines(brief.logs, width) : []),
  ];
  const round = brief?.faults ? [FAULTS_TITLE, ...brief.faults] : [];
  const foot = [...round, ...notes]
    .flatMap((note) => wrapped(cellText(note), width))
    .map((text) => line(text, 'quiet'));
  const whole = steps.map((step, index) => linesOf(step, index, true));
  const spare = height - top.length - whole.flat().length;
  const operationsHeight = Math.max(spare, Math.ceil((height - top.length) * OPERATIONS_SHARE));
  const head = [...top, ...operationLines(contradiction, operationsHeight, width)];
  let room = height - head.length - (steps.length - 1) - (whole[chosen]?.length ?? 0);
  // A cause comes before its effects, so the earlier steps get the room that is left.
  const blocks = whole.map((lines, index) => {
    if (index === chosen) return lines;
    if (lines.length - 1 > room && !steps[index]!.isWhole) return linesOf(steps[index]!, index, false);
    room -= lines.length - 1;
    return lines;
  });
  const [before, own] = [blocks.slice(0, chosen).flat().length, blocks[chosen]?.length ?? 0];
  const hidden = Math.max(0, Math.min(before, head.length + before + own - height));
  return [...head, ...blocks.flat().slice(hidden), line(''), ...foot].slice(0, height);
}

function logLines(logs: LogsAround, width: number): Line[] {
  const rows = logsAroundLines(logs, width - 1).map((text, at) =>
    line(` ${cellText(text)}`, at === 0 ? 'quiet' : 'plain'),
  );
  return [ruled(`the logs around entry ${logs.index}`, width), ...rows, ruled('steps', width)];
}

/** The row of a step in the recording; -1 where the recording has dropped it to stay within its bound. */
export function rowOfStep(run: Recording, step: Step): number {
  const { atUs, event, host, kind } = step;
  const answer = [...contradictingRows(run)].find(
    ([, { number, endUs }]) => endUs === atUs && step.operation?.number === number,
  );
  if (answer !== undefined) return answer[0];
  if (
    kind === 'violation' &&
    run.facts.findings[0] !== undefined &&
    run.timeAt(Math.max(run.firstRow, failureRow(run))) === atUs
  )
    return failureRow(run);
  if (atUs < run.timeAt(run.firstRow)) return -1;
  const last = run.rowAtTime(atUs);
  let found = last;
  for (let row = last; row >= run.firstRow && run.timeAt(row) === atUs; row--) {
    const at = run.row(row);
    if (at.event === event && (at.host === host || at.host < 0)) found = row;
  }
  return found;
}
