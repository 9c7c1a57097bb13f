/** What `bisect` needs to know of a user's repository, and how sure its answer is there. */

import { existsSync, realpathSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { findConfig } from '../../campaign/config.ts';
import type { UsersProject } from '../../campaign/reduce/bisect/project.ts';
import type { TestedCommit } from '../../campaign/reduce/bisect/users-step.ts';
import { MISS_CHANCE_MAX, missChance } from '../../campaign/reduce/retest/chance.ts';
import { countText } from '../../plan/count-text.ts';
import { UserError } from '../../plan/user-error.ts';

/** `init` writes this script for the workflows of CI. */
const BUILD_SCRIPT = 'firedrill.build.sh';

export interface ProjectOptions {
  readonly config?: string | undefined;
  readonly build?: string | undefined;
  readonly copy?: readonly string[] | undefined;
}

export interface Certainty {
  readonly isSure: boolean;
  /** The estimated probability that a commit which passed has the failure too. */
  readonly missChance: number;
  readonly tested: readonly TestedCommit[];
}

export function projectOf(
  { config = findConfig(), build, copy = [] }: ProjectOptions,
  repository: string,
): UsersProject {
  if (config === undefined)
    throw new UserError("there is no firedrill.config.* here for the bundle's system", 'name it with --config FILE');
  const inside = (path: string): string => {
    const within = existsSync(path) ? relative(repository, realpathSync(path)) : '';
    if (within !== '' && within.split('/')[0] !== '..') return within;
    throw new UserError(`there is no ${path} inside ${repository}`, 'name a path there; it need not be committed');
  };
  const isOutside = existsSync(config) && relative(repository, realpathSync(config)).startsWith('../');
  const file = isOutside ? realpathSync(config) : inside(config);
  const project = { repository, folder: relative(repository, '.'), config: file, copied: copy.map(inside) };
  const script = join(dirname(config), BUILD_SCRIPT);
  if (build !== undefined || isOutside || !existsSync(script)) return { ...project, build: build ?? '' };
  const copied = [...project.copied, inside(script)];
  return { ...project, copied, folder: dirname(project.config), build: `sh ${BUILD_SCRIPT}` };
}

const fewestPasses = (tested: readonly TestedCommit[]): number =>
  Math.min(...tested.flatMap(({ outcome, passed }) => (outcome === 'passes' ? [passed] : [])));

const doubted = (tested: readonly TestedCommit[]): TestedCommit[] =>
  tested.filter(({ outcome, doubt }) => outcome === 'passes' && doubt !== undefined);

export function certaintyOf(tested: readonly TestedCommit[]): Certainty {
  const chance = missChance(tested[0]!, fewestPasses(tested));
  return {
    isSure: chance <= MISS_CHANCE_MAX && doubted(tested).length === 0,
    missChance: chance,
    tested: tested.map(({ measured: _, ...counts }) => counts),
  };
}

export function certaintyLines({ isSure, missChance: chance, tested }: Certainty): string[] {
  const { failing, runs } = tested[0]!;
  const percent = chance < 0.01 ? 'below 1 %' : `about ${Math.round(chance * 100)} %`;
  const advice = chance > MISS_CHANCE_MAX ? ' Raise --runs.' : '';
  return [
    `At the bad revision ${failing.length} of ${countText(runs, 'run')} had the failure. Each good commit passed at least ${countText(fewestPasses(tested), 'run')}.`,
    `A commit that fails as often would pass those with a probability of ${percent}.`,
    ...doubted(tested).map(
      ({ commit, doubt }) => `${commit.slice(0, 12)} was taken as good, but its retest is ${doubt}.`,
    ),
    ...(isSure ? [] : [`So this result is NOT sure, and the bug may be older.${advice}`]),
  ];
}
