import type { FuzzOptions } from '../commands/fuzz/options.ts';
import { UserError } from '../plan/user-error.ts';
import type { InitOptions } from '../system/project/options.ts';
import type { RecordOptions } from '../web/record/record.ts';
import type { AcceptOptions } from './accept/accept.ts';
import { ACCEPT } from './accept/row.ts';
import { readFor, readInteger, readJobs, readNode, readRuns, readTimeUs } from './argument-values.ts';
import type { BenchOptions } from './bench/bench.ts';
import { BENCH } from './bench/row.ts';
import type { BisectCommandOptions } from './bisect/bisect.ts';
import { BISECT } from './bisect/row.ts';
import type { BootOptions } from './boot/boot.ts';
import { BOOT } from './boot/row.ts';
import type { CheckHistoryOptions } from './check-history/check-history.ts';
import { CHECK_HISTORY } from './check-history/row.ts';
import type { ConfirmOptions } from './confirm/confirm.ts';
import { CONFIRM } from './confirm/row.ts';
import type { CorpusOptions } from './corpus/corpus.ts';
import { CORPUS } from './corpus/row.ts';
import type { DrillOptions } from './drill/drill.ts';
import { DRILL } from './drill/row.ts';
import type { ExplainOptions } from './explain/explain.ts';
import { EXPLAIN } from './explain/row.ts';
import type { ExploreCommandOptions } from './explore/explore.ts';
import { EXPLORE } from './explore/row.ts';
import { FUZZ } from './fuzz/row.ts';
import type { GateOptions } from './gate/gate.ts';
import { GATE } from './gate/row.ts';
import { INIT } from './init/row.ts';
import type { LintOptions } from './lint/lint.ts';
import { LINT } from './lint/row.ts';
import type { ListOptions } from './list/list.ts';
import type { MutantsOptions } from './mutants/mutants.ts';
import { RECORD } from './record/row.ts';
import type { ReferenceOptions } from './reference/reference.ts';
import { REFERENCE } from './reference/row.ts';
import type { DebugOptions } from './replay/debug/options.ts';
import { DEBUG } from './replay/debug/row.ts';
import type { ReplayOptions } from './replay/options.ts';
import type { ReportOptions } from './report/options.ts';
import { REPORT } from './report/row.ts';
import {
  EMULATE_FLAG,
  flag,
  isSet,
  JSON_FLAG,
  list,
  RERUN_FLAG,
  type Row,
  SCENARIOS_OPTION,
  text,
  VERBOSE_FLAG,
  value,
} from './row.ts';
import { historyOption, RUN } from './run/row.ts';
import type { RunCommandOptions } from './run/run.ts';
import { RUNBOOK } from './runbook/row.ts';
import type { RunbookOptions } from './runbook/runbook.ts';
import { SHELL } from './shell/row.ts';
import type { ShellOptions } from './shell/shell.ts';
import { SHRINK } from './shrink/row.ts';
import type { ShrinkCommandOptions } from './shrink/shrink.ts';
import { TUI } from './tui/row.ts';
import type { TuiOptions } from './tui/tui.ts';
import { WHY } from './why/row.ts';
import type { WhyOptions } from './why/why.ts';
import { WORKER } from './worker/row.ts';
import type { WorkerCommandOptions } from './worker/worker.ts';

/** Each mutant is found within this many runs. */
const MUTANT_SEEDS_MAX = 2_000;
/** R27. */
const MUTANT_STARTS = 20;
/** About a thousand runs. */
const COMPARE_EVENTS_MAX = 25_000_000;

/** A command with its options, read and checked. */
export type Command =
  | { readonly name: 'init'; readonly options: InitOptions }
  | { readonly name: 'record'; readonly options: RecordOptions }
  | { readonly name: 'boot'; readonly options: BootOptions }
  | { readonly name: 'explore'; readonly options: ExploreCommandOptions }
  | { readonly name: 'accept'; readonly options: AcceptOptions }
  | { readonly name: 'list'; readonly options: ListOptions }
  | { readonly name: 'explain'; readonly options: ExplainOptions }
  | { readonly name: 'lint'; readonly options: LintOptions }
  | { readonly name: 'run'; readonly options: RunCommandOptions }
  | { readonly name: 'drill'; readonly options: DrillOptions }
  | { readonly name: 'fuzz'; readonly options: FuzzOptions }
  | { readonly name: 'replay'; readonly options: ReplayOptions }
  | { readonly name: 'debug'; readonly options: DebugOptions }
  | { readonly name: 'gate'; readonly options: GateOptions }
  | { readonly name: 'report'; readonly options: ReportOptions }
  | { readonly name: 'shell'; readonly options: ShellOptions }
  | { readonly name: 'runbook'; readonly options: RunbookOptions }
  | { readonly name: 'reference'; readonly options: ReferenceOptions }
  | { readonly name: 'tui'; readonly options: TuiOptions }
  | { readonly name: 'mutants'; readonly options: MutantsOptions }
  | { readonly name: 'bench'; readonly options: BenchOptions }
  | { readonly name: 'check-history'; readonly options: CheckHistoryOptions }
  | { readonly name: 'corpus'; readonly options: CorpusOptions }
  | { readonly name: 'bisect'; readonly options: BisectCommandOptions }
  | { readonly name: 'worker'; readonly options: WorkerCommandOptions }
  | { readonly name: 'confirm'; readonly options: ConfirmOptions }
  | { readonly name: 'why'; readonly options: WhyOptions }
  | { readonly name: 'shrink'; readonly options: ShrinkCommandOptions };

/** A command as yargs shows it and as we read it. */
export type CommandRow = Row<Command>;

const LIST: CommandRow = {
  name: 'list',
  usage: 'list [words..]',
  summary: 'show the scenarios, or those on one topic',
  positionals: [['words', 'only scenarios with all of these words in their id, system, title or essential faults']],
  options: [SCENARIOS_OPTION, JSON_FLAG],
  examples: [
    ['$0 list quorum', 'the scenarios about quorums'],
    ['$0 list --json', 'list the id, variants, recovery target and coverage points of every scenario'],
  ],
  notes: 'With a config and without words, the table has only your own scenarios. The JSON always has all.',
  read: (values) => {
    const topic = list(values, 'words').join(' ');
    return { name: 'list', options: { json: isSet(values, 'json'), ...(topic !== '' && { topic }) } };
  },
};

const REPLAY: CommandRow = {
  name: 'replay',
  usage: 'replay [bundle]',
  summary: 'run a failure again, check that it reproduces, and explain it',
  brief: {
    summary: 'repeat the newest failure, and explain it',
    typical: '--logs --node n2',
    options: ['verbose', 'logs', 'from', 'until', 'node', 'exec'],
    notes: 'After you have changed your programs, replay checks whether the failure is fixed.',
  },
  positionals: [['bundle', "a failure's hash, or its file (default: the newest)"]],
  options: [
    flag('logs', "show the nodes' output in one order of time, with the faults between the lines"),
    value('exec', 'run this shell command on --node inside the run, at --until or at the end'),
    value('exec-for', 'the simulated time that this command may take (default: 10s)'),
    flag('raw', 'show the last records of the trace before the failure, in place of the explanation'),
    flag('strace', 'show the system calls of Linux programs; --from, --until and --node choose among them'),
    RERUN_FLAG,
    flag('record', 'only make the recording of a failure that has none, and save it beside the bundle'),
    value('export', "write the hosts' files to this new folder, as they are at --until or at the end"),
    value(
      'core',
      'write the Linux program of --node to this new core file, as it is at --until, at its crash or at the end',
    ),
    value('from', 'show the trace from this simulated time on, such as 12.5s or 300ms'),
    value('until', 'show it up to this simulated time; a run of Linux programs stops there'),
    value('node', 'only this host, by name or number'),
    flag('pack', "run only the programs in the bundle's pack, even if this machine has a build of its own"),
    flag('no-pack', 'run only the files of this machine'),
    value(
      'runs',
      'on another build, the most runs that look for the failure; with 1, the plan runs once, on this build',
    ),
    value('for', 'the limit of real time for those runs (default: 15m)'),
    value('jobs', 'worker processes for those runs (default: one for each core that memory allows)'),
    flag('resume', 'take those of them that have passed in an earlier command on this build'),
    value('kind', 'only these kinds, separated by commas, such as fault,crash or operator'),
    value('history', 'write the client operations to this file, for check-history; as EDN if it ends in .edn'),
    VERBOSE_FLAG,
    JSON_FLAG,
  ],
  examples: [
    ['$0 replay aa6d6e0d', 'the steps that led to the failure'],
    ['$0 replay --logs --from 10s', 'what the nodes printed from then on'],
    ["$0 replay --until 12s --node n2 --exec 'ls -l data'", 'the files of one node at that moment'],
    ['$0 replay aa6d6e0d --kind operator', 'the commands that the operator typed, with their output'],
    ['$0 replay aa6d6e0d --node 2 --from 10s --until 12s', 'everything on one host in two seconds'],
  ],
  notes: [
    'If this build of firedrill wrote the bundle and the replay differs, the exit code is 3. docs/reference/views.md',
    'explains the columns of the trace. With a recording beside the bundle, --logs and --strace read that and run nothing.',
    'Where the plan cannot run, replay shows the recording, and the exit code is 2.',
  ].join(' '),
  read: (values) => ({
    name: 'replay',
    options: {
      bundle: text(values, 'bundle') ?? '',
      ...readPart(text(values, 'from'), text(values, 'until')),
      ...(isSet(values, 'raw') ? { raw: true } : {}),
      ...(isSet(values, 'logs') ? { logs: true } : {}),
      ...(isSet(values, 'record') ? { record: true } : {}),
      ...(isSet(values, 'rerun') ? { rerun: true } : {}),
      ...(isSet(values, 'pack') || isSet(values, 'no-pack') ? { pack: isSet(values, 'pack') } : {}),
      ...execOptions(values),
      ...(isSet(values, 'strace') ? { strace: true } : {}),
      ...(text(values, 'export') === undefined ? {} : { exportTo: text(values, 'export')! }),
      ...(text(values, 'core') === undefined ? {} : { core: text(values, 'core')! }),
      runs: readRuns(text(values, 'runs')),
      forMs: readFor(text(values, 'for')),
      jobs: readJobs(text(values, 'jobs')) ?? undefined,
      ...(isSet(values, 'resume') ? { resume: true } : {}),
      node: readNode(text(values, 'node')),
      kinds: (text(values, 'kind') ?? '').split(',').filter((kind) => kind !== ''),
      json: isSet(values, 'json'),
      ...historyOption(values),
    },
  }),
};

function execOptions(values: Record<string, unknown>): Pick<ReplayOptions, 'exec' | 'execForUs'> {
  const exec = text(values, 'exec');
  const execForUs = readTimeUs('--exec-for', text(values, 'exec-for'));
  return { ...(exec !== undefined && { exec }), ...(execForUs !== null && { execForUs }) };
}

/** A part of a trace that has no time in it would print an empty table, which looks like a quiet run. */
function readPart(from: string | undefined, until: string | undefined): Pick<ReplayOptions, 'fromUs' | 'untilUs'> {
  const fromUs = readTimeUs('--from', from);
  const untilUs = readTimeUs('--until', until);
  if (fromUs === null || untilUs === null || fromUs <= untilUs) return { fromUs, untilUs };
  throw new UserError(`--from ${from} is after --until ${until}`, `write --from ${until} --until ${from}`);
}

const MUTANTS: CommandRow = {
  name: 'mutants',
  usage: 'mutants [id..]',
  summary: 'inject known bugs (mutants), and check that each one is found',
  positionals: [['id', 'ids of mutants; all of them when none is named']],
  options: [
    value('system', 'only the bugs of this system'),
    value('seeds-max', `seeds to try before a mutant counts as not found (default: ${MUTANT_SEEDS_MAX})`),
    value('starts', `starting seeds; the table shows median, p95 and maximum over them (default: ${MUTANT_STARTS})`),
    value('jobs', 'worker processes (default: one for each core that memory allows)'),
    value('strategy', 'how random faults are chosen (default: portfolio)', [
      'uniform',
      'swarm',
      'storm',
      'pct',
      'mix',
      'ordeal',
      'siege',
      'disaster',
      'portfolio',
    ]),
    flag('compare-strategies', 'let every strategy look for every mutant, with the same budget of events'),
    value('events-max', `events of one trial of the comparison (default: ${COMPARE_EVENTS_MAX})`),
    JSON_FLAG,
  ],
  examples: [
    ['$0 mutants ack-before-sync --seeds-max 200', 'look for one mutant'],
    ['$0 mutants --compare-strategies --starts 5', 'compare the runs and events that each strategy needs'],
  ],
  notes: [
    'The exit code is 1 if a mutant is not caught by the property that it names. A comparison of strategies has no',
    'verdict.',
  ].join(' '),
  read: (values) => ({
    name: 'mutants',
    options: {
      ids: list(values, 'id'),
      system: text(values, 'system'),
      seedsMax: readInteger('--seeds-max', text(values, 'seeds-max') ?? String(MUTANT_SEEDS_MAX), 1, 1_000_000),
      starts: readInteger('--starts', text(values, 'starts') ?? String(MUTANT_STARTS), 1, 1_000),
      jobs: readJobs(text(values, 'jobs')),
      json: isSet(values, 'json'),
      strategy: text(values, 'strategy') ?? 'portfolio',
      compareEvents: readCompareEvents(isSet(values, 'compare-strategies'), text(values, 'events-max')),
    },
  }),
};

function readCompareEvents(compares: boolean, eventsMax: string | undefined): number | null {
  if (compares) return readInteger('--events-max', eventsMax ?? String(COMPARE_EVENTS_MAX), 1, 1_000_000_000);
  if (eventsMax === undefined) return null;
  throw new UserError(
    '--events-max is for --compare-strategies',
    'add --compare-strategies, or leave out --events-max',
  );
}

/** These never run a system of the user's. */
const WITHOUT_CONFIG: readonly string[] = ['mutants', 'bench', 'check-history', 'bisect', 'init', 'record'];

function withConfig(row: CommandRow): CommandRow {
  if (WITHOUT_CONFIG.includes(row.name)) return row;
  const config = value('config', 'module that exports your own systems (default: firedrill.config.* of the project)');
  const noConfig = flag('no-config', 'do not look for firedrill.config.*');
  return { ...row, options: [...row.options, config, noConfig, EMULATE_FLAG] };
}

/** The commands by the job that they do, in the order of the help. */
export const COMMAND_GROUPS: readonly (readonly [job: string, rows: readonly CommandRow[]])[] = [
  ['Test your log, from the first run to a release gate', [INIT, BOOT, RUN, FUZZ, REPLAY, ACCEPT, CORPUS, GATE]],
  ['Look closer at a failure', [TUI, DEBUG, SHRINK, WHY, CONFIRM, REPORT, BISECT]],
  ['Search in other ways', [EXPLORE, WORKER, RECORD, CHECK_HISTORY]],
  ['Read and write scenarios and runbooks', [LIST, EXPLAIN, RUNBOOK, DRILL, SHELL, LINT, REFERENCE]],
  ['Measure firedrill itself', [MUTANTS, BENCH]],
];

export const COMMANDS: readonly CommandRow[] = COMMAND_GROUPS.flatMap(([, rows]) => rows).map(withConfig);
