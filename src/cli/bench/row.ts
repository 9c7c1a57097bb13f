import { UserError } from '../../plan/user-error.ts';
import { readSeeds } from '../argument-values.ts';
import { isSet, JSON_FLAG, list, type Row, text, value } from '../row.ts';
import type { BenchOptions } from './bench.ts';

const USUAL_SEEDS = { from: 1, to: 8 };

function read(values: Record<string, unknown>): BenchOptions {
  const [workloads, plans, folder] = [list(values, 'workload'), list(values, 'plans'), text(values, 'against')];
  const seeds = readSeeds(undefined, text(values, 'seeds'));
  const json = isSet(values, 'json');
  if (folder === undefined) {
    if (seeds.kind === 'unset' && plans.length === 0) return { workloads, json };
    throw new UserError(
      '--seeds and --plans choose what --against compares',
      'add --against FOLDER, or leave them out',
    );
  }
  if (['commands', 'waits'].includes(workloads.join())) {
    if (seeds.kind !== 'unset' || plans.length > 0)
      throw new UserError(`the workload ${workloads[0]} has its own seeds`, 'leave out --seeds and --plans');
  } else if (workloads.length > 0)
    throw new UserError('--against runs your own system', `leave out ${workloads.join(' ')}`);
  if (seeds.kind !== 'unset' && plans.length > 0)
    throw new UserError('--seeds and --plans exclude each other', 'give one of them');
  return { workloads, json, against: { folder, plans, seeds: seeds.kind === 'range' ? seeds : USUAL_SEEDS } };
}

export const BENCH: Row<{ readonly name: 'bench'; readonly options: BenchOptions }> = {
  name: 'bench',
  usage: 'bench [workload..]',
  summary: 'measure events per second on this machine, or compare the cost of two projects',
  positionals: [['workload', 'names as the table shows them; all of them when none is named']],
  options: [
    value('against', 'the folder of a project with the same hosts, and another definition or release of firedrill'),
    value('seeds', 'the seeds whose plans --against compares (default: 1..8)'),
    value('plans', 'a file with a plan that --against compares, in the place of seeds; may be repeated'),
    JSON_FLAG,
  ],
  examples: [
    ['$0 bench --json', 'measure every workload, and print JSON'],
    ['$0 bench waits', 'time the commands on a small and a large log, which takes some CPU minutes'],
    ['$0 bench vsr-swarm', 'measure one workload'],
    ['$0 bench --against ../before', 'compare the faults in a CPU minute here with those in a copy of this project'],
    ['$0 bench commands --against ../before', 'compare whole commands with those of the firedrill in that folder'],
  ],
  notes: [
    'Each workload runs in its own process, which is warmed up before it is measured. One column shows the cost of',
    'the warm-up. The workloads commands and campaign time whole commands from their start.',
    'With --against, the two projects take turns with the same plans. Measure on an idle machine.',
  ].join(' '),
  read: (values) => ({ name: 'bench', options: read(values) }),
};
