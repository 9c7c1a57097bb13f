/**
 * The replay of a stall that is known to last for its whole `timeoutMs`. If nothing has changed since, the rest of the wait
 * can show nothing new, and a busy stall may cost several times as much as all that leads to it.
 */
import type { BundleContent } from '../../campaign/storage/bundle-form.ts';
import { beginsAlike } from '../../campaign/storage/bundles/divergence.ts';
import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import { otherBuildOf } from '../../commands/report/other-build.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import type { Engine as Simulation } from '../../engine/engine.ts';
import type { RunOutcome } from '../../engine/run.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { instantText } from '../../report/duration.ts';
import type { SavedRun } from '../../report/recording/load.ts';
import { screenText } from '../../report/screen/screen.ts';
import type { Us } from '../../sim/time.ts';
import { failureScreen } from '../failure-screen.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { isChanged } from './changes.ts';
import { watcherOf } from './moment.ts';

/** When the saved run has failed by a stall. Undefined for another failure, and wherever a fix cannot be ruled out. */
export function knownStallUs(bundle: BundleContent, { result }: SavedRun, engine: Engine): Us | undefined {
  const [finding] = result.findings;
  if (result.verdict !== 'failed' || finding?.property !== 'INV-RECOVERS') return undefined;
  // A fix may show only late in the wait, such as a retry after ten seconds.
  const isComparable = bundle.project?.configFiles !== undefined && bundle.project.hiddenVariables === undefined;
  const isSame = isComparable && !isChanged(bundle, engine) && otherBuildOf(bundle, engine.versions) === undefined;
  return isSame ? finding.atUs : undefined;
}

/** Ends the run when the wait that has failed at `failedUs` is overdue. A run that has differed by then goes on. */
export async function runIntoStall(
  { plan, expected }: BundleContent,
  failedUs: Us,
  runPlan: RunPlanFunction,
): Promise<{ readonly outcome: RunOutcome; readonly stalledUs: Us | undefined }> {
  let stalledUs: Us | undefined;
  const built = (engine: Simulation): void => {
    const { world, recoveries, subject } = engine;
    const step = world.step.bind(world);
    stalledUs = undefined;
    world.step = () => {
      if (world.nowUs < failedUs && recoveries.isOverdueSince(failedUs - subject.restUsMax)) {
        world.step = step;
        if (beginsAlike(world.trace.checkpoints, expected.checkpoints)) {
          stalledUs = world.nowUs;
          engine.giveUp('the stall has come again');
        }
      }
      return step();
    };
  };
  const outcome = await runPlan(plan, { recording: false, watcher: watcherOf(built) });
  return { outcome, stalledUs };
}

export function showKnownStall(path: string, saved: SavedRun, stalledUs: Us, out: CommandOutput): number {
  const { plan, expected } = saved.bundle;
  const { explanation, isExpected, virtualUs } = saved.summary.account;
  const compared = `the same run up to ${instantText(stalledUs)} of ${instantText(virtualUs)} s`;
  const text = `FAILED ${isExpected ? 'as expected' : 'again'}, with ${compared}; --rerun waits to the end`;
  const failure = { path, plan, traceHash: expected.hash, explanation, isExpected };
  out.stdout(screenText(failureScreen(failure, [], { tone: isExpected ? 'good' : 'bad', text }), out), 'painted');
  return isExpected ? EXIT.expected : EXIT.unexpected;
}
