import { join } from 'node:path';
import { bundleOf, saveBundle, writeBundle } from '../../campaign/storage/bundles/bundle.ts';
import { commandFor } from '../../campaign/target-words.ts';
import { defaultJobs } from '../../campaign/workers/default-jobs.ts';
import { Pool, type PoolRun } from '../../campaign/workers/pool.ts';
import { addedSystems } from '../../cluster/registry/registry.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { InterruptedFailures } from '../../commands/runner/interrupted-failures.ts';
import { LoggedErrorSum } from '../../commands/totals/logged-errors.ts';
import { type ChosenValues, settingWords } from '../../plan/chosen-values.ts';
import { EXIT, worstExit } from '../../plan/exit-codes.ts';
import { isExpected } from '../../plan/expected.ts';
import { INCIDENTS } from '../../plan/incident-names.ts';
import { refuseOwnInput, removeFile } from '../../plan/input/write-file.ts';
import { onUserError, UserError } from '../../plan/user-error.ts';
import { planWithout } from '../../plan/without.ts';
import { sumsBySystem } from '../../report/class-sums.ts';
import { type Divergence, divergenceLines } from '../../report/determinism.ts';
import { ExerciseSum, excusedLines } from '../../report/exercised.ts';
import { painter } from '../../report/paint.ts';
import { readBackLines } from '../../report/read-back.ts';
import { restsOnLines } from '../../report/rests-on.ts';
import { runCourse } from '../../report/run-course.ts';
import { type JudgedRun, RUNS_VERSION, runReport, totalsOf } from '../../report/run-report.ts';
import { runSummary } from '../../report/run-summary.ts';
import { runTable, runVerdicts } from '../../report/run-table.ts';
import { serviceLines } from '../../report/service-times.ts';
import { subjectOf } from '../../report/subject.ts';
import type { RunPlans } from '../../scenarios/controls/edits.ts';
import { holdsPlan, readPlanFile, scenarioPathPlans } from '../../scenarios/selection/plan-files.ts';
import {
  checkSelection,
  expectationOf,
  type Job,
  resolveSeeds,
  type Selection,
  selectJobs,
} from '../../scenarios/selection/select.ts';
import { UnsupportedUses } from '../../system/run/unsupported-uses.ts';
import { type CommandOutput, columnsOf } from '../terminal/output.ts';
import { type Progress, progressOn } from '../terminal/progress.ts';
import { type Accounts, explainFailures, writePage } from './accounts.ts';
import { findDivergences } from './check-determinism.ts';
import { checkLines, lackingOf } from './checks.ts';
import { type Described, describeRuns } from './classes.ts';
import { accountOfRun, hasBlock, runEnding } from './ending.ts';
import { failedFirstJobs } from './first-runs.ts';
import { withValues } from './named-values.ts';
import { runJobs, runOpening, splitOpening } from './run-jobs.ts';
import { RunWorkers } from './workers.ts';

export interface RunCommandOptions extends Selection {
  /** Runs this plan file and nothing else. */
  readonly planFile: string | null;
  /** Of the config's `settings`. */
  readonly values?: ChosenValues;
  /** Worker processes; null: as many as there are cores. */
  readonly jobs: number | null;
  readonly checkDeterminism: boolean;
  readonly json: boolean;
  /** Writes a bundle for every failure, not only for the unexpected ones. */
  readonly bundle: boolean;
  /** Folder of the reports; bundles go to `runs` in it. */
  readonly reports: string;
  /** Of a single run: writes what its clients called and were answered to this file. */
  readonly history?: string;
  /** Prints the nodes' logs, and writes them into this folder. */
  readonly logs?: boolean;
  readonly keepLogs?: string | undefined;
  /** Writes the HTML report of the runs to this file. */
  readonly html?: string | undefined;
  /** Prints the whole table, however many scenarios run. */
  readonly table?: boolean;
  /** Runs the controls of literal variants even where their results are stored. */
  readonly controls?: boolean;
}

/** With more scenarios than this the table no longer fits a screen, and a summary takes its place. */
const TABLE_SCENARIOS_MAX = 20;

/** Runs plans, judges them against what they declare, reports, and returns the exit code. */
export async function run(options: RunCommandOptions, out: CommandOutput, engine: Engine): Promise<number> {
  const selected = await jobsOf(options, out, engine);
  await writeHistory(selected, options, engine);
  const workers = new RunWorkers(options.jobs, engine, selected.length);
  return runSelected(selected, workers, options, out, engine).finally(() => workers.close());
}

async function runSelected(
  selected: Job[],
  workers: RunWorkers,
  options: RunCommandOptions,
  out: CommandOutput,
  engine: Engine,
): Promise<number> {
  const scenarios = new Set(selected.map(({ plan }) => plan.scenario));
  const isBrief = scenarios.size > TABLE_SCENARIOS_MAX && options.table !== true && !options.json;
  if (isBrief && options.html === undefined) removeFile(join(options.reports, 'run.html'));
  const { opening = [], others = [] } = isBrief ? splitOpening(selected, [...scenarios]) : { others: selected };
  const jobs = [...opening, ...others];
  let progress: Progress | undefined;
  const failures = new InterruptedFailures(out, options.reports, engine.versions);
  let runs: PoolRun[];
  let described: Described[];
  let divergences: Divergence[] | null = null;
  let course: string | null;
  try {
    runs = await runOpening(opening, workers, out, failures);
    progress = progressOn(out, options.json);
    runs = runs.concat(await runJobs(others, 'running', workers, progress, failures));
    // A plan file asks about that plan alone.
    const first = options.planFile === null ? await failedFirstJobs(jobs, runs) : [];
    jobs.push(...first);
    if (first.length > 0) runs.push(...(await runJobs(first, 'running', workers, progress, failures)));
    workers.rest();
    if (options.checkDeterminism) divergences = await runAgain(jobs, runs, options, engine, progress);
    described = await describe(runs, options, engine);
    course = await courseText(runs, options, engine, out);
  } finally {
    failures.release();
    progress?.end();
  }
  const { judged: plain, problem } = keepBundles(jobs, runs, options, engine);
  const areRepeated = await withLogs(runs, options, out, engine);
  const judged = plain.map((each, index) => ({ ...each, ...described[index], isControl: options.without !== null }));
  // The block of a single failure says all that its course would.
  const isOnlyBlock = judged.length === 1 && hasBlock(judged[0]!) && !options.table && !out.isVerbose;
  if (!options.json && (!isOnlyBlock || divergences !== null)) {
    // The name of an incident does not say which system ran, and neither does the table.
    const isUnclear = addedSystems().length > 0 || options.scenarios.some((name) => INCIDENTS.has(name));
    if (course === null && isUnclear) out.stdout(`System: ${subjectOf(jobs.map(({ plan }) => plan))}\n`);
    report(judged, divergences, { isBrief, course }, out);
  }
  if (!options.json) for (const line of loggedLines(runs, options, engine, out.isVerbose)) out.stdout(`${line}\n`);
  const { shown, details, hasDiverged } = await explainFailures(judged, workers, options, engine, out);
  if (options.json) out.stdout(jsonOf(judged, { shown, details }, divergences));
  if (isBrief || options.html !== undefined) {
    const line = await writePage(shown, details, options, engine);
    (options.json ? out.stderr : out.stdout)(`\n${line}${isBrief ? ' (--table prints every run)' : ''}\n`);
  }
  for (const line of runs.reduce((uses, { result }) => uses.addRun(result), new UnsupportedUses()).warning())
    out.stderr(`${line}\n`);
  const explanations = new Map([...details].map(([each, detail]) => [each, detail?.explanation]));
  if (problem !== null) out.stderr(`firedrill run: ${problem}\n`);
  const exitCode = exitOf(judged, areRepeated && !hasDiverged && !divergences?.length, problem !== null);
  if (!options.json) out.stdout(runEnding(shown, explanations, { exitCode, isOnlyBlock }, out), 'painted');
  return exitCode;
}

/** Backwards and in new processes: nothing may depend on what ran before, or where. */
async function runAgain(
  jobs: readonly Job[],
  runs: readonly PoolRun[],
  options: RunCommandOptions,
  engine: Engine,
  progress: Progress,
): Promise<Divergence[]> {
  const workers = new RunWorkers(options.jobs, engine, jobs.length);
  const again = await runJobs(jobs.toReversed(), 'running again', workers, progress).finally(() => workers.close());
  return findDivergences(runs, again.reverse(), engine);
}

async function withLogs(
  runs: readonly PoolRun[],
  options: RunCommandOptions,
  out: CommandOutput,
  engine: Engine,
): Promise<boolean> {
  if (!options.logs && options.keepLogs === undefined) return true;
  const results = runs.map(({ result }) => result);
  return (await import('./logs.ts')).showLogs(results, options, out, engine);
}

function loggedLines(
  runs: readonly PoolRun[],
  { reports }: RunCommandOptions,
  { versions }: Engine,
  isVerbose = false,
): string[] {
  const logged = new LoggedErrorSum();
  for (const { result } of runs) {
    logged.add(result);
    logged.offer(result);
  }
  const { list, lines } = logged.report(reports, (path, result) => writeBundle(path, bundleOf(result, versions)));
  // Any fault makes a real library log errors. Other kinds, such as a programming error, are rare and worth their lines.
  if (isVerbose || list.length <= 1 || list.some(({ kind }) => kind !== 'error line')) return lines;
  return ['The programs logged errors in runs that passed. --verbose lists them.'];
}

/** A single run of a scenario is shown step by step. Control runs and inconclusive runs keep their row of the table. */
async function courseText(
  runs: readonly PoolRun[],
  options: RunCommandOptions,
  engine: Engine,
  out: CommandOutput,
): Promise<string | null> {
  if (runs.length !== 1 || options.json || options.table === true || options.without !== null) return null;
  const { result } = runs[0]!;
  if (result.course === undefined || result.verdict === 'inconclusive') return null;
  const entries = options.planFile === null ? (await engine.source()).list() : [];
  const entry = entries.find(({ id }) => id === result.plan.scenario);
  const title = result.plan.variant === 'literal' ? entry?.literal?.title : entry?.title;
  return runCourse(result, result.course, title ?? '', columnsOf(out), out.isVerbose);
}

/** Plan files and runs under `--without` are not what a scenario describes, so they get no class. */
async function describe(runs: readonly PoolRun[], options: RunCommandOptions, engine: Engine): Promise<Described[]> {
  if (options.planFile !== null || options.without !== null || options.scenarios.some(holdsPlan)) return [];
  const { worker, watchdogMs } = engine;
  const pool = new Pool({ jobs: options.jobs ?? defaultJobs(), worker, watchdogMs, onRun: () => {} });
  try {
    const runPlans: RunPlans = async (plans) => (await pool.run(plans)).map(({ result }) => result);
    return await describeRuns(runs, await engine.source(), runPlans, options.controls === true);
  } finally {
    pool.close();
  }
}

/** Workers hand back results only, so the run whose history is wanted is also run here. */
async function writeHistory(jobs: readonly Job[], { history }: RunCommandOptions, engine: Engine): Promise<void> {
  if (history === undefined) return;
  const [job] = jobs;
  if (job === undefined || jobs.length > 1) {
    throw new UserError(
      `--history is for a single run, and these are ${jobs.length}`,
      'name one scenario, --variant and --seed',
    );
  }
  const { runAndWriteHistory } = await import('../../report/recording/write-history.ts');
  await runAndWriteHistory(history, job.plan, await engine.runPlan(), { recording: false });
}

async function jobsOf(options: RunCommandOptions, out: CommandOutput, engine: Engine): Promise<Job[]> {
  if (options.html !== undefined && !/\.html?$/i.test(options.html))
    throw new UserError('--html needs a file whose name ends in .html', 'write such as --html incident.html');
  if (options.planFile !== null) {
    refuseOwnInput(options.planFile, options.history ?? null, '--history');
    const read = readPlanFile(options.planFile);
    const plan = planWithout(read, options.without);
    return [{ plan, expectation: expectationOf(options.without, false) }];
  }
  if (options.scenarios.some(holdsPlan)) {
    if (options.values !== undefined)
      throw new UserError('--setting cannot change a plan file', 'a plan names its own values, so leave --setting out');
    const plans = scenarioPathPlans(options);
    return plans.map((plan) => ({
      plan: planWithout(plan, options.without),
      expectation: expectationOf(options.without, false),
    }));
  }
  const source = await engine.source();
  checkSelection(options, source);
  const seeds = resolveSeeds(options, () => engine.entropy());
  const planning = await withValues(source, options, seeds);
  const text = seeds.from === seeds.to ? `seed ${seeds.from}\n` : `seeds ${seeds.from}..${seeds.to}\n`;
  if (options.json) out.stderr(text);
  else out.stdout(text);
  return selectJobs(options, seeds, planning);
}

/** Judges the runs and writes their bundles. A folder that takes none is told once, after the report. */
function keepBundles(
  jobs: readonly Job[],
  runs: readonly PoolRun[],
  options: RunCommandOptions,
  engine: Engine,
): { judged: JudgedRun[]; problem: string | null } {
  let problem: string | null = null;
  const judged = runs.map(({ result, wallMs }, index): JudgedRun => {
    const { expectation, file } = jobs[index]!;
    const expected = isExpected(result, expectation);
    const observed = expectation.kind === 'observed' ? { observed: true } : {};
    const isTelling = result.verdict === 'failed' || result.reason === 'excused';
    const isSaved = isTelling && (options.bundle || !expected) && problem === null;
    const save = (): string => saveBundle(options.reports, result, engine.versions);
    const bundle = isSaved ? (onUserError(save, ({ message }) => void (problem = message)) ?? null) : null;
    return { result, expected, ...observed, wallMs, bundle, again: againText(result.plan, file, bundle, options) };
  });
  return { judged, problem };
}

function againText(
  plan: Job['plan'],
  file: string | undefined,
  bundle: string | null,
  { planFile, without, system, values }: RunCommandOptions,
): string {
  if (bundle !== null) return commandFor('replay', bundle);
  const taken = without === null ? '' : ` --without ${without}`;
  if (planFile !== null) return `${commandFor('run --plan', planFile)}${taken}`;
  const variant = plan.variant === 'swarm' ? '' : ` --variant ${plan.variant}`;
  const profile = plan.profile === 'intended' ? '' : ` --profile ${plan.profile}`;
  // A standard incident has the same name on every system of a config.
  const isAmbiguous = INCIDENTS.has(plan.scenario) && system !== null;
  const which = isAmbiguous ? ` --system ${plan.system}` : '';
  return `${commandFor('run', file ?? plan.scenario)}${variant}${which}${profile}${settingWords(values)} --seed ${plan.seed}${taken}`;
}

function jsonOf(
  judged: readonly JudgedRun[],
  { shown, details }: Omit<Accounts, 'hasDiverged'>,
  divergences: readonly Divergence[] | null,
): string {
  const runs = judged.map((run, at) => {
    const explained = shown[at] ?? run;
    const explanation = details.get(explained)?.explanation;
    return { ...runReport(run), ...(explanation && { account: accountOfRun(explained, explanation) }) };
  });
  const document = {
    version: RUNS_VERSION,
    runs,
    totals: totalsOf(judged),
    systems: sumsBySystem(judged),
    ...(lackingOf(judged).length > 0 && { lacking: lackingOf(judged) }),
    ...(divergences !== null && { determinism: { checked: judged.length, divergences } }),
  };
  return `${JSON.stringify(document, null, 2)}\n`;
}

function report(
  judged: readonly JudgedRun[],
  divergences: readonly Divergence[] | null,
  { isBrief, course }: { readonly isBrief: boolean; readonly course: string | null },
  out: CommandOutput,
): void {
  if (course !== null) out.stdout(`${course}\n\n`);
  const isListed = (run: JudgedRun): boolean => out.isVerbose === true || !hasBlock(run);
  const layout: typeof runVerdicts = isBrief ? runSummary : runTable;
  out.stdout(
    (course === null ? layout : runVerdicts)(judged, painter(out.colour), columnsOf(out), isListed),
    'painted',
  );
  for (const line of serviceLines(judged.map(({ result }) => result))) out.stdout(`${line}\n`);
  const exercised = judged.reduce((sum, { result }) => sum.add(result), new ExerciseSum()).result();
  for (const line of [...readBackLines(exercised), ...excusedLines(exercised)]) out.stdout(`${line}\n`);
  for (const line of checkLines(judged, out.isVerbose === true)) out.stdout(`${line}\n`);
  for (const line of restsOnLines(judged)) out.stdout(`${line}\n`);
  const saved = judged.flatMap(({ bundle, expected }) => (bundle !== null && expected ? bundle : []));
  // That of a single run is the next command.
  if (judged.length > 1 || out.isVerbose)
    for (const bundle of saved) out.stdout(`bundle: ${commandFor('replay', bundle)}\n`);
  if (divergences !== null) out.stdout(`${divergenceLines(divergences, judged.length).join('\n')}\n`);
}

function exitOf(judged: readonly JudgedRun[], areRepeated: boolean, refused: boolean): number {
  const codes = judged.map(({ result: { verdict, reason }, expected }) => {
    if (reason === 'crashed' || reason === 'hung') return EXIT.internal;
    if (expected) return EXIT.expected;
    return verdict === 'inconclusive' ? EXIT.inconclusive : EXIT.unexpected;
  });
  if (lackingOf(judged).length > 0) codes.push(EXIT.inconclusive);
  return worstExit([...codes, ...(areRepeated ? [] : [EXIT.nondeterminism]), ...(refused ? [EXIT.usage] : [])]);
}
