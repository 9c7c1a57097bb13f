import type { Cause, FirstWrong } from '../engine/chain.ts';
import type { LostFile } from '../engine/narrator.ts';
import { countText } from '../plan/count-text.ts';
import type { FaultPlan } from '../plan/plan.ts';
import { type LogsAround, logsAroundLines } from './logs-around.ts';
import { type Painter, painter } from './paint.ts';
import { plainText } from './plain-text.ts';

/** Why a run failed, as every view shows it first. Plain data, made by `src/report/explain`. */
export interface Explanation {
  /** The failure with what it needs, and when it began. Views begin with {@link headlineOf}, which is shorter for a cluster. */
  readonly headline: string;
  /** At most {@link STEPS_MAX}, in the order of time. The last one is the violation. */
  readonly steps: readonly Step[];
  /** What else a reader has to know: that the failure is expected, safeguards that are off, faults that are not shown. */
  readonly notes: readonly string[];
  /** Of a user's cluster. It has the same steps, without their details. Older files do not have it. */
  readonly brief?: Brief;
  readonly tested?: Tested;
  /** Of a user's cluster, if the run shows it. */
  readonly firstWrong?: FirstWrong;
  /** Lists show the failures with one cause as one entry. */
  readonly cause?: Cause;
  /** What `firedrill why` found, where it was run. */
  readonly odds?: Odds;
  /** Of a finding of the search for races. It stands before the steps. */
  readonly comparison?: Comparison;
}

/** The explanation in a form that fits one screen. */
export interface Brief {
  /** What failed, in one sentence. */
  readonly symptom: string;
  /** A few sentences about this run, the most important one first. A hint may come before them. */
  readonly facts: readonly string[];
  /** At most {@link STEPS_MAX}, in the order of time. The last one is the symptom. */
  readonly steps: readonly BriefStep[];
  /** How many faults before the symptom are in no step, and were not ruled out by a further run. */
  readonly otherFaults: number;
  /** The faults of the last round, each with its time. Older files have one sentence for the whole round. */
  readonly faults?: readonly string[];
  /** Of a broken rule: the logs of the nodes around its entry. */
  readonly logs?: LogsAround;
  /** The history of the objects concerned: requests to an outside host with their conditions, answers and faults, a line each. */
  readonly objects?: readonly string[];
}

export interface BriefStep extends Pick<Step, 'atUs' | 'actor' | 'kind' | 'text' | 'source' | 'mark' | 'isWhole'> {
  /** The user's functions with their files and lines, the innermost first. */
  readonly stack?: readonly string[];
  /** If it is a fault: the label of the fault of the plan that has brought it about. */
  readonly plannedAs?: string;
}

/** The sentence with which every view of a failure begins. */
export const headlineOf = ({ brief, headline }: Explanation): string => brief?.symptom ?? headline;

/** The labels of the plan's faults that are among the steps of a failure. */
export const faultsInSteps = (explanation: Explanation | null | undefined): string[] =>
  explanation?.brief?.steps.flatMap(({ plannedAs }) => plannedAs ?? []) ?? [];

/** What changed runs have shown about a failure. */
export interface Tested {
  /** The fewest faults with which it has come. */
  readonly faults: readonly FaultPlan[];
  /** The labels of those among them that it needs. */
  readonly needed: readonly string[];
  readonly loss?: LostFile;
}

/** How a trial differs from the runs in which its requests came one after the other, or were not interrupted. */
export interface Comparison {
  /** The two requests, or a request and its retry. */
  readonly lanes: readonly string[];
  /** The trial first. Each has a status for each lane. */
  readonly statuses: readonly { readonly label: string; readonly values: readonly string[] }[];
  readonly differences: readonly { readonly against: string; readonly lines: readonly string[] }[];
}

export const STEPS_MAX = 10;

export interface Step {
  readonly atUs: number;
  /** The position in the trace, as `firedrill replay --raw` shows it. */
  readonly event: number;
  /** -1 for the operator and for firedrill itself. */
  readonly host: number;
  /** Who acts or is affected: host names, `operator`, or `firedrill`. */
  readonly actor: string;
  readonly kind: 'fault' | 'command' | 'alert' | 'check' | 'event' | 'defect' | 'wait' | 'violation';
  readonly text: string;
  /** A few words on what is remarkable about it. */
  readonly mark?: string;
  /** The text quotes a node's own account of the failure, so a screen must not cut it. */
  readonly isWhole?: boolean;
  /** Lines below the text, such as commands with their output. */
  readonly details: readonly string[];
  /** Of a user's cluster: how its nodes stood just after this step. Older files do not have it. */
  readonly states?: readonly NodeStanding[];
  /** `file:line` in the user's code. */
  readonly source?: string;
  /** Of one of the operations that contradict each other: its number, and the node that was asked. */
  readonly operation?: { readonly number: number; readonly node?: string | undefined };
  /** How the odds of the failure change at this step or just after it, in words. */
  readonly jump?: string;
  /** The request of the `comparison` that it belongs to. */
  readonly lane?: number;
}

export interface NodeStanding {
  readonly host: number;
  readonly name: string;
  readonly isUp: boolean;
  /** What its present process has last reported, in words. */
  readonly reported?: string;
}

/** How often the same failure follows when the run is kept up to a moment and continued at random. */
export interface Odds {
  /** Ascending in time. */
  readonly points: readonly OddsPoint[];
  readonly jumps: readonly OddsJump[];
  /** What the measurement shows, or why it is unclear. */
  readonly summary: string;
  readonly isClear: boolean;
  /** A continuation that had not failed by this time counts as not failing. Those of a cluster run to their ends. */
  readonly untilUs: number;
  /** Of a cluster. A run whose faults ended at `fromUs` passed, and all `runs` whose faults ended at `toUs` failed. */
  readonly noReturn?: { readonly fromUs: number; readonly toUs: number; readonly runs: number } | undefined;
}

export interface OddsPoint {
  /** All events up to this time were kept. -1: none. */
  readonly atUs: number;
  readonly runs: number;
  readonly failures: number;
}

/** A significant rise of the odds between two neighbouring points. */
export interface OddsJump {
  readonly from: OddsPoint;
  readonly to: OddsPoint;
  /** What happened in between. */
  readonly what: string;
}

/** Seconds with three decimals, which is enough to tell steps apart. */
export function secondsText(atUs: number): string {
  return `${(Math.floor(Math.max(0, atUs) / 1_000) / 1_000).toFixed(3)} s`;
}

export function oddsText({ runs, failures }: OddsPoint): string {
  return `${failures} of ${countText(runs, 'run')}`;
}

/** A step in one line, without its number and details. */
export function stepText({ actor, text, source, mark }: BriefStep): string {
  return `${actor}: ${text}${source === undefined ? '' : ` (${source})`}${mark ? `  <- ${mark}` : ''}`;
}

/** The lines below a step, in the views that have room for them. */
export function linesBelow({ details, states = [] }: Pick<Step, 'details' | 'states'>): readonly string[] {
  const nodes = states.map(({ name, isUp, reported = 'up' }) => `${name} ${isUp ? reported : 'down'}`);
  return nodes.length === 0 ? details : [...details, `nodes: ${nodes.join('; ')}`];
}

export const FAULTS_TITLE = 'The faults of the last round:';

const ACTOR_WIDTH_MAX = 20;

/** The long form, for `--verbose`, the files for CI and error messages. */
export function explanationLines(explanation: Explanation, paint: Painter = painter(false)): string[] {
  const { headline, comparison, steps, notes, brief } = explanation;
  const facts = brief?.facts.filter((fact) => !headline.includes(fact)) ?? [];
  const widthOf = (texts: readonly string[]): number => Math.max(0, ...texts.map(({ length }) => length));
  const timeWidth = widthOf(steps.map(({ atUs }) => secondsText(atUs)));
  const actorWidth = widthOf(steps.map(({ actor }) => actor).filter(({ length }) => length <= ACTOR_WIDTH_MAX));
  const indent = ' '.repeat(timeWidth + 8);
  const lines = steps.flatMap((step, index) => {
    const time = paint.faint(secondsText(step.atUs).padStart(timeWidth));
    const source = step.source === undefined ? '' : paint.faint(`  [${oneLine(step.source)}]`);
    const words = `${toneOf(step, paint)(oneLine(step.text))}${source}${step.mark ? `  <- ${oneLine(step.mark)}` : ''}`;
    return [
      `${String(index + 1).padStart(2)}. ${time}  ${oneLine(step.actor).padEnd(actorWidth)}  ${words}`,
      ...linesBelow(step).map((detail) => `${indent}${oneLine(detail)}`),
      ...(step.jump === undefined ? [] : [`${indent}${paint.bad(`>>> ${step.jump}`)}`]),
    ];
  });
  const compared = comparison === undefined ? [] : [...comparisonLines(comparison), ''];
  return [
    ...[...new Set([headlineOf(explanation), headline]), ...facts].map(oneLine),
    '',
    ...compared,
    ...(brief?.logs ? [...logsAroundLines(brief.logs).map((line) => `  ${oneLine(line)}`), ''] : []),
    ...(brief?.objects ? [...brief.objects.map((line) => `  ${oneLine(line)}`), ''] : []),
    ...lines,
    ...(brief?.faults ? ['', FAULTS_TITLE, ...brief.faults.map((fault) => `  ${oneLine(fault)}`)] : []),
    ...(notes.length === 0 ? [] : ['']),
    ...notes.map(oneLine),
  ];
}

/** A table of the statuses, and then the cells that differ. */
export function comparisonLines({ lanes, statuses, differences }: Comparison): string[] {
  const columns = [['', ...lanes.map(oneLine)], ...statuses.map(({ label, values }) => [label, ...values])];
  const padded = columns.map((cells) =>
    cells.map((cell) => cell.padEnd(Math.max(...cells.map(({ length }) => length)))),
  );
  return [
    ...padded[0]!.map((_, row) => `  ${padded.map((cells) => cells[row]).join('   ')}`.trimEnd()),
    '',
    ...differences.flatMap(({ against, lines }) => [`  ${against}:`, ...lines.map((line) => `    ${oneLine(line)}`)]),
  ];
}

export function toneOf({ kind }: Pick<Step, 'kind'>, paint: Painter): (text: string) => string {
  if (kind === 'violation') return paint.bad;
  return kind === 'fault' || kind === 'defect' || kind === 'wait' ? paint.doubtful : (text) => text;
}

function oneLine(text: string): string {
  return plainText(text).replaceAll('\n', '\\n');
}
