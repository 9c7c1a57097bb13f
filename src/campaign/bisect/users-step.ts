/** One step of a bisection in a user's repository. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { masked } from '../../plan/secrets/masking.ts';
import { isUserError } from '../../plan/user-error.ts';
import { runPlan } from '../../scenarios/run.ts';
import { readBundle } from '../bundles/bundle.ts';
import { addSystems, readConfig } from '../config.ts';
import { git, STEP } from './bisect.ts';
import { type Sample, type Sought, sampleCommit } from './nearby.ts';
import { buildProject, cleanProject, type UsersProject } from './project.ts';

export interface UsersStep extends Sought {
  readonly project: UsersProject;
  readonly bundle: string;
  readonly system: string;
  readonly runsMax: number;
  /** Each step adds its commit to this file. The first is the bad revision. */
  readonly testedFile: string;
}

export interface TestedCommit extends Sample {
  readonly commit: string;
  readonly outcome: keyof typeof STEP;
}

export function readTested(file: string): TestedCommit[] {
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : [];
}

async function testCommit(tree: string, step: UsersStep): Promise<TestedCommit> {
  const { project, testedFile } = step;
  const earlier = readTested(testedFile);
  process.chdir(join(tree, project.folder));
  await addSystems((await readConfig(resolve(tree, project.config))).filter(({ name }) => name === step.system));
  const { plan } = readBundle(step.bundle);
  const sample = await sampleCommit(plan, step, earlier[0], async (each) => {
    const { result } = await runPlan(each, { recording: false });
    return result;
  });
  // Where most runs end in another failure, that one may hide the one that is sought.
  const outcome = sample.failing.length > 0 ? 'fails' : 2 * sample.passed >= sample.runs ? 'passes' : 'skip';
  const tested: TestedCommit = { commit: git(tree, 'rev-parse', 'HEAD'), outcome, ...sample };
  writeFileSync(testedFile, JSON.stringify([...earlier, tested]));
  return tested;
}

/** Builds and tests the commit that is checked out in `tree`. Returns the exit code for `git bisect run`. */
export async function searchCommit(tree: string, step: UsersStep): Promise<number> {
  const commit = git(tree, 'rev-parse', '--short', 'HEAD');
  const say = (text: string): void => console.error(masked(`bisect: ${commit} ${text}`));
  try {
    if (!buildProject(tree, step.project)) {
      say('is skipped, because it does not build');
      return STEP.skip;
    }
    const { outcome, failing, runs, passed } = await testCommit(tree, step);
    const counts = `${failing.length} of ${runs} runs had the failure, and ${passed} passed`;
    say(`${outcome === 'skip' ? 'is skipped' : outcome}: ${counts}`);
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
