/** A failure on the terminal: the block that all commands show. */
import { countText } from '../../plan/count-text.ts';
import { inFunction } from '../../plan/site-words.ts';
import { groupedByCause, headedCause } from '../causes.ts';
import { type BriefStep, explanationLines, secondsText, toneOf } from '../explanation.ts';
import type { FailureDocument } from '../failure.ts';
import { widthOf } from '../fitted-table.ts';
import { logsAroundLines } from '../logs-around.ts';
import type { Painter } from '../paint.ts';
import { COLUMNS, clipped, GAP, list, type Part, row, shownText, table, within } from './parts.ts';

/** A failure, with what one command knows about it. */
export interface ShownFailure {
  readonly label: 'FAILED' | 'NEW' | 'KNOWN' | 'EXPECTED';
  readonly document: FailureDocument;
  /** Such as how many runs had it. */
  readonly remarks?: readonly string[];
  /** For the default screen, if the remarks have terms that only the manual explains. */
  readonly plainRemarks?: readonly string[];
  /** The command that repeats it. */
  readonly replay?: string | undefined;
  /** The command that tests its causes, if those are untested. */
  readonly test?: string | undefined;
  /** The failures with the same cause and another symptom. */
  readonly others?: readonly ShownFailure[];
}

/** One entry for each cause, which the first of its failures stands for. */
export function entriesOf(failures: readonly ShownFailure[]): ShownFailure[] {
  const groups = groupedByCause(failures, ({ document }) => headedCause(document.explanation));
  return groups.map(([first, ...others]) => ({ ...first!, others }));
}

/** Each keeps its hash, because a fix or an accepted entry may hold for one symptom only. */
export function symptomParts({ document, others = [] }: ShownFailure): Part[] {
  return others.flatMap(({ document: { id, symptom }, remarks = [] }, index) => {
    const text = `${id} (${remarks[0] ?? 'seen once'})${symptom === document.symptom ? '' : `: ${symptom}`}`;
    return row(index === 0 ? 'Also as' : '', [text], { rank: 'fact', most: 2 });
  });
}

const ACTOR_WIDTH_MAX = 12;
/** A name cannot be shortened as a list can, so it gets more room. */
const NAME_WIDTH_MAX = 20;
const SOURCE_WIDTH_MAX = 32;
const MARK_WIDTH_MAX = 30;
const TEXT_WIDTH_MIN = 3;
const STEP_LINES_MAX = 2;
const ROUND_LINES_MAX = 5;

const padded = (text: string, width: number): string => text + ' '.repeat(Math.max(0, width - widthOf(text)));
const widest = (texts: readonly string[]): number => Math.max(0, ...texts.map(widthOf));

/** The line of code and the mark. They are shortened only if the step does not fit, and a path loses its beginning. */
function tailOf({ text, source = '', mark = '' }: BriefStep, width: number): string {
  const joined = (place: string, words: string): string => (place && `  ${place}`) + (words && `  <- ${words}`);
  const [place, words] = [shownText(source), shownText(mark)];
  if (widthOf(shownText(text) + joined(place, words)) <= width) return joined(place, words);
  const short = clipped(place, SOURCE_WIDTH_MAX, 'end');
  // A long name of a host leaves less room.
  const left = width - TEXT_WIDTH_MIN - widthOf(joined(short, ' '));
  return joined(short, clipped(words, Math.min(MARK_WIDTH_MAX, left + 1)));
}

/** A step may end with a function of its stack. Without parentheses, a name such as `append` reads as a word. */
function withParentheses(step: BriefStep): BriefStep {
  const endings = (step.stack ?? []).map((frame) => inFunction(frame.split(' (')[0]!));
  const isNamed = /\w$/.test(step.text) && endings.some((ending) => step.text.endsWith(ending));
  return isNamed ? { ...step, text: `${step.text}()` } : step;
}

function stepParts(steps: readonly BriefStep[], paint: Painter): Part[] {
  const times = steps.map(({ atUs }) => secondsText(atUs));
  const actors = steps.map(({ actor }) => actorText(shownText(actor)));
  const indent = widest(times) + widest(actors) + 5;
  const width = COLUMNS - indent;
  const texts = steps.map(({ text }) => shownText(text));
  const tails = steps.map((step) => tailOf(step, width));
  const column = Math.min(widest(texts.filter((_, index) => tails[index] !== '')), width - widest(tails));
  return steps.map((step, index) => {
    const lead = ` ${paint.faint(times[index]!.padStart(widest(times)))}  ${padded(actors[index]!, widest(actors))}  `;
    const tail = tails[index]!;
    const text = tail === '' ? texts[index]! : padded(texts[index]!, column);
    const lines = (count: number): string[] =>
      within(text, width, count, tail).map(
        (line, at) => (at === 0 ? lead : ' '.repeat(indent)) + toneOf(step, paint)(line),
      );
    const most = lines(step.isWhole ? Infinity : STEP_LINES_MAX).length;
    return { rank: 'rest', least: step.isWhole ? most : 1, most, lines };
  });
}

/** The steps as the short screen shows them if it has room. */
export function stepLines(steps: readonly BriefStep[], paint: Painter): string[] {
  return stepParts(steps.map(withParentheses), paint).flatMap((part) => part.lines(part.most));
}

/** "node-1, node-2" becomes "node-1,2". A list that is still too long is counted, because half of it would mislead. */
function actorText(actor: string): string {
  const [first = '', ...others] = actor.split(', ');
  if (others.length === 0 || widthOf(actor) <= ACTOR_WIDTH_MAX) return clipped(actor, NAME_WIDTH_MAX, 'end');
  const stem = first.replace(/\d+$/, '');
  const joined = [first, ...others.map((name) => (name.startsWith(stem) ? name.slice(stem.length) : name))].join(',');
  return widthOf(joined) <= ACTOR_WIDTH_MAX ? joined : countText(others.length + 1, 'host');
}

export function blockParts(
  { label, document, remarks = [], plainRemarks = remarks }: ShownFailure,
  paint: Painter,
): Part[] {
  const { symptom, facts, steps, faults = [], logs, objects, otherFaults, id, run } = document;
  const tone = label === 'EXPECTED' ? paint.doubtful : paint.bad;
  const others = otherFaults > 0 && `${countText(otherFaults, 'fault')} not shown`;
  return [
    ...row(label, [symptom], { rank: 'headline', most: Math.max(2, 4 - facts.length), tone }),
    ...facts.flatMap((fact) => row('', [fact], { rank: 'fact', least: 0, most: 2 })),
    ...(steps.length === 0 ? [] : [GAP, ...stepParts(steps.map(withParentheses), paint), GAP]),
    ...(logs ? [table('Logs', (width) => logsAroundLines(logs, width))] : []),
    ...(objects ?? []).flatMap((line, at) =>
      row(at === 0 ? 'Objects' : '', [line], { rank: 'fact', least: 1, most: 2 }),
    ),
    ...list('Round', faults, ROUND_LINES_MAX),
    ...row('Run', [id === '' ? run : `${id} (${run})`, ...plainRemarks, others], { rank: 'limit' }),
  ];
}

/** For `--verbose`: the long form, with all details, stacks and notes. */
export function wholeBlock({ label, document, remarks = [], test }: ShownFailure, paint: Painter): string[] {
  const { explanation, symptom, id, run } = document;
  return [
    shownText([`${label} ${id} (${run})`, ...remarks].join('; ')),
    ...(explanation === undefined ? [shownText(symptom)] : explanationLines(explanation, paint)),
    ...(test === undefined ? [] : [`To test its causes: ${shownText(test)}`]),
    '',
  ];
}
