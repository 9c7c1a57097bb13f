import { type BundleContent, bundleOf, writeBundle } from '../../campaign/bundles/bundle.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { maskedData } from '../../plan/secrets/masking.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import type { Recorded } from '../../report/explain/explain.ts';
import { type Run, runUntil } from '../../report/explain/needed-kinds.ts';
import { explainChecked } from '../../report/explain/needless.ts';
import type { Explanation, Odds } from '../../report/explanation.ts';
import type { ReportDetail, ReportRun } from '../../report/model.ts';
import { savedOdds } from '../../report/recording/saved-odds.ts';
import { traceRun } from '../../report/recording/trace-of-run.ts';
import { accountOf } from '../../system/explain/account.ts';
import type { Engine } from '../engine.ts';
import { detailWithoutRun } from './detail.ts';

/** All that reports show of a failure. A campaign stores this, so that they need no run. */
export interface Explained {
  readonly detail: Omit<ReportDetail, 'run'>;
  readonly bundle: BundleContent;
}

/** Further runs show which faults a headline needs. Together they get a share of the time that a command has searched. */
const CHECKS_SHARE = 0.1;
const CHECKS_MS_MIN = 5_000;

export const checksEndMs = (searchedMs: number): number =>
  performance.now() + Math.max(CHECKS_MS_MIN, searchedMs * CHECKS_SHARE);

const UNCHECKED =
  'There was no time for all the runs that show what this failure needs. `firedrill replay` makes them.';

/** The explanation, with the checks that end before `untilMs`. It says so if others were left out. */
export async function explainWithin(
  recorded: Recorded,
  run: Run,
  untilMs: number,
  odds?: Odds,
): Promise<Explanation | null> {
  let isCut = false;
  const isOver = (): boolean => {
    isCut = performance.now() >= untilMs;
    return isCut;
  };
  const explanation = await explainChecked(
    systemOf(recorded.result.plan.system),
    recorded,
    runUntil(run, isOver),
    odds,
  );
  return explanation !== null && isCut ? { ...explanation, notes: [...explanation.notes, UNCHECKED] } : explanation;
}

/** Makes a failed run again with its trace. Null if it then differs. No further run begins after `untilMs`. */
export async function explainAgain(
  plan: RunPlan,
  { traceHash, bundle }: Pick<ReportRun, 'traceHash' | 'bundle'>,
  engine: Engine,
  untilMs: number,
): Promise<Explained | null> {
  const runPlan = await engine.runPlan();
  const traced = await traceRun(plan, runPlan);
  if (traced.result.traceHash !== traceHash) return null;
  const system = systemOf(plan.system);
  const explanation = await explainWithin(traced.recorded, runPlan, untilMs, savedOdds(bundle, traceHash));
  return {
    detail: maskedData(detailWithoutRun(traced, explanation)),
    bundle: { ...bundleOf(traced.result, engine.versions), account: accountOf(system, traced.recorded, explanation) },
  };
}

/** The same for a run whose bundle has been written already, and now gets its account. */
export async function explainBundled(...args: Parameters<typeof explainAgain>): Promise<Explained | null> {
  const [, { bundle }] = args;
  const explained = await explainAgain(...args);
  try {
    if (explained !== null && bundle !== null) writeBundle(bundle, explained.bundle);
  } catch (error) {
    // The bundle without its account is still there.
    ignoreUserError(error);
  }
  return explained;
}
