import { readJobs, readSeeds, readTimeUs } from '../argument-values.ts';
import { flag, isSet, JSON_FLAG, type Row, text, value } from '../row.ts';
import type { ExploreCommandOptions } from './explore.ts';

const msOf = (us: number | null): number | null => (us === null ? null : us / 1_000);

export const EXPLORE: Row<{ readonly name: 'explore'; readonly options: ExploreCommandOptions }> = {
  name: 'explore',
  usage: 'explore',
  summary: 'search until the first failure, and shrink it; in a web service, try races first',
  positionals: [],
  options: [
    value('system', 'only this system of the config'),
    value('seed', 'one seed'),
    value('seeds', 'a number of seeds from 1, or a range such as 1..200 (default: 100)'),
    value('for', 'end after this time, such as 30s or 10m, which includes shrinking'),
    value('only', 'run only the search for races in the journeys, or only the seeds', ['races', 'seeds']),
    value(
      'jobs',
      'processes that run seeds (default: one for each core, in a long search); the results do not depend on it',
    ),
    flag('all', 'go on after a failure, and list each distinct failure once'),
    value('shrink-for', 'the time that shrinking one failure may take (default: 60s)'),
    value('reports', 'folder for reports; the bundle of a failure goes into its subfolder runs (default: reports)'),
    JSON_FLAG,
  ],
  examples: [
    ['$0 explore', 'run the failures that the corpus keeps, and then 100 seeds'],
    ['$0 explore --for 5m', 'run as many seeds as fit into five minutes'],
    ['$0 explore --all', 'list all distinct failures of 100 seeds'],
    ['$0 explore --only races', 'send the requests of the journeys in pairs, and interrupt each'],
  ],
  notes: [
    'This command does what explore() does in a test. FIREDRILL_SEED, FIREDRILL_SEEDS and',
    'FIREDRILL_FOR apply where no option is given. For a campaign that is stored and can be resumed, use fuzz. A failure is saved before',
    'it is shrunk, and Ctrl-C keeps the best result. Failures in firedrill.accepted.yaml are counted apart.',
  ].join(' '),
  read: (values) => ({
    name: 'explore',
    options: {
      system: text(values, 'system'),
      seeds: readSeeds(text(values, 'seed'), text(values, 'seeds')),
      forMs: msOf(readTimeUs('--for', text(values, 'for'))),
      reports: text(values, 'reports'),
      jobs: readJobs(text(values, 'jobs')),
      all: isSet(values, 'all'),
      only: text(values, 'only') as ExploreCommandOptions['only'],
      shrinkUs: readTimeUs('--shrink-for', text(values, 'shrink-for')),
      json: isSet(values, 'json'),
    },
  }),
};
