import { readSeeds, readTimeUs } from '../argument-values.ts';
import { isSet, JSON_FLAG, type Row, text, value } from '../row.ts';
import type { ExploreCommandOptions } from './explore.ts';

export const EXPLORE: Row<{ readonly name: 'explore'; readonly options: ExploreCommandOptions }> = {
  name: 'explore',
  usage: 'explore',
  summary: "run seeds of your config's systems until one fails, and shrink that failure",
  positionals: [],
  options: [
    value('system', 'only this system of the config'),
    value('seed', 'one seed'),
    value('seeds', 'a range of seeds, both included (default: 1..100)'),
    value('for', 'go on for this long, such as 30s or 10m'),
    value('reports', 'folder of the reports; the bundle of a failure goes to its folder runs (default: reports)'),
    JSON_FLAG,
  ],
  examples: [
    ['$0 explore', 'the corpus, then 100 seeds'],
    ['$0 explore --for 5m', 'as many seeds as fit'],
  ],
  notes:
    'This is what explore() does in a test, in one process. FIREDRILL_SEED, FIREDRILL_SEEDS and FIREDRILL_FOR apply where no option is given. For a long night on all cores, use fuzz.',
  read: (values) => ({
    name: 'explore',
    options: {
      system: text(values, 'system'),
      seeds: readSeeds(text(values, 'seed'), text(values, 'seeds')),
      forUs: readTimeUs('--for', text(values, 'for')),
      reports: text(values, 'reports'),
      json: isSet(values, 'json'),
    },
  }),
};
