/** One step of a bisection in a user's repository. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { countText } from '../../../plan/count-text.ts';
import { terminalText } from '../../../plan/publishing/text.ts';
import { isUserError } from '../../../plan/user-error.ts';
import { runPlan } from '../../../scenarios/selection/run-any.ts';
import { addSystems, readConfig } from '../../config.ts';
import { Accepted } from '../../known-failures/accepted.ts';
import { readBundle } from '../../storage/bundles/bundle.ts';
import { type Measurement, measure } from '../retest/measure.ts';
import { type Retest, retest, retestText } from '../retest/retest.ts';
import { endOf } from '../retest/setting.ts';
import { soughtIn, storedSought } from '../retest/sought.ts';
import { Runner } from '../runner.ts';
import { git, STEP } from './bisect.ts';
import { buildProject, cleanProject, type UsersProject } from './project.ts';

export interface UsersStep {
  readonly project: UsersProject;
  readonly bundle: string;
  readonly system: string;
  readonly runsMax: number;
  readonly mayExceedRuns?: boolean;
  readonly forMs?: number | undefined;
  /** Each step adds its commit to this file. The first is the bad revision. */
  readonly testedFile: string;
}

export interface TestedCommit {
  readonly commit: string;
  readonly outcome: keyof typeof STEP;
  readonly runs: number;
  readonly passed: number;
  /** The numbers of the variations that had the failure. The bundle's own plan has the number 0. */
  readonly failing: readonly number[];
  readonly signature: string | undefined;
  /** The text of a retest that was inconclusive. */
  readonly doubt?: string;
  /** Only the bad revision has it. */
  readonly measured?: Measurement;
}

export function readTested(file: string): TestedCommit[] {
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : [];
}

/** A doubt does not skip a commit. It makes the result of the whole search unsure. */
export function commitAfter(tested: Retest): Omit<TestedCommit, 'commit' | 'signature'> {
  const { answer, runs, passed, nearby, others, failure } = tested;
  if (failure !== undefined) return { outcome: 'fails', runs, passed, failing: [failure.number] };
  const outcome = passed > 0 && passed + nearby >= others.length ? 'passes' : 'skip';
  return { outcome, runs, passed, failing: [], ...(answer !== 'passes' && { doubt: retestText(tested) }) };
}

/** The bad revision measures the failure, and the other commits are compared with it. */
async function sample(step: UsersStep, bad: TestedCommit | undefined): Promise<Omit<TestedCommit, 'commit'>> {
  const bundle = readBundle(step.bundle);
  const sought = bad?.measured?.sought ?? soughtIn(bundle);
  // An older commit lacks the entries that were accepted since.
  const accepted = await Accepted.read(resolve(step.project.repository, step.project.config));
  const { runsMax, mayExceedRuns, forMs } = step;
  const { execute, width } = new Runner(runPlan);
  const runner = { execute, width, runs: runsMax, mayExceedRuns, forMs, acceptedFailures: accepted.inForce };
  const endsAtMs = endOf(runner);
  const tested = await retest({ plan: bundle.plan, sought, measured: bad?.measured }, { ...runner, nearby: true });
  const { failure } = tested;
  if (failure === undefined || bad !== undefined)
    return { ...commitAfter(tested), signature: storedSought(sought).signature };
  const { measurement: measured, passed: passes } = await measure(failure.result, sought, runner, endsAtMs);
  const { signature } = storedSought(measured.sought);
  return { outcome: 'fails', runs: measured.runs, passed: passes, failing: measured.failing, signature, measured };
}

async function testCommit(tree: string, step: UsersStep): Promise<TestedCommit> {
  const { project, testedFile } = step;
  const earlier = readTested(testedFile);
  process.chdir(join(tree, project.folder));
  // The build of an older commit may install an older firedrill.
  const systems = await readConfig(resolve(tree, project.config), { usesInstalled: false });
  await addSystems(systems.filter(({ name }) => name === step.system));
  const tested = { commit: git(tree, 'rev-parse', 'HEAD'), ...(await sample(step, earlier[0])) };
  writeFileSync(testedFile, JSON.stringify([...earlier, tested]));
  return tested;
}

/** Builds and tests the commit that is checked out in `tree`. Returns the exit code for `git bisect run`. */
export async function searchCommit(tree: string, step: UsersStep): Promise<number> {
  const commit = git(tree, 'rev-parse', '--short', 'HEAD');
  const say = (text: string): void => console.error(terminalText(`bisect: ${commit} ${text}`));
  try {
    if (!buildProject(tree, step.project)) {
      say('is skipped, because it does not build');
      return STEP.skip;
    }
    const { outcome, failing, runs, passed, doubt } = await testCommit(tree, step);
    const counts = `${failing.length} of ${countText(runs, 'run')} had the failure, and ${passed} passed`;
    say(`${outcome === 'skip' ? 'is skipped' : outcome}: ${doubt ?? counts}`);
    return STEP[outcome];
  } catch (error) {
    if (!isUserError(error)) throw error;
    say(`is skipped: ${error.message}`);
    return STEP.skip;
  } finally {
    process.chdir(tree);
    cleanProject(tree);
  }
}
