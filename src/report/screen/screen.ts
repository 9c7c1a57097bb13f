/** What a command prints at its end: the failures, a few rows, one next command, and the verdict as the last line. */
import { type Painter, painter } from '../paint.ts';
import { blockParts, type ShownFailure, symptomParts, wholeBlock } from './block.ts';
import { command, fitted, type Part, paragraph, shownText } from './parts.ts';

/** The heights of screens with at most one failure. `run` and `fuzz` have printed a line with their seeds before. */
export const LINES_MAX = { failure: 20, run: 19, passedGate: 12, search: 24 } as const;
/** Further failures are shown without their steps. */
const WITH_STEPS_MAX = 3;

export interface Verdict {
  readonly tone: 'good' | 'doubtful' | 'bad';
  readonly text: string;
  /** For the default screen, if `text` has terms that only the manual explains. */
  readonly plain?: string;
}

export interface Screen {
  /** The reader of a model's result must first learn that it is no result of the shipped software (R30). */
  readonly subject?: string | undefined;
  readonly failures: readonly ShownFailure[];
  readonly rows: readonly Part[];
  /** With `--verbose`, these lines take the place of the rows. */
  readonly details: readonly string[];
  readonly next?: string | undefined;
  readonly verdict: Verdict;
  readonly linesMax: number;
}

export interface ScreenStyle {
  readonly colour: boolean;
  readonly isVerbose?: boolean;
}

export function screenText(screen: Screen, { colour, isVerbose }: ScreenStyle): string {
  return `${(isVerbose ? wholeLines : briefLines)(screen, painter(colour)).join('\n')}\n`;
}

function wholeLines({ subject, failures, details, next, verdict }: Screen, paint: Painter): string[] {
  return [
    ...(subject === undefined ? [] : [subject]),
    ...failures.flatMap((failure) => {
      const remark = `it has the same cause as ${failure.document.id}`;
      const others = failure.others?.map((each) => ({ ...each, remarks: [...(each.remarks ?? []), remark] })) ?? [];
      return [failure, ...others].flatMap((each) => wholeBlock(each, paint));
    }),
    ...details,
    ...(next === undefined ? [] : [`Next: ${shownText(next)}`]),
    paint[verdict.tone](shownText(verdict.text)),
  ];
}

function briefLines({ subject, failures, rows, next, verdict, linesMax }: Screen, paint: Painter): string[] {
  const head = subject === undefined ? [] : [paragraph(subject, { most: 4 })];
  const end = [
    ...rows,
    ...command('Next', next),
    paragraph(verdict.plain ?? verdict.text, { tone: paint[verdict.tone] }),
  ];
  const partsOf = (failure: ShownFailure): Part[] => [
    ...blockParts(failure, paint),
    ...command('To test', failure.test === next ? undefined : failure.test),
  ];
  if (failures.length <= 1 && !failures[0]?.others?.length)
    return fitted([...head, ...failures.flatMap(partsOf), ...end], linesMax);
  const blocks = failures.flatMap((failure, index) => {
    const hasSteps = index === 0 || (index < WITH_STEPS_MAX && failure.label !== 'KNOWN');
    const shown = hasSteps ? failure : { ...failure, document: { ...failure.document, steps: [], otherFaults: 0 } };
    const parts = [...partsOf(shown), ...command('Replay', failure.replay)];
    return [...fitted(parts, LINES_MAX.failure - 1), ...fitted(symptomParts(failure), Infinity), ''];
  });
  return [...fitted(head, linesMax), ...blocks, ...fitted(end, linesMax)];
}
