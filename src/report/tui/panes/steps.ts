import { countText } from '../../../plan/count-text.ts';
import { operationOf } from '../../clients/older-files.ts';
import { type BriefStep, type Explanation, type Step, secondsText, stepText } from '../../explanation.ts';
import { cellText, type Line, line, type Tone } from '../line.ts';
import { contradictingRows } from '../recording/contradiction.ts';
import type { Recording, RecordingFacts } from '../recording/recording.ts';
import { failureRow } from '../seek.ts';
import { wrapped } from './lower.ts';
import { operationLines } from './operations.ts';

const TONES: Partial<Record<Step['kind'], Tone>> = { violation: 'bad', fault: 'warn', defect: 'warn', wait: 'warn' };

/** The operations get more of the screen only if the steps do not need it. */
const OPERATIONS_SHARE = 0.35;

interface ShownStep extends Step, Pick<BriefStep, 'mark'> {}

/** The steps that `replay` prints. One that the long form has too takes its place in the trace from there. */
export function shownSteps({ brief, steps }: Explanation): readonly ShownStep[] {
  if (brief === undefined || brief.steps.length === 0) return steps;
  return brief.steps.map(({ stack, ...step }) => {
    const atOnce = steps.filter(({ atUs, kind }) => atUs === step.atUs && kind === step.kind);
    const long = atOnce.find(({ actor, operation }) => actor === step.actor || operation !== undefined);
    return { event: -1, host: -1, ...long, ...step, details: stack ?? long?.details ?? [] };
  });
}

/** The short form has other steps than the long one, so it leaves out other faults. */
function shownNotes({ brief, notes }: Explanation): readonly string[] {
  if (brief?.unfitNotes === undefined || brief.steps.length === 0) return notes;
  const { unfitNotes, otherFaults } = brief;
  const hidden = otherFaults > 0 ? [`Not shown: ${countText(otherFaults, 'other fault')}.`] : [];
  return [...hidden, ...notes.filter((note) => !unfitNotes.includes(note))];
}

/** The explanation over the whole screen. Where it does not fit, some steps are cut to one line, but never the chosen one. */
export function stepsLines(
  explanation: Explanation,
  chosen: number,
  height: number,
  width: number,
  { contradiction = [], otherBuild = '' }: Partial<RecordingFacts> = {},
): Line[] {
  const { brief, headline } = explanation;
  const notes = shownNotes(explanation);
  const steps = shownSteps(explanation);
  const timeWidth = Math.max(...steps.map(({ atUs }) => secondsText(atUs).length));
  const indent = ' '.repeat(timeWidth + 7);
  const linesOf = (step: ShownStep, index: number, isWhole: boolean): Line[] => {
    const head = `${index === chosen ? '>' : ' '}${String(index + 1).padStart(2)}. ${secondsText(step.atUs).padStart(timeWidth)}  `;
    const tone = index === chosen ? 'cursor' : step.mark ? 'bad' : (TONES[step.kind] ?? 'plain');
    const words = stepText(step) + (step.mark ? `  <- ${step.mark}` : '');
    const details = brief === undefined || index === chosen ? step.details : [];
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
    ...wrapped(cellText(brief?.symptom ?? headline), width).map((text) => line(text, 'title')),
    ...[...(brief?.facts ?? []), ...(brief?.faults ?? []).map((fault) => `Fault: ${fault}`)]
      .flatMap((fact) => wrapped(cellText(fact), width))
      .map((text) => line(text)),
    line(''),
  ];
  const foot = notes.flatMap((note) => wrapped(cellText(note), width)).map((text) => line(text, 'quiet'));
  const whole = steps.map((step, index) => linesOf(step, index, true));
  const spare = height - top.length - whole.flat().length;
  const operationsHeight = Math.max(spare, Math.ceil((height - top.length) * OPERATIONS_SHARE));
  const head = [...top, ...operationLines(contradiction, operationsHeight, width)];
  let room = height - head.length - (steps.length - 1) - (whole[chosen]?.length ?? 0);
  // A cause comes before its effects, so the earlier steps get the room that is left.
  const blocks = whole.map((lines, index) => {
    if (index === chosen) return lines;
    if (lines.length - 1 > room) return linesOf(steps[index]!, index, false);
    room -= lines.length - 1;
    return lines;
  });
  const [before, own] = [blocks.slice(0, chosen).flat().length, blocks[chosen]?.length ?? 0];
  const hidden = Math.max(0, Math.min(before, head.length + before + own - height));
  return [...head, ...blocks.flat().slice(hidden), line(''), ...foot].slice(0, height);
}

/** The row of a step in the recording; -1 where the recording has dropped it to stay within its bound. */
export function rowOfStep(run: Recording, step: Step): number {
  const { atUs, event, host, kind } = step;
  const answer = [...contradictingRows(run)].find(
    ([, { number, endUs }]) => endUs === atUs && operationOf(step)?.number === number,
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
