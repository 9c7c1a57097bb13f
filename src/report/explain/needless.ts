import type { System } from '../../engine/system.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { findingAtCheck, mainFinding } from '../../plan/same-failure.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import type { Explanation, Odds } from '../explanation.ts';
import type { Run } from './changed-runs.ts';
import { explain, explainRun, failedRun, momentsOf, namedFaults, type Recorded } from './explain.ts';
import { checkFaults } from './needed-faults.ts';
import { withNeededFiles } from './needed-files.ts';
import { checkLosses } from './needed-losses.ts';
import { notesOnExt4 } from './on-ext4.ts';
import { probesOf } from './probes.ts';

/** Each fault takes one or two whole runs to check, and the reader is waiting. */
const CHECKS_MAX = 5;

/**
 * Explains a failed run of a user's system, and checks its headline. One run does not show which of its faults matter, so
 * the plan runs again without each fault that the headline would name. A fault that the failure does not need is left out.
 * Null for a run that did not fail.
 */
async function explainWithNeededFaults(
  system: System,
  recorded: Recorded,
  run: Run,
  odds?: Odds,
): Promise<Explanation | null> {
  const { plan, verdict } = recorded.result;
  const finding = mainFinding(system, recorded.result);
  // The faults of a web service's scenario are its incident, and the built-in models have too many for a few runs to decide.
  const isChecked = system.digest !== undefined && (plan.alerts === null || system.hasWorkload);
  if (finding === undefined || verdict !== 'failed' || !isChecked) return explainRun(system, recorded, odds);
  if (system.hasWorkload) {
    const probes = await probesOf(system, recorded, finding, run);
    const check = await checkFaults(system, recorded, finding, run, false);
    const tested = (await withNeededFiles(recorded.result, finding, run).catch(ignoreUserError)) ?? finding;
    return explain(system, recorded, tested, odds, { ...check, probes });
  }
  const failsWith = async (isKept: (fault: FaultPlan) => boolean): Promise<boolean> => {
    const { result } = await run({ ...plan, faults: plan.faults.filter(isKept) }, { recording: false });
    return findingAtCheck(result, finding) !== null;
  };
  const fired = { ...plan, faults: plan.faults.filter(({ label }) => recorded.result.faultsFired.includes(label)) };
  const ofLosses = await checkLosses(
    fired,
    finding,
    momentsOf(system, recorded, failedRun(system, recorded, finding)),
    run,
  );
  let failsUnaided: boolean | undefined;
  const needless = new Set<string>();
  const checked = new Set<string>();
  for (;;) {
    const label = namedFaults(system, recorded, finding, needless, odds).find((each) => !checked.has(each));
    if (label === undefined) break;
    if (checked.size === CHECKS_MAX)
      return explain(system, recorded, finding, odds, { ...ofLosses, needless, isUnsure: true });
    checked.add(label);
    const isLeft = (fault: FaultPlan): boolean => fault.label !== label && !needless.has(fault.label);
    if (!(await failsWith(isLeft))) continue;
    // Two faults may each be enough. The one that the story leads to is then a true cause.
    const isEnough =
      !(failsUnaided ??= await failsWith(() => false)) && (await failsWith((fault) => fault.label === label));
    if (!isEnough) needless.add(label);
  }
  return explain(system, recorded, finding, odds, { ...ofLosses, needless, isUnsure: false });
}

/** Explains a failed run with what further runs show: which faults it needs, and whether it also comes on ext4. */
export async function explainChecked(...args: Parameters<typeof explainWithNeededFaults>): Promise<Explanation | null> {
  const [system, recorded, run, odds] = args;
  const checked = await explainWithNeededFaults(...args).catch(ignoreUserError);
  if (checked === null) return null;
  const finding = mainFinding(system, recorded.result)!;
  const explanation = checked ?? explain(system, recorded, finding, odds, { needed: new Set() });
  const notes = await notesOnExt4(recorded, finding, run);
  return { ...explanation, notes: [...explanation.notes, ...notes] };
}
