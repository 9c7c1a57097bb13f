/** Explains the failures of `run`, for its last screen, its JSON and its page. */
import { groupedByFailure } from '../../campaign/known-failures/symptoms.ts';
import { commandFor } from '../../campaign/target-words.ts';
import { addedSystems } from '../../cluster/registry/registry.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import type { Explained } from '../../commands/runner/explained.ts';
import type { SentExplanation } from '../../commands/runner/explaining-run.ts';
import { saveShort, saveSteps } from '../../commands/runner/save-steps.ts';
import { countText, listText } from '../../plan/count-text.ts';
import { runTitle, scenarioWords } from '../../plan/run-name.ts';
import { savedOdds } from '../../report/recording/saved-odds.ts';
import { type JudgedRun, runReport } from '../../report/run-report.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { hasBlock, type ShownRun } from './ending.ts';
import type { RunWorkers } from './workers.ts';

export type Details = ReadonlyMap<JudgedRun, Explained['detail'] | undefined>;

/** A page of more scenarios only counts them in its title. */
const NAMED_MAX = 3;

export interface Accounts {
  /** The runs of the command, in their order. A short run takes the place of the one from which it was cut. */
  readonly shown: readonly ShownRun[];
  readonly details: Details;
  /** A failed run has gone another way when it ran again. */
  readonly hasDiverged: boolean;
}

/** An account costs a further run, so only the first bundle of each failure gets one. A model's is made only to be shown. */
export async function explainFailures(
  judged: readonly JudgedRun[],
  workers: RunWorkers,
  { reports }: { readonly reports: string },
  engine: Engine,
  out: CommandOutput,
): Promise<Accounts> {
  const isOwn = ({ result }: JudgedRun): boolean => addedSystems().some(({ id }) => id === result.plan.system);
  const failed = judged.filter(
    (run) => run.bundle !== null && run.result.verdict === 'failed' && (isOwn(run) || hasBlock(run)),
  );
  const shown: ShownRun[] = [...judged];
  const details = new Map<JudgedRun, Explained['detail'] | undefined>();
  let hasDiverged = false;
  if (failed.length === 0) return { shown, details, hasDiverged };
  if (failed.some(isOwn)) out.stderr('firedrill: the failures are saved; each one now runs again, to be explained\n');
  const { checksEndMs, explainBundled } = await import('../../commands/runner/explained.ts');
  const untilMs = checksEndMs(performance.now() - (engine.beganMs ?? performance.now()));
  const firsts = groupedByFailure(failed).map((alike) => alike.find(hasBlock) ?? alike[0]!);
  // A worker does not know what `why` has left beside a bundle.
  const answers = await Promise.all(
    firsts.map((run) => (savedOdds(run.bundle, run.result.traceHash) ? undefined : workers.explanationOf(run))),
  );
  for (const [at, first] of firsts.entries()) {
    const kept = answers[at] && keepExplanation(first, answers[at], reports, engine);
    if (kept === undefined) {
      const { plan, traceHash } = first.result;
      const bundle = isOwn(first) ? first.bundle : null;
      const explained = await explainBundled(plan, { traceHash, bundle }, engine, untilMs);
      if (explained === null) out.stderr(`firedrill: ${runTitle(plan)} has no steps, because its second run differs\n`);
      hasDiverged ||= explained === null;
      details.set(first, explained?.detail);
    } else {
      shown[judged.indexOf(first)] = kept.run;
      details.set(kept.run, kept.detail);
    }
  }
  return { shown, details, hasDiverged };
}

/** Saves what a worker has recorded. Undefined if that is only a short run, and its bundle cannot be written. */
function keepExplanation(
  run: JudgedRun,
  { short, ...whole }: SentExplanation,
  reports: string,
  { versions }: Engine,
): { readonly run: ShownRun; readonly detail: Explained['detail'] } | undefined {
  const { result, bundle } = run;
  if (whole.detail && bundle !== null) saveSteps(bundle, result, whole, versions);
  const path = short && saveShort(short, reports, versions);
  if (short === undefined || path === undefined) return whole.detail && { run, detail: whole.detail };
  const again = commandFor('replay', path);
  return { run: { ...run, result: short.result, bundle: path, again, cutFrom: result }, detail: short.detail };
}

function titleOf(judged: readonly JudgedRun[]): string {
  const plans = judged.map(({ result }) => result.plan);
  if (plans.length === 1) return runTitle(plans[0]!);
  const names = [...new Set(plans.map(scenarioWords))];
  const scenarios = countText(new Set(plans.map(({ scenario }) => scenario)).size, 'scenario');
  return `runs of ${names.length <= NAMED_MAX ? listText(names) : scenarios}`;
}

/** Returns the line that says where the page is. It lists the same failures as the terminal. */
export async function writePage(
  judged: readonly JudgedRun[],
  details: Details,
  { html, reports }: { readonly html?: string | undefined; readonly reports: string },
  engine: Engine,
): Promise<string> {
  const { writeOwnReport } = await import('../../commands/report/of-runs.ts');
  const groups = groupedByFailure(judged.filter(({ result }) => result.verdict === 'failed'));
  const failures = new Map(
    groups.flatMap((alike, number) => alike.map((run) => [judged.indexOf(run), { number, detail: details.get(run) }])),
  );
  const about = { name: 'run', path: html, title: titleOf(judged), source: 'firedrill run', failures };
  return writeOwnReport(judged.map(runReport), about, engine, reports);
}
