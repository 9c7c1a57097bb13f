import { UserError } from '../../plan/user-error.ts';
import { readFor, readRuns } from '../argument-values.ts';
import { isSet, JSON_FLAG, type Row, text, value } from '../row.ts';
import type { BisectCommandOptions } from './bisect.ts';

export const BISECT: Row<{ readonly name: 'bisect'; readonly options: BisectCommandOptions }> = {
  name: 'bisect',
  usage: 'bisect <bundle>',
  summary: 'find the first commit at which the plan of a bundle fails',
  positionals: [['bundle', 'the bundle of a failure']],
  options: [
    value('good', 'a revision where the plan passes (must be given)'),
    value('bad', 'a later one where it fails (default: HEAD)'),
    value(
      'build',
      'shell command that builds your programs at each commit (default: firedrill.build.sh, if there is one)',
    ),
    value('config', 'module that exports your own systems (default: firedrill.config.* of the project)'),
    value('copy', 'files and folders of your checkout that each commit gets before its build, with commas between'),
    value('runs', 'the most runs of your own system at each commit (default: 30, and more if the trigger has moved)'),
    value('for', 'the limit of real time for the runs of your own system at each commit (default: 15m)'),
    JSON_FLAG,
  ],
  examples: [['$0 bisect reports/runs/b.json --good v0.1.0 --build make', 'prints the first bad commit']],
  notes: [
    'The search uses a temporary worktree of the current repository, and does not touch your checkout. The same seed can',
    'behave differently in each build, so each commit of your own system also runs similar plans. A commit without a config gets',
    'that of your checkout. A commit is skipped if it does not build, cannot read the plan or fails in another way.',
    'The exit code is 2 if only skipped commits are left, or if the failure is too rare to be sure.',
  ].join(' '),
  read: (values) => {
    const good = text(values, 'good');
    if (good === undefined) {
      throw new UserError('--good is missing', 'name a revision where the plan passes: --good REV');
    }
    const bad = text(values, 'bad') ?? 'HEAD';
    const options = {
      bundle: text(values, 'bundle')!,
      good,
      bad,
      build: text(values, 'build'),
      config: text(values, 'config'),
      copy: text(values, 'copy')?.split(','),
      runs: readRuns(text(values, 'runs')),
      forMs: readFor(text(values, 'for')),
      json: isSet(values, 'json'),
    };
    return { name: 'bisect', options };
  },
};
