import { WINDOW_MAX } from '../../campaign/search/window.ts';
import { STRATEGIES } from '../../campaign/strategy-names.ts';
import type { FuzzOptions } from '../../commands/fuzz/options.ts';
import type { Variant } from '../../plan/plan.ts';
import { readShard } from '../../plan/shard.ts';
import { UserError } from '../../plan/user-error.ts';
import { readFor, readInteger, readJobs, readSeeds } from '../argument-values.ts';
import { ENGINE_OPTIONS, readRedis, readShardFolders } from '../machine-options.ts';
import { flag, isSet, JSON_FLAG, list, type Row, SCENARIOS_OPTION, text, VERBOSE_FLAG, value } from '../row.ts';

/** The default comes first. */
export const STRATEGY_NAMES = [...new Set(['portfolio', ...STRATEGIES])];

/** The help lists those that a page tells users to type. */
export const SHOWN_STRATEGIES = [
  'portfolio',
  'rounds',
  'messages',
  'excess',
  'rare-steps',
  'sleep',
  'members',
  'lost-disks',
  'replacement',
  'crash-points',
  'activities',
  'maintenance',
  'copies',
];

/** What a long night on many machines may ask for. */
const SEED_COUNT_MAX = 1_000_000_000;

/** CI jobs pass the database of a merge on, and GitLab takes artifacts of up to 100 MB. */
const MERGED_MB_MAX = 64;

/** `firedrill fuzz`: its help, its options, and how they are read. */
export const FUZZ: Row<{ readonly name: 'fuzz'; readonly options: FuzzOptions }> = {
  name: 'fuzz',
  usage: 'fuzz [files..]',
  summary: 'search for failures with random faults, and store the results as a campaign',
  brief: {
    summary: 'search for failures with random faults',
    typical: '--for 10m',
    options: ['for', 'runs', 'seed', 'fail-fast', 'jobs', 'shard', 'merge', 'resume', 'reports', 'verbose'],
    notes: 'Results are stored as they arrive, so Ctrl-C loses no finished run.',
  },
  positionals: [['files', 'with --merge, the folders of all shards']],
  scenarios: { namedBy: 'scenario', only: false },
  options: [
    SCENARIOS_OPTION,
    value('system', 'the system to test'),
    value('scenario', 'a scenario to run on each seed; may be repeated (default: none, but random faults)'),
    value('variant', 'only this variant of the scenarios or of the runs with random faults', ['safe', 'literal']),
    value('profile', 'the profile of runs with random faults, such as as_built (default: intended)'),
    value('seed', 'one seed, or the first seed with --for or --runs'),
    value('seeds', 'a number of seeds from 1, or a range such as 1..200 (default: 1000 from a random one)'),
    value('for', 'end after this time, such as 30m or 8h, instead of at a last seed'),
    value('runs', 'end after this many runs, of seeds or derived from them; shards divide this number'),
    flag('fail-fast', 'end with the first failure that is not accepted, and do not shrink it'),
    value(
      'window',
      'runs that may be under way at first, best three for each worker (default: 4, or a sixth of --runs)',
    ),
    value('shard', 'make only this part of the runs, such as 1/3; all shards need the same --seed or --seeds'),
    flag('merge', 'join the reports of all shards into one campaign, and give its verdict'),
    value('only', 'run only the search for races in the journeys, or only the seeds', ['races', 'seeds']),
    value('jobs', 'worker processes (default: one for each core that memory allows); the results do not depend on it'),
    value('db', 'database of campaigns (default: campaigns.db in the folder of the reports)'),
    value(
      'db-max',
      `prune older campaigns to their new failures above so many MB (default: ${MERGED_MB_MAX} with --merge, else never)`,
    ),
    flag('resume', 'continue the newest unfinished campaign in the database'),
    {
      ...value('strategy', 'how random faults are chosen (default: portfolio, a mixture of all ways)', STRATEGY_NAMES),
      shown: SHOWN_STRATEGIES,
    },
    flag('unrestricted', 'also generate plans beyond the fault budget, whose failures count as inconclusive'),
    ...ENGINE_OPTIONS,
    value('reports', 'folder of the reports (default: reports)'),
    value('corpus', 'folder of kept failures, which decides whether a failure is new (default: corpus)'),
    value('keep', 'write the final report to kept/NAME.json and kept/NAME.md in the folder of the reports'),
    flag('coverage', 'write lcov.info to the reports, and list the functions and error handlers that no run reached'),
    flag('rare', 'list the coverage points (marks) that few runs or none reached'),
    VERBOSE_FLAG,
    JSON_FLAG,
  ],
  examples: [
    ['$0 fuzz --seeds 1..20000 --jobs 2', 'inject random faults for a range of seeds'],
    ['$0 fuzz --for 8h', 'run for a night'],
    ['$0 fuzz --for 2h --seed 7001 --shard 1/3 --reports shards/1', 'one job of a CI matrix'],
    ['$0 fuzz --merge shards', 'the job after that matrix'],
    ['$0 fuzz --resume', 'continue after Ctrl-C or a power cut'],
    ['$0 fuzz --scenario scn3-clock --variant safe --seeds 1..500', 'one scenario on many seeds'],
  ],
  notes: [
    'Results are stored as they arrive, so a campaign that is killed loses less than a second of work, and --resume',
    'continues it. After Ctrl-C it prints a partial report. The first run of each failure and a sample of the others run twice, and a',
    'difference exits with 3. A run that crashes or hangs its process makes the campaign exit with 70. The exit code',
    'is 2 if more than 0.5 % of the runs are vacuous seeds, more than 2.5 % are excused, or any is undecided or out of budget.',
    'See docs/guides/campaigns.md.',
  ].join(' '),
  read: (values) => ({ name: 'fuzz', options: readFuzz(values) }),
};

function readFuzz(values: Record<string, unknown>): FuzzOptions {
  const reports = text(values, 'reports') ?? 'reports';
  const redis = readRedis(values) ?? null;
  const engine = redis === null ? 'local' : 'bullmq';
  if (engine === 'bullmq' && isSet(values, 'coverage')) {
    throw new UserError('--coverage counts only on this machine', 'leave out --coverage or --engine bullmq');
  }
  return {
    system: text(values, 'system') ?? null,
    scenarios: list(values, 'scenario'),
    variant: (text(values, 'variant') as Variant | undefined) ?? null,
    profile: text(values, 'profile'),
    ...readMerge(values),
    ...readExtent(values),
    failFast: isSet(values, 'fail-fast'),
    ...(text(values, 'only') !== undefined && { only: text(values, 'only') as FuzzOptions['only'] }),
    jobs: readJobs(text(values, 'jobs')),
    db: text(values, 'db') ?? `${reports}/campaigns.db`,
    dbMegabytesMax: readDbMax(values),
    resume: isSet(values, 'resume'),
    strategy: text(values, 'strategy') ?? null,
    unrestricted: isSet(values, 'unrestricted'),
    engine,
    redis,
    json: isSet(values, 'json'),
    rare: isSet(values, 'rare'),
    coverage: isSet(values, 'coverage'),
    reports,
    corpus: text(values, 'corpus') ?? null,
    keep: readKeep(text(values, 'keep')),
  };
}

type Extent = Pick<FuzzOptions, 'seeds' | 'firstSeed' | 'forMs' | 'runs' | 'window' | 'shard'>;

function readExtent(values: Record<string, unknown>): Extent {
  const [seed, range, time, runs, window, part] = ['seed', 'seeds', 'for', 'runs', 'window', 'shard'].map((name) =>
    text(values, name),
  );
  const seeds = readSeeds(seed, range, SEED_COUNT_MAX);
  const shard = part === undefined ? undefined : readShard(part);
  if (time !== undefined && range !== undefined)
    throw new UserError(
      '--for and --seeds exclude each other',
      'give a last seed, or a time and its first seed with --seed',
    );
  if (shard !== undefined && seeds.kind === 'unset' && !isSet(values, 'resume'))
    throw new UserError(
      'shards must agree on their seeds',
      'give each the same --seeds, or the same --seed with --for or --runs',
    );
  if (shard !== undefined && text(values, 'only') === 'races')
    throw new UserError('the search for races has no shards', 'leave out --shard or --only');
  const isFirstSeed = seed !== undefined && (time ?? runs) !== undefined;
  return {
    ...(isFirstSeed ? { seeds: { kind: 'unset' }, firstSeed: Number(seed) } : { seeds }),
    forMs: readFor(time) ?? null,
    runs: runs === undefined ? undefined : readInteger('--runs', runs, 1, SEED_COUNT_MAX),
    window: window === undefined ? undefined : readInteger('--window', window, 1, WINDOW_MAX),
    shard,
  };
}

/** The shards say what was searched, so a merge takes no option about that. */
const OPTIONS_OF_MERGE = [
  'merge',
  'scenarios',
  'system',
  'jobs',
  'db',
  'db-max',
  'reports',
  'corpus',
  'keep',
  'rare',
  'verbose',
  'json',
];

function readMerge(values: Record<string, unknown>): Pick<FuzzOptions, 'merge'> {
  const folders = readShardFolders(values, 'scenario');
  if (folders === undefined) return {};
  const other = FUZZ.options.find(({ name }) => values[name] && !OPTIONS_OF_MERGE.includes(name))?.name;
  if (other !== undefined)
    throw new UserError(`--merge and --${other} exclude each other`, `give --${other} only to the shards`);
  return { merge: folders };
}

function readDbMax(values: Record<string, unknown>): number | undefined {
  const given = text(values, 'db-max');
  if (given !== undefined) return readInteger('--db-max', given, 0, 1_000_000);
  return isSet(values, 'merge') ? MERGED_MB_MAX : undefined;
}

function readKeep(name: string | undefined): string | null {
  if (name === undefined || /^[\w.-]{1,80}$/.test(name)) return name ?? null;
  throw new UserError(
    `--keep ${JSON.stringify(name)} is not a name`,
    'use letters, digits, dots, dashes and underscores',
  );
}
