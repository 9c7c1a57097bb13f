/** What a series of real runs has shown. Runs without the failure prove nothing, so there is no verdict against it. */
import { countText } from '../../plan/count-text.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import type { DiskKind } from './outcome.ts';
import { isDisturbance, type Schedule } from './schedule.ts';
import type { Run } from './series.ts';

interface Tally {
  /** Those that could be made. */
  readonly count: number;
  readonly same: number;
  /** Those in which only other checks failed. */
  readonly other: number;
  readonly broken: number;
}

export interface Verdict {
  readonly isConfirmed: boolean;
  /** The check that has failed in the simulation. */
  readonly site: string;
  readonly disk: DiskKind;
  /** One was played in a run that could be made, and that has the failure if any has. */
  readonly hasPowerLoss: boolean;
  readonly runs: Tally;
  /** Null if no fault is played. */
  readonly controls: Tally | null;
  /** In the runs with the failure, or in all runs if none had it. */
  readonly added: readonly string[];
  readonly missed: readonly string[];
  readonly notPlayed: readonly string[];
}

function tallyOf(runs: readonly Run[]): Tally {
  const made = runs.map(({ outcome }) => outcome).filter(({ error }) => error === undefined);
  return {
    count: made.length,
    same: made.filter(({ isSame }) => isSame).length,
    other: made.filter(({ isSame, failures }) => !isSame && failures.length > 0).length,
    broken: runs.length - made.length,
  };
}

export function verdictOf({ steps, expected, notPlayed }: Schedule, disk: DiskKind, all: readonly Run[]): Verdict {
  const withFaults = all.filter(({ isControl }) => !isControl);
  const runs = tallyOf(withFaults);
  const controls = steps.some(isDisturbance) ? tallyOf(all.filter(({ isControl }) => isControl)) : null;
  const described = withFaults.map(({ outcome }) => outcome).filter(({ isSame }) => isSame || runs.same === 0);
  return {
    isConfirmed: runs.same > 0 && (controls === null || (controls.count > 0 && controls.same === 0)),
    site: expected.site,
    disk,
    hasPowerLoss: described.some(({ hasPowerLoss, error }) => hasPowerLoss && error === undefined),
    runs,
    controls,
    added: [...new Set(described.flatMap(({ added }) => added))],
    missed: [...new Set(described.flatMap(({ missed }) => missed))],
    notPlayed,
  };
}

export const exitCodeOf = ({ isConfirmed }: Verdict): number => (isConfirmed ? EXIT.unexpected : EXIT.inconclusive);

export function runLine({ name, seconds, outcome: { error, isSame, failures } }: Run): string {
  const head = `${name.padEnd(10)} ${seconds.toFixed(1).padStart(6)} s  `;
  if (error !== undefined) return `${head}could not be made: ${error.replace(/\n +at .*/g, '')}`;
  if (failures.length === 0) return `${head}no check failed`;
  const { site, text } = failures.at(isSame ? -1 : 0)!;
  return `${head}${isSame ? 'the same failure' : `another failure (${site})`}: ${text}`;
}

function tallyText({ count, same, other, broken }: Tally, noun: string, which = ''): string {
  return [
    `${same} of ${countText(count, noun)}${which} had the same failure.`,
    ...(other > 0 ? [`${other} had another one.`] : []),
    ...(broken > 0 ? [`${broken} more could not be made.`] : []),
  ].join(' ');
}

function conclusionOf({ isConfirmed, runs, controls, site }: Verdict): string {
  if (isConfirmed) return `CONFIRMED: the failure "${site}" also happens on real processes.`;
  if (runs.count === 0) return 'NOT CONFIRMED: no real run could be made.';
  if (runs.same === 0)
    return 'NOT CONFIRMED. Real timing differs, so this does not show that the failure cannot happen.';
  if (controls?.count === 0) return 'NOT CONFIRMED: no control could be made.';
  return 'NOT CONFIRMED: the real failure also comes without the faults, so it may have another cause.';
}

const listed = (title: string, items: readonly string[]): string[] =>
  items.length === 0 ? [] : [title, ...items.map((item) => `  - ${item}`)];

export function summaryLines(verdict: Verdict): string[] {
  const { runs, controls, disk, hasPowerLoss } = verdict;
  const ofDisk = {
    ext4: 'Each power loss shut down a real ext4.',
    model:
      'The power loss was a model: files went back to copies that were made at each sync. With root it hits a real ext4.',
  };
  return [
    ...listed('Added in the real runs:', verdict.added),
    ...listed('Not played:', verdict.notPlayed),
    ...listed('Did not come about in some runs:', verdict.missed),
    ...(hasPowerLoss ? [ofDisk[disk]] : []),
    tallyText(runs, 'real run'),
    controls === null
      ? 'No fault is played, so there are no controls.'
      : tallyText(controls, 'control', ' without the faults'),
    conclusionOf(verdict),
  ];
}
