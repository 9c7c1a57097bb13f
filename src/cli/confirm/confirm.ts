import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { variablesChange, variablesOf } from '../../campaign/project.ts';
import { changedSince, isOtherBuild } from '../../campaign/storage/bundles/built-by.ts';
import { readBundle } from '../../campaign/storage/bundles/bundle.ts';
import { differences, fingerprint } from '../../campaign/storage/bundles/divergence.ts';
import { during } from '../../campaign/workers/tasks.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { attempt } from '../../plan/attempt.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { checkFolder, orCannotWrite, writeAskedFor, writeInReports, writeWhole } from '../../plan/input/write-file.ts';
import { quoted } from '../../plan/publishing/knowledge.ts';
import { IS_CI, withholdsText } from '../../plan/publishing/mode.ts';
import { privatePath } from '../../plan/publishing/private.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';
import { nativePart } from '../../programs/toolchain/compile.ts';
import { isCheckable } from '../../replicated/confirm/expected.ts';
import { type Origin, writeReproduction } from '../../replicated/confirm/folder/write.ts';
import { requireOwnNode } from '../../replicated/confirm/machine/own-node.ts';
import type { DiskKind } from '../../replicated/confirm/outcome.ts';
import { checkMachine, type Machine, requirePlatform } from '../../replicated/confirm/preflight.ts';
import { requireSupported } from '../../replicated/confirm/recording/support.ts';
import { savedPath, saveVerdict } from '../../replicated/confirm/saved.ts';
import type { Schedule } from '../../replicated/confirm/schedule.ts';
import { DEFAULTS, playSeries, type Run } from '../../replicated/confirm/series.ts';
import { exitCodeOf, runLine, summaryLines, verdictOf } from '../../replicated/confirm/verdict.ts';
import { cut } from '../../report/explain/words.ts';
import { isChoice } from '../../system/definition/settings.ts';
import { interruptOfProcess } from '../interrupt.ts';
import { bundleOrNewest } from '../newest-bundle.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { definitionOfPlan, otherRunText, replay } from './schedule.ts';
import { simplest } from './simplest.ts';

export interface ConfirmOptions {
  readonly bundle: string;
  readonly runs: number | undefined;
  readonly controls: number | undefined;
  readonly disk: DiskKind | undefined;
  readonly out: string | undefined;
  readonly jobs: number | undefined;
  readonly runMs: number | undefined;
  readonly reports: string;
  readonly json: boolean;
}

const LINE_LENGTH_MAX = 300;
const INTERRUPTED = 130;

/** Returns 1 if the failure came and no control had it, 2 otherwise, and 3 when a bundle of this build does not reproduce. */
export async function confirm(options: ConfirmOptions, out: CommandOutput, engine: Engine): Promise<number> {
  const path = bundleOrNewest(options.bundle, options.reports, out);
  const bundle = readBundle(path);
  const definition = requireSupported(await definitionOfPlan(bundle.plan), bundle.plan);
  requirePlatform();
  if (options.out !== undefined && attempt(() => readdirSync(options.out!), []).length > 0)
    throw new UserError(`--out ${options.out} is not empty`, 'name a new folder');
  const work = orCannotWrite(tmpdir(), 'set TMPDIR to another folder', () =>
    mkdtempSync(join(tmpdir(), 'firedrill-confirm-')),
  );
  try {
    const machine = checkMachine(nativePart('sandbox', work), work, options.disk);
    const replayed = await replay(bundle.plan, definition);
    const parted = differences(bundle.expected, fingerprint(replayed.outcome.result));
    const isOtherRun = parted.length > 0;
    if (isOtherRun && !isOtherBuild(bundle, engine.versions)) {
      out.stderr(`firedrill confirm: the bundle does not reproduce (bundle and replay): ${parted.join('; ')}\n`);
      return EXIT.nondeterminism;
    }
    if (isOtherRun) out.stderr(`firedrill confirm: ${changedSince(bundle, engine.versions)}\n`);
    if (replayed.outcome.result.verdict !== 'failed')
      throw new UserError(
        `${path}: its run does not fail in the simulation now, so there is no failure to repeat`,
        variablesChange(bundle.project) ??
          'use the build that has failed; the folder of --out can then try any other build',
      );
    const whole = replayed.schedule();
    if (!isCheckable(whole.expected, definition)) return tellUnchecked(path, whole, options, out);
    requireOwnNode(whole);
    if (isOtherRun) out.stderr(otherRunText(bundle.expected.property, whole.expected));
    const schedule = (await simplest(path, replayed, definition, engine)).schedule();
    const folder = resolve(options.out ?? join(work, 'reproduction'));
    checkFolder(folder);
    await writeReproduction(folder, schedule, choicesAmong(variablesOf()));
    const traceHash = isOtherRun ? undefined : bundle.expected.hash;
    return await playAndTell({ path, traceHash, folder, schedule, machine }, options, out);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** A reproduction is sent to others, so it has only those values of variables that choose a mode or a file. */
function choicesAmong(variables: Origin['variables']): Origin['variables'] {
  const kept = (value: string | null): string | null =>
    value !== null && (isChoice(value) || existsSync(value)) ? value : null;
  return Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, kept(value)]));
}

function tellUnchecked(bundle: string, { expected }: Schedule, { json }: ConfirmOptions, out: CommandOutput): number {
  const { site } = expected;
  const words = `NOT CONFIRMED: a real run cannot make the check "${site}", so none was started.`;
  out.stdout(`${json ? JSON.stringify({ bundle, isConfirmed: false, site, isCheckable: false }, null, 2) : words}\n`);
  return EXIT.inconclusive;
}

interface Prepared {
  readonly path: string;
  /** Undefined if the replay was another run than that of the bundle. */
  readonly traceHash: string | undefined;
  readonly folder: string;
  readonly schedule: Schedule;
  readonly machine: Machine;
}

async function playAndTell(
  { path, traceHash, ...prepared }: Prepared,
  options: ConfirmOptions,
  out: CommandOutput,
): Promise<number> {
  const { runs = DEFAULTS.runs, controls = DEFAULTS.controls, jobs = DEFAULTS.jobs, runMs, json } = options;
  const logs = join(options.reports, 'confirm', basename(path, '.json'));
  const wholeLogs = withholdsText() && !IS_CI ? privatePath('confirm', resolve(logs)) : logs;
  const logOf = ({ name }: Run, folder = logs): string => join(folder, `${name}.log`);
  const onRun = (run: Run): void => {
    const { log, steps, failures, error = '' } = run.outcome;
    for (const text of [error, ...failures.map((each) => each.text)]) quoted(text);
    const lines = withholdsText() ? steps : log;
    writeInReports(logOf(run), () => writeWhole(logOf(run), `${lines.join('\n')}\n`));
    const whole = logOf(run, wholeLogs);
    if (wholeLogs !== logs) writeInReports(whole, () => writeAskedFor(whole, `${log.join('\n')}\n`, options.reports));
    (json ? out.stderr : out.stdout)(`${cut(masked(runLine(run)), LINE_LENGTH_MAX)}\n`);
  };
  const { signal, release } = interruptOfProcess();
  const seconds = runMs && Math.ceil(runMs / 1_000);
  const made = await during(
    'playing the failure on real processes',
    { total: runs + controls, mayEndSooner: true },
    (advance) =>
      playSeries({ ...prepared, runs, controls, jobs, seconds, signal }, (run) => {
        advance();
        onRun(run);
      }),
  ).finally(release);
  if (signal.aborted) return INTERRUPTED;
  const verdict = verdictOf(prepared.schedule, prepared.machine.disk, made);
  const reproduction = options.out ?? null;
  try {
    if (traceHash !== undefined) saveVerdict(path, traceHash, verdict, reproduction && basename(prepared.folder));
  } catch (error) {
    out.stderr(`firedrill confirm: cannot save the result in ${savedPath(path)}: ${systemReason(error)}\n`);
  }
  if (json) {
    const details = made.map((run) => {
      const {
        outcome: { steps: _, ...outcome },
        ...head
      } = run;
      return { ...head, ...outcome, log: logOf(run, wholeLogs) };
    });
    out.stdout(`${JSON.stringify({ bundle: path, isCheckable: true, ...verdict, reproduction, details }, null, 2)}\n`);
  } else {
    const where = [
      `The logs are in ${wholeLogs}.`,
      ...(reproduction ? [`Without firedrill: node ${join(reproduction, 'run.mjs')}`] : []),
    ];
    out.stdout(`${['', ...where, ...summaryLines(verdict)].join('\n')}\n`);
  }
  return exitCodeOf(verdict);
}
