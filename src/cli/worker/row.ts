import { UserError } from '../../plan/user-error.ts';
import { readJobs } from '../argument-values.ts';
import { type Row, text, value } from '../row.ts';
import type { WorkerCommandOptions } from './worker.ts';

export const WORKER: Row<{ readonly name: 'worker'; readonly options: WorkerCommandOptions }> = {
  name: 'worker',
  usage: 'worker',
  summary: 'work for campaigns that were started with --engine bullmq',
  positionals: [],
  options: [
    value('redis', 'where the queue is, such as redis://host:6379 (must be given)'),
    value('queue', 'name of the queue (default: firedrill)'),
    value('jobs', 'worker processes (default: one for each core that memory allows)'),
  ],
  examples: [['$0 worker --redis redis://queue.example:6379', 'run this on each worker machine']],
  notes: [
    'The worker runs until Ctrl-C, and then returns its unfinished work to the queue. If its build of firedrill',
    'differs from that of the campaign, it runs nothing and exits with 64, because its results could differ.',
  ].join(' '),
  read: (values) => ({ name: 'worker', options: readWorkerOptions(values) }),
};

function readWorkerOptions(values: Record<string, unknown>): WorkerCommandOptions {
  const redis = text(values, 'redis');
  if (redis === undefined) {
    throw new UserError('worker: --redis is missing', 'say where the queue is: --redis redis://host:6379');
  }
  const queue = text(values, 'queue') ?? null;
  if (queue !== null && !/^[\w.-]+$/.test(queue)) {
    throw new UserError(`--queue ${JSON.stringify(queue)} is not a name of a queue`, 'use letters, digits, - _ and .');
  }
  return { redis, queue, jobs: readJobs(text(values, 'jobs')) };
}
