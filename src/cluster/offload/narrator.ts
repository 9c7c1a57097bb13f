import { type FailedRun, type Moment, type Narrator, type Wording, worded } from '../../engine/narrator.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { GUARDS } from './rules.ts';

// biome-ignore format: a table
const WORDINGS: readonly Wording[] = [
  ['log', /^\[(\d+)\] (\w+): watermark is (.*)$/, 4, 'job $1 starts on $2 from the watermark $3'],
  ['log', /^\[(\d+)\] (\w+): snapshot committed, (.*)$/, 4, 'job $1 commits a snapshot of $2: $3'],
  ['log', /^CYCLE STARTED$/, 3.5, 'starts an offload cycle'],
  ['log', /^(stored |Ready for|LOG: {2}database system is ready)|Offload job completed/, 0],
  ['log', /ERROR|WARNING|FATAL|fail|Killed|timed out/i, 6],
  ['log', /./, 2.5],
  ['mark', /^update-error-swallowed$/, 9, 'ignores that the update of the watermark failed'],
  ['mark', /^watermark-written$/, 2, 'the job writes its watermark'],
  ['mark', /^scheduler-hangs$/, 8, 'the scheduler stays alive, but starts no more cycles'],
  ['mark', /^start-limit-hit$/, 7, 'systemd gives up restarting the scheduler'],
  ['mark', /^spark-out-of-memory$/, 7, 'the job runs out of memory'],
];

// biome-ignore format: a table
const VIOLATIONS: Narrator['violations'] = {
  'INV-ONE-JOB two-jobs': 'the jobs {beside} and {pid} work from the same watermark of {table} at the same time',
  'INV-ONE-SCHED two-flow-runs': '{atWork} flow runs offload at the same time',
  'INV-NO-DUP appended-again': '{rows} rows of {table} were appended to the cold table a second time',
  'INV-ORDER passed-over': 'a job moved the watermark of {table} past {rows} rows that are not in the cold table',
  'INV-WM-MONO went-back': 'the watermark of {table} went back from {from} to {to}, written by the {writer}',
};

/** What happens without each guard, and the properties to which that matters. */
const WITHOUT: Readonly<Record<(typeof GUARDS)[number], readonly [words: string, matters: RegExp]>> = {
  'cold-cursor': [
    'a job trusts the watermark, which is written separately from the snapshot',
    /DUP|COVER|ORDER|LOSS|TTL/,
  ],
  'table-lock': ['nothing keeps two jobs off one table', /ONE-JOB|DUP/],
  'one-scheduler': ['nothing keeps a second scheduler or flow run from starting', /ONE-/],
  'checked-update': ['a watermark may move back, and a failed update does not fail the job', /WM-|SUCCESS|DUP/],
  'bounded-window': ['a job takes all new rows at once, however many', /RECOVERS|ALERT|STEP/],
};

export const NARRATOR: Narrator = {
  moments: (run) => worded(run.records, WORDINGS).flatMap((moment) => forTable(run, moment)),
  violations: VIOLATIONS,
  weaknesses: ({ guardsOff }, property) =>
    GUARDS.filter((guard) => guardsOff.includes(guard) && WITHOUT[guard][1].test(property)).map(
      (guard) => `${guard} (${WITHOUT[guard][0]})`,
    ),
};

const JOB_STEP = /\[(\d+)\] \w+: (?:watermark is|snapshot committed)/;

/** Where the finding names a table, the jobs of that table are the story, and those of the others are not. */
function forTable({ finding: { args }, records }: FailedRun, moment: Moment): Moment[] {
  const { text, weight } = moment;
  const table = /bronze_\w+/.exec(text)?.[0];
  const named = readFacts(args);
  if (named.table === undefined || table === undefined) return [moment];
  if (table !== named.table) return [];
  const isNamed = [named.pid, named.beside].some((pid) => JOB_STEP.exec(records[moment.place]!.text)?.[1] === `${pid}`);
  return [{ ...moment, topic: text, weight: isNamed ? 10 : weight + 2 }];
}
