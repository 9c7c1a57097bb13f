import { readBundleSearch } from '../bundle-search.ts';
import { JSON_FLAG, type Row, value } from '../row.ts';
import type { WhyOptions } from './why.ts';

const RUNS_MAX = 2_000;

export const WHY: Row<{ readonly name: 'why'; readonly options: WhyOptions }> = {
  name: 'why',
  usage: 'why [bundle]',
  summary: 'find the moment at which a failure became inevitable',
  positionals: [['bundle', 'the bundle of a failed run (default: the newest)']],
  options: [
    value('for', 'the limit of real time, such as 30s or 5m (default: 60s, and up to 10m until there is a result)'),
    value('runs', `the most runs to try (default: ${RUNS_MAX}); the same number gives the same result`),
    value('jobs', 'worker processes for the runs of a cluster (default: one for each core if runs are slow)'),
    JSON_FLAG,
  ],
  examples: [
    ['$0 why reports/runs/b.json', 'show the steps of the failure, and the moments at which it became more likely'],
    ['$0 why reports/runs/b.json --for 5m', 'allow more time for a long run'],
  ],
  notes: [
    'firedrill keeps the run up to a moment, continues it with other random choices and faults, and counts how often',
    'the same failure follows. For a cluster with a workload it ends all faults at that moment, and finds the point',
    'of no return by bisection. The result is saved beside the bundle with the ending .why, and replay, tui and report',
    'show it. The exit code is 2 if the result is unclear.',
  ].join(' '),
  read(values) {
    const search = readBundleSearch(values, RUNS_MAX);
    // A run with real servers takes most of a second, and a result takes over a hundred runs.
    return { name: 'why', options: { ...search, secondsMax: search.forMs === undefined ? 600 : search.seconds } };
  },
};
