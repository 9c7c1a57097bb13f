/** Explains the failures of `run`, for its last screen, its JSON and its page. */
import { groupedByFailure } from '../../campaign/known-failures/symptoms.ts';
import { addedSystems } from '../../cluster/registry/registry.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import type { Explained } from '../../commands/runner/explained.ts';
import { countText, listText } from '../../plan/count-text.ts';
import { runTitle, scenarioWords } from '../../plan/run-name.ts';
import { type JudgedRun, runReport } from '../../report/run-report.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { hasBlock } from './ending.ts';

export type Details = ReadonlyMap<JudgedRun, Explained['detail'] | undefined>;

/** A page of more scenarios only counts them in its title. */
const NAMED_MAX = 3;

/** An account costs a further run, so only the first bundle of each failure gets one. A model's is made only to be shown. */
export async function explainFailures(
  judged: readonly JudgedRun[],
  engine: Engine,
  out: CommandOutput,
): Promise<Details> {
  const isOwn = ({ result }: JudgedRun): boolean => addedSystems().some(({ id }) => id === result.plan.system);
  const failed = judged.filter(
    (run) => run.bundle !== null && run.result.verdict === 'failed' && (isOwn(run) || hasBlock(run)),
  );
  const details = new Map<JudgedRun, Explained['detail'] | undefined>();
  if (failed.length === 0) return details;
  if (failed.some(isOwn)) out.stderr('firedrill: the failures are saved; each one now runs again, to be explained\n');
  const { checksEndMs, explainBundled } = await import('../../commands/runner/explained.ts');
  const untilMs = checksEndMs(performance.now() - (engine.beganMs ?? performance.now()));
  for (const alike of groupedByFailure(failed)) {
    const first = alike.find(hasBlock) ?? alike[0]!;
    const { plan, traceHash } = first.result;
    const bundle = isOwn(first) ? first.bundle : null;
    details.set(first, (await explainBundled(plan, { traceHash, bundle }, engine, untilMs))?.detail);
  }
  return details;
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
