/** `corpus run`: retests the chosen entries, and gives each one its quick form once its fix is proved. */
import { basename, dirname, join, resolve } from 'node:path';
import { type KeptEntry, keepQuickForm, readCorpus } from '../../campaign/known-failures/corpus.ts';
import { type CorpusVerdict, runCorpus } from '../../campaign/known-failures/corpus-replay.ts';
import { type Progress, progressLines, type RetestRunner } from '../../campaign/reduce/retest/progress.ts';
import { saveBundle } from '../../campaign/storage/bundles/bundle.ts';
import { commandFor } from '../../campaign/target-words.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { countText } from '../../plan/count-text.ts';
import { EXIT, worstExit } from '../../plan/exit-codes.ts';
import { makeFolder, orCannotWrite, writeWhole } from '../../plan/input/write-file.ts';
import type { RunResult } from '../../plan/result.ts';
import { UserError, unlessUserError } from '../../plan/user-error.ts';
import { junitOfCases } from '../../report/export/junit.ts';
import { plainText } from '../../report/plain-text.ts';
import { checkPlanNames } from '../../scenarios/selection/plan-files.ts';
import { type FoundSoFar, reportingOnInterrupt } from '../interrupted-report.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { screenOf } from './screens.ts';

export interface CorpusRunOptions {
  readonly folder: string;
  /** The entries to run, by their names, paths or last digits. The default is all. */
  readonly entries?: readonly string[];
  readonly quick?: boolean;
  /** Adds the screen of its failure to each entry that has not passed. */
  readonly screens?: boolean;
  /** The file to write the verdicts to. */
  readonly junit?: string;
  readonly json: boolean;
}

const ENDINGS = {
  kept: { code: EXIT.expected, mark: undefined },
  broken: { code: EXIT.unexpected, mark: 'failure' },
  inconclusive: { code: EXIT.inconclusive, mark: 'skipped' },
  lost: { code: EXIT.internal, mark: 'error' },
} as const;

const NO_FULL_RETEST = 'A quick form is no full retest. The gate makes that, and so does corpus run without --quick.';
const NO_LONGER_APPLIES =
  'Its faults no longer find what they waited for, so it tests nothing. If your fix has removed that step, delete the file.';

function entriesNamed(word: string, all: readonly KeptEntry[], folder: string): KeptEntry[] {
  if (word.includes('/') && resolve(dirname(word)) !== resolve(folder))
    throw new UserError(`${word} is not in the corpus ${folder}`, `add --corpus ${dirname(word)}`);
  const file = `${basename(word, '.json')}.json`;
  const exact = all.filter(({ name }) => name === file);
  const found = exact.length > 0 ? exact : all.filter(({ name }) => name.endsWith(`-${file}`));
  if (found.length > 0) return found;
  throw new UserError(`the corpus ${folder} has no file ${word}`, 'give a name that firedrill corpus list prints');
}

function chosenEntries({ folder, entries }: CorpusRunOptions): KeptEntry[] {
  const all = readCorpus(folder);
  if (all.length === 0)
    throw new UserError(`the corpus ${folder} is empty`, 'add a failure: firedrill corpus add BUNDLE');
  const chosen = entries === undefined ? all : [...new Set(entries.flatMap((word) => entriesNamed(word, all, folder)))];
  for (const { name, entry } of chosen) checkPlanNames(entry.plan, `${join(folder, name)}: plan`);
  return chosen;
}

export async function runEntries(
  options: CorpusRunOptions,
  out: CommandOutput,
  given: RetestRunner,
  engine: Engine,
): Promise<number> {
  const kept = chosenEntries(options);
  const heard: CorpusVerdict[] = [];
  let progress: Progress | undefined;
  const runner = { ...given, onProgress: (now: Progress) => (progress = now) };
  const soFar = (): FoundSoFar => ({
    lines: [
      ...verdictLines(heard, kept),
      `${kept.length - heard.length} more were not tested to their end`,
      ...progressLines(progress),
    ],
    isUnexpected: heard.some(({ outcome }) => outcome === 'broken'),
  });
  // A file that cannot be written must not cost the verdict.
  const save = (result: RunResult) =>
    unlessUserError(() => saveBundle('reports/corpus', result, engine.versions), undefined);
  const onProof = (name: string, variations: readonly number[]): void => {
    const path = join(options.folder, name);
    if (unlessUserError(() => keepQuickForm(path, variations), false))
      runner.say?.(`${path} now has a quick form for corpus run --quick; commit the file with your fix`);
  };
  const hooks = { save, onProof, hear: (verdict: CorpusVerdict) => heard.push(verdict) };
  const verdicts = await reportingOnInterrupt(out, soFar, () => runCorpus(kept, runner, hooks, options.quick));
  if (verdicts.some(({ retest }) => retest?.quick)) runner.say?.(NO_FULL_RETEST);
  const shown = options.screens ? await withScreens(verdicts, kept, engine) : verdicts;
  if (options.json) out.stdout(`${JSON.stringify({ entries: shown }, null, 2)}\n`);
  else out.stdout(`${verdictLines(shown, kept).join('\n')}\n`);
  if (options.junit !== undefined) writeJunit(options.junit, verdicts, kept);
  return worstExit(verdicts.map(({ outcome }) => ENDINGS[outcome].code));
}

const noteOf = (name: string, kept: readonly KeptEntry[]): string =>
  kept.find((each) => each.name === name)?.entry.note ?? '';

const replayLines = (bundle: string | undefined): string[] =>
  bundle === undefined ? [] : [`  ${commandFor('replay', bundle)}`];

type Shown = CorpusVerdict & { readonly screen?: string };

function problemLines(verdict: CorpusVerdict, kept: readonly KeptEntry[]): string[] {
  const { name, expect, signature, outcome, instead, retest: tested, bundle } = verdict;
  return [
    `${name}: ${outcome === 'lost' ? 'lost' : `must ${expect === 'passes' ? 'pass' : 'fail'}`} (${signature}), ${instead}`,
    `  ${noteOf(name, kept)}`,
    ...replayLines(bundle),
    ...(instead.endsWith('vacuous') || tested?.answer === 'not-reached' ? [`  ${NO_LONGER_APPLIES}`] : []),
  ];
}

async function withScreens(
  verdicts: readonly CorpusVerdict[],
  kept: readonly KeptEntry[],
  engine: Engine,
): Promise<Shown[]> {
  const shown: Shown[] = [];
  for (const verdict of verdicts) {
    const { outcome, bundle } = verdict;
    const steps = outcome === 'broken' && bundle !== undefined ? await screenOf(bundle, engine) : [];
    const screen = [...problemLines(verdict, kept), ...steps].map(plainText).join('\n');
    shown.push(outcome === 'kept' ? verdict : { ...verdict, screen });
  }
  return shown;
}

function verdictLines(verdicts: readonly Shown[], kept: readonly KeptEntry[]): string[] {
  const off = verdicts.filter(({ outcome }) => outcome !== 'kept');
  const lines = off.flatMap((verdict) => verdict.screen ?? problemLines(verdict, kept));
  const passes = verdicts.flatMap(({ name, outcome, retest: tested, bundle }) =>
    outcome === 'kept' && tested ? [`${name}: ${tested.text}`, ...replayLines(bundle)] : [],
  );
  const mustPass = verdicts.every(({ expect }) => expect === 'passes');
  const outcome = mustPass ? 'passed' : 'passed, or failed where they must';
  const total = countText(verdicts.length, 'corpus file');
  return [...passes, ...lines, `${verdicts.length - off.length} of ${total} ${outcome}`];
}

function writeJunit(path: string, verdicts: readonly CorpusVerdict[], kept: readonly KeptEntry[]): void {
  const cases = verdicts.map(({ name, outcome, instead, retest: tested, bundle }) => {
    const message = instead || (tested?.text ?? 'it ends as expected');
    return { name, mark: ENDINGS[outcome].mark, message, lines: [noteOf(name, kept), message, ...replayLines(bundle)] };
  });
  orCannotWrite(`the report ${path}`, 'give --junit a file that can be written', () => {
    makeFolder(dirname(path));
    writeWhole(path, junitOfCases('corpus', cases));
  });
}
