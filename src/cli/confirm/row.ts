import { readFor, readInteger, readJobs } from '../argument-values.ts';
import { isSet, JSON_FLAG, type Row, text, value } from '../row.ts';
import type { ConfirmOptions } from './confirm.ts';

const RUNS_MAX = 999;

export const CONFIRM: Row<{ readonly name: 'confirm'; readonly options: ConfirmOptions }> = {
  name: 'confirm',
  usage: 'confirm [bundle]',
  summary: 'repeat a failure on real processes, and count how often it comes',
  positionals: [['bundle', "a failure's hash, or its file (default: the newest)"]],
  options: [
    value('runs', 'real runs with the faults (default: 5)'),
    value('controls', 'real runs without the faults (default: 3)'),
    value('disk', 'what a power loss hits: a real ext4, which needs root, or a model (default: ext4 as root)', [
      'ext4',
      'model',
    ]),
    value('out', 'write a reproduction that needs no firedrill to this new folder'),
    value('jobs', 'runs at a time (default: 3 or 4, by the number of cores)'),
    value('for', 'the limit of real time for each run (default: 8m, and three times its simulated time)'),
    value('reports', "folder of the reports; the runs' steps go into its subfolder confirm (default: reports)"),
    JSON_FLAG,
  ],
  examples: [
    ['$0 confirm', 'play the requests and the faults of the newest failure on real processes'],
    ['$0 confirm aa6d6e0d --runs 10 --out repro', 'also write a folder with which a maintainer can do the same'],
  ],
  notes: [
    'Each node runs in namespaces of its own, without a route out, and can write only to a disk that is made for the run.',
    'The exit code is 1 if the failure came and no control had it, and otherwise 2. Runs without the failure prove nothing.',
    'The result is saved beside the bundle with the ending .confirm, and report --format text shows it.',
  ].join(' '),
  read(values) {
    const count = (name: string): number | undefined => {
      const given = text(values, name);
      return given === undefined ? undefined : readInteger(`--${name}`, given, 1, RUNS_MAX);
    };
    const options: ConfirmOptions = {
      bundle: text(values, 'bundle') ?? '',
      runs: count('runs'),
      controls: count('controls'),
      disk: text(values, 'disk') as ConfirmOptions['disk'],
      out: text(values, 'out'),
      jobs: readJobs(text(values, 'jobs')) ?? undefined,
      runMs: readFor(text(values, 'for')),
      reports: text(values, 'reports') ?? 'reports',
      json: isSet(values, 'json'),
    };
    return { name: 'confirm', options };
  },
};
