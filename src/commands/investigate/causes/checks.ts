/** One run does not show what its failure depends on. This file has the order of the tests that do. */

import { Runner } from '../../../campaign/reduce/runner.ts';
import { during } from '../../../campaign/workers/tasks.ts';
import type { RunPlanFunction } from '../../../campaign/workers/worker-protocol.ts';
import type { System } from '../../../engine/system.ts';
import { withOnly } from '../../../faults/dropping.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import type { Finding, RunResult } from '../../../plan/result.ts';
import { findingAtCheck, isInDoubt, mainFinding } from '../../../plan/same-failure.ts';
import { slowdown } from '../../../plan/slowdown.ts';
import { ignoreUserError } from '../../../plan/user-error.ts';
import {
  explain,
  type FaultCheck,
  failedRun,
  momentsOf,
  namedFaults,
  type Recorded,
} from '../../../report/explain/explain.ts';
import { showFirstSteps } from '../../../report/explain/first-steps.ts';
import type { Explanation, Odds } from '../../../report/explanation.ts';
import { isRecorded } from '../../../report/recording/trace-of-run.ts';
import type { Run } from './changed-runs.ts';
import { checkFaults } from './needed-faults.ts';
import { withNeededFiles } from './needed-files.ts';
import { checkLosses } from './needed-losses.ts';
import { notesOnExt4 } from './on-ext4.ts';
import { probesOf } from './probes.ts';

/** Each fault takes one or two whole runs to check, and the reader is waiting. */
const CHECKS_MAX = 5;
const VIEW_MS = 60_000;

interface CheckOptions {
  readonly odds?: Odds | undefined;
  readonly testsFaults?: boolean;
  /** Shrinking has already tried the plan without each of its faults. */
  readonly isMinimal?: boolean;
  /** Whether this run with fewer faults may be explained in the place of the given one. */
  mayShow?(smaller: RunResult): boolean;
}

interface Checked {
  readonly explanation: Explanation;
  readonly finding: Finding;
  /** The run that is explained, if it is not the given one. */
  readonly smaller?: RunResult | undefined;
}

export async function checkCauses(
  system: System,
  recorded: Recorded,
  finding: Finding,
  run: Run,
  options: CheckOptions = {},
): Promise<Checked> {
  const { odds, testsFaults = true, isMinimal = false, mayShow } = options;
  // The faults of a web service's scenario are its incident, and the built-in models have too many for a few runs to decide.
  const isTested =
    testsFaults && system.digest !== undefined && (recorded.result.plan.alerts === null || system.hasWorkload);
  const probed = async (each: Recorded, at: Finding) =>
    isTested && system.hasWorkload ? probesOf(system, each, at, run) : undefined;
  // The first wrong state tells a reader most, so it is looked for while there is surely time.
  const firstProbes = await probed(recorded, finding);
  const testing = system.hasWorkload ? checkFaults : checkNamedFaults;
  const check: Partial<FaultCheck> | undefined = isTested
    ? ((await testing(system, recorded, finding, run, isMinimal, odds).catch(ignoreUserError)) ?? { needed: new Set() })
    : undefined;
  const smaller = check?.smaller && mayShow?.(check.smaller.recorded.result) ? check.smaller : undefined;
  const shown = smaller ?? { recorded, finding };
  const probes = smaller ? await probed(smaller.recorded, smaller.finding) : firstProbes;
  const tested =
    (await withNeededFiles(shown.recorded.result, shown.finding, run).catch(ignoreUserError)) ?? shown.finding;
  const explanation = explain(system, shown.recorded, tested, odds, check && { ...check, probes });
  const notes = [...explanation.notes, ...(await notesOnExt4(shown.recorded, shown.finding, run))];
  return { explanation: { ...explanation, notes }, finding: tested, smaller: smaller?.recorded.result };
}

/** For a view that has a recorded run, and no limit of time of its own. Null for a run that did not fail. */
export async function explainChecked(
  system: System,
  recorded: Recorded,
  run: RunPlanFunction,
  odds?: Odds,
): Promise<Explanation | null> {
  const finding = mainFinding(system, recorded.result);
  if (finding === undefined || recorded.result.verdict !== 'failed') return null;
  const untilMs = performance.now() + VIEW_MS * slowdown();
  showFirstSteps(system, recorded, finding, untilMs);
  const tester = new Runner(run).within({ untilMs });
  const check = () => checkCauses(system, recorded, finding, tester.run, { odds });
  const { explanation } = await during('testing the causes of a failure', { untilMs }, check);
  return tester.isCutShort
    ? { ...explanation, notes: [...explanation.notes, uncheckedNote(recorded.result.plan)] }
    : explanation;
}

/** Runs the plan without each fault that the headline would name. It rejects if a run does. */
async function checkNamedFaults(
  system: System,
  recorded: Recorded,
  finding: Finding,
  run: Run,
  isMinimal: boolean,
  odds: Odds | undefined,
): Promise<Partial<FaultCheck>> {
  const { plan, faultsFired } = recorded.result;
  let doubts = 0;
  const failsWith = async (isKept: (fault: FaultPlan) => boolean): Promise<boolean> => {
    const { result } = await run(withOnly(plan, plan.faults.filter(isKept)), { recording: false });
    const fails = findingAtCheck(result, finding) !== null;
    // Such a run does not show that a fault is needed, so the headline then names none.
    if (!fails && isInDoubt(result)) doubts++;
    return fails;
  };
  const fired = { ...plan, faults: plan.faults.filter(({ label }) => faultsFired.includes(label)) };
  const moments = momentsOf(system, recorded, failedRun(system, recorded, finding));
  const ofLosses = await checkLosses(fired, finding, moments, run);
  let failsUnaided: boolean | undefined;
  const needless = new Set<string>();
  const checked = new Set<string>();
  while (!isMinimal) {
    const label = namedFaults(system, recorded, finding, needless, odds).find((each) => !checked.has(each));
    if (label === undefined) break;
    if (checked.size === CHECKS_MAX) return { ...ofLosses, needless, isUnsure: true };
    checked.add(label);
    if (!(await failsWith((fault) => fault.label !== label && !needless.has(fault.label)))) continue;
    // Two faults may each be enough. The one that the story leads to is then a true cause.
    const isEnough =
      !(failsUnaided ??= await failsWith(() => false)) && (await failsWith((fault) => fault.label === label));
    if (!isEnough) needless.add(label);
  }
  return { ...ofLosses, needless, ...(doubts > 0 && { needed: new Set() }) };
}

/** Some checks may have ended in time, so this must also be true beside a fault that is marked as needed. */
export function uncheckedNote(plan: RunPlan): string {
  const command = isRecorded(plan) ? 'report --rerun' : 'replay';
  return `The time for this explanation was too short to finish the checks of what this failure depends on. \`firedrill ${command}\` makes them with further runs.`;
}
