import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import type { OperatorStep } from '../../plan/plan.ts';
import type { CommandRecord, Finding, RunResult } from '../../plan/result.ts';
import { RECORD, type TraceRecord } from '../../sim/trace.ts';
import { cut } from './words.ts';

const STEP_MARK = 'operator:';
const SCRIPT_LINES_MAX = 5;
const OUTPUT_LINES_MAX = 2;
const FAILED_LINES_MAX = 5;
const LINE_MAX = 180;

/** Commands that only inform people. A step that has nothing else changes nothing in the system. */
const TALK = /^(escalate|post-update|set-status-page|open-ticket|ack-alert|echo|sleep)\b/;

/** A step of the operator that began. `ended` is absent when the run failed while the step was running. */
interface Begun {
  readonly place: number;
  readonly step: OperatorStep;
  readonly ended: CommandRecord | undefined;
}

function begunSteps({ plan, commands }: RunResult, records: readonly TraceRecord[]): Begun[] {
  const begun: Begun[] = [];
  for (const [place, { kind, text }] of records.entries()) {
    if (kind !== RECORD.mark || !text.startsWith(STEP_MARK)) continue;
    const step = plan.operator?.steps.find(({ id }) => id === text.slice(STEP_MARK.length));
    if (step !== undefined) begun.push({ place, step, ended: commands.find((command) => command.step === step.id) });
  }
  return begun;
}

function linesOf(text: string): string[] {
  return text.split('\n').filter((line) => line.trim() !== '');
}

function outputOf(ended: CommandRecord | undefined): string[] {
  return ended === undefined ? [] : [...linesOf(ended.stdout), ...linesOf(ended.stderr)];
}

/** The end of its output says why a step has failed. */
function shownOutput(ended: CommandRecord | undefined): string[] {
  const lines = outputOf(ended);
  if (ended?.asExpected !== false) return shownLines(lines.join('\n'), OUTPUT_LINES_MAX);
  const last = lines
    .slice(-FAILED_LINES_MAX)
    .map((line) => (line.length > LINE_MAX ? `...${line.slice(-LINE_MAX)}` : line));
  return lines.length > last.length ? ['...', ...last] : last;
}

const topicOf = (step: string): string => `step ${step}`;

/** The sentence of the finding names this step already. */
export const isFailedStep = ({ kind, topic }: Moment, { property, args }: Finding): boolean =>
  kind === 'command' && property === 'INV-STEP-AS-EXPECTED' && topic === topicOf(`${readFacts(args).step}`);

/** The operator's steps, each with its commands and their output. */
export function commandMoments({ records, finding }: FailedRun, result: RunResult): Moment[] {
  return begunSteps(result, records).map(({ place, step, ended }) => {
    const script = linesOf(step.script.replace(/\s*\\\n\s*/g, ' ')).filter((line) => !line.trim().startsWith('#'));
    const isNamed = readFacts(finding.args).step === step.id || ended?.asExpected === false;
    const acts = step.phase !== 'diagnose' && !script.every((line) => TALK.test(line.trim()));
    const isIdle = script.every((line) => line.trim().startsWith('sleep '));
    const outcome = ended === undefined ? 'is still running at the failure' : `exits with ${ended.code}`;
    return {
      place,
      host: -1,
      kind: 'command',
      text: `step "${step.id}"${step.on === 'operator' ? '' : ` on ${step.on}`} ${outcome}${ended?.asExpected === false ? ', which is not what the scenario expects' : ''}`,
      weight: isNamed ? 12 : isIdle ? 1 : !acts ? 2 : step.phase === 'resolve' ? 8 : 5,
      topic: topicOf(step.id),
      details: [
        ...shownLines(script.join('\n'), SCRIPT_LINES_MAX).map((line) => `$ ${line}`),
        ...shownOutput(ended).map((line) => `> ${line}`),
      ],
      ...((acts && step.phase === 'resolve') || isNamed ? { cause: `"${step.id}"` } : {}),
    };
  });
}

/** Where there are too many lines, short ones are joined, so that a table or JSON still says something. */
export function shownLines(text: string, linesMax: number): string[] {
  const lines = linesOf(text).map((line) => line.trim().replace(/\s{2,}/g, '  '));
  const kept: string[] = [];
  for (const [at, line] of lines.entries()) {
    const last = kept.at(-1);
    const isTight = kept.length + lines.length - at > linesMax;
    const joins = last !== undefined && isTight && (kept.length === linesMax || last.length + line.length < LINE_MAX);
    if (joins) kept[kept.length - 1] = `${last} \u21b5 ${line}`;
    else kept.push(line);
  }
  return kept.map((line) => cut(line, LINE_MAX));
}

/** The trace with a record of the kind `operator` for each line that the operator typed or was shown. */
export function withCommands(result: RunResult, records: readonly TraceRecord[]): readonly TraceRecord[] {
  const begun = begunSteps(result, records);
  if (begun.length === 0) return records;
  const before = new Map<number, TraceRecord[]>();
  const insert = (place: number, atUs: number, texts: readonly string[]): void => {
    const index = (records[place - 1] as TraceRecord).index;
    const lines = texts.map((text) => ({ index, atUs, kind: RECORD.operator, host: -1, a: 0, b: 0, c: 0, text }));
    before.set(place, [...(before.get(place) ?? []), ...lines]);
  };
  for (const [at, { place, step, ended }] of begun.entries()) {
    const typed = linesOf(step.script).map((line) => `$ ${line}`);
    insert(place + 1, (records[place] as TraceRecord).atUs, [`step ${step.id} begins on ${step.on}`, ...typed]);
    if (ended === undefined) continue;
    const limit = begun[at + 1]?.place ?? records.length;
    let end = place + 1;
    while (end < limit && (records[end] as TraceRecord).atUs <= ended.endedUs) end++;
    insert(end, ended.endedUs, [
      ...outputOf(ended).map((line) => `> ${line}`),
      `step ${step.id} exits with ${ended.code}`,
    ]);
  }
  const merged = records.flatMap((record, place) => [...(before.get(place) ?? []), record]);
  return [...merged, ...(before.get(records.length) ?? [])];
}
