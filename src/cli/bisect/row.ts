import { UserError } from '../../plan/user-error.ts';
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
    JSON_FLAG,
  ],
  examples: [['$0 bisect reports/runs/b.json --good v0.1.0', 'prints the first bad commit']],
  notes: [
    'The search uses a temporary worktree of the current repository, and does not touch your checkout. It installs',
    'and builds each commit, and runs the plan there. A commit is skipped if it does not build, cannot read the plan',
    'or fails in another way. The exit code is 2 if only skipped commits are left.',
  ].join(' '),
  read: (values) => {
    const good = text(values, 'good');
    if (good === undefined) {
      throw new UserError('--good is missing', 'name a revision where the plan passes: --good REV');
    }
    const bad = text(values, 'bad') ?? 'HEAD';
    return { name: 'bisect', options: { bundle: text(values, 'bundle')!, good, bad, json: isSet(values, 'json') } };
  },
};
