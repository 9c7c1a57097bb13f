import { UserError } from '../../plan/user-error.ts';
import { readInteger, readJobs, readSeeds, readTimeUs } from '../argument-values.ts';
import { isSet, JSON_FLAG, list, type Row, SCENARIOS_OPTION, text, value } from '../row.ts';
import type { DrillOptions } from './drill.ts';

const SEEDS = { from: 1, to: 10 };
const RUNS_MAX = 10_000_000;

export const DRILL: Row<{ readonly name: 'drill'; readonly options: DrillOptions }> = {
  name: 'drill',
  usage: 'drill [scenario..]',
  summary: "make a tired operator's mistakes in a procedure, and report which steps matter",
  positionals: [['scenario', 'ids as firedrill list shows them, or paths of files']],
  scenarios: { namedBy: 'scenario', only: true },
  options: [
    SCENARIOS_OPTION,
    value('system', 'drill every procedure of this system'),
    value('for', 'wall time for each scenario, such as 30s or 5m (default: 60s, or no limit with --runs)'),
    value('runs', 'runs for each scenario; with the same number and --jobs, the result is the same'),
    value('seed', 'one seed'),
    value('seeds', `a number of seeds from 1, or a range such as 1..200 (default: ${SEEDS.from}..${SEEDS.to})`),
    value('jobs', 'worker processes (default: one for each core that memory allows)'),
    value('reports', 'folder for the HTML report; bundles go into its subfolder runs (default: reports)'),
    JSON_FLAG,
  ],
  examples: [
    ['$0 drill raftkv-maint-rolling-upgrade', 'which steps are necessary, and which mistakes are dangerous'],
    ['$0 drill my-scenario.yaml --for 5m --json', 'drill your own scenario, and print JSON'],
  ],
  notes: [
    'A drill takes the safe variant, which must pass. It skips, hurries, repeats, delays, reorders, interrupts and',
    'misdirects each step, and adds or ends a fault before it. A dangerous mistake is a result and exits 0. See docs/guides/drill.md.',
  ].join(' '),
  read: (values) => ({ name: 'drill', options: readDrill(values) }),
};

function readDrill(values: Record<string, unknown>): DrillOptions {
  const [scenarios, system] = [list(values, 'scenario'), text(values, 'system') ?? null];
  if (scenarios.length === 0 && system === null && text(values, 'scenarios') === undefined)
    throw new UserError('drill needs a scenario', 'name one that firedrill list shows, a file, or --system NAME');
  const seeds = readSeeds(text(values, 'seed'), text(values, 'seeds'));
  const runs = text(values, 'runs');
  const forUs = readTimeUs('--for', text(values, 'for') ?? (runs === undefined ? '60s' : undefined));
  if (forUs === 0) throw new UserError('--for leaves no time for a drill', 'give more, such as --for 60s');
  return {
    scenarios,
    system,
    seeds: seeds.kind === 'range' ? seeds : SEEDS,
    wallMsMax: forUs === null ? Number.POSITIVE_INFINITY : forUs / 1_000,
    forMs: text(values, 'for') === undefined ? undefined : forUs! / 1_000,
    runsMax: runs === undefined ? RUNS_MAX : readInteger('--runs', runs, 1, RUNS_MAX),
    jobs: readJobs(text(values, 'jobs')),
    reports: text(values, 'reports') ?? 'reports',
    json: isSet(values, 'json'),
  };
}
