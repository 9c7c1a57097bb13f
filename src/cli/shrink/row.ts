import { DEPTHS, type Depth } from '../../plan/shrinking.ts';
import { UserError } from '../../plan/user-error.ts';
import { readBundleSearch } from '../bundle-search.ts';
import { JSON_FLAG, type Row, text, VERBOSE_FLAG, value } from '../row.ts';
import type { ShrinkCommandOptions } from './shrink.ts';

const RUNS_MAX = 5_000;

export const SHRINK: Row<{ readonly name: 'shrink'; readonly options: ShrinkCommandOptions }> = {
  name: 'shrink',
  usage: 'shrink [bundle]',
  summary: 'shrink a failing plan, and explain the smallest run that fails in the same way',
  positionals: [['bundle', 'the bundle of a failed run (default: the newest)']],
  options: [
    value('depth', 'how far to shrink: cut (as a gate), faults (as fuzz), coarse (as explore) or whole (the default)'),
    value('runs', `the most runs to try (default: ${RUNS_MAX}); the same number gives the same plan`),
    value(
      'for',
      'the limit of real time for the whole command, such as 5m (default: no smaller plan is begun after 60s)',
    ),
    value('jobs', 'worker processes (default: one for each core if runs are slow); the plan does not depend on it'),
    value('out', 'file for the bundle of the small plan (default: reports/runs/...-shrunk.json)'),
    value('save-scenario', 'write the small plan as a scenario file, too'),
    value('reports', 'folder of the reports (default: reports)'),
    VERBOSE_FLAG,
    JSON_FLAG,
  ],
  examples: [
    ['$0 shrink reports/runs/b.json', 'show the steps of the smallest run, and a small change that would make it pass'],
    ['$0 shrink reports/runs/b.json --for 5m --save-scenario lost.yaml', 'also save the smallest run as a scenario'],
  ],
  notes: [
    'A smaller plan counts only if the same check fails for the same reason. Ctrl-C',
    'keeps the best plan so far. If this build of firedrill wrote the bundle and it does not reproduce, the exit code',
    'is 3.',
  ].join(' '),
  read: (values) => ({
    name: 'shrink',
    options: {
      ...readBundleSearch(values, RUNS_MAX),
      depth: readDepth(text(values, 'depth') ?? 'whole'),
      out: text(values, 'out') ?? null,
      reports: text(values, 'reports') ?? 'reports',
      saveScenario: text(values, 'save-scenario') ?? null,
    },
  }),
};

function readDepth(given: string): Depth {
  const offered = DEPTHS.filter((each) => each !== 'none');
  const depth = offered.find((each) => each === given);
  if (depth !== undefined) return depth;
  throw new UserError(`--depth ${given} is not known`, `give one of ${offered.join(', ')}`);
}
