import { ELECTION_KEYS, VSR_KEYS } from '../../engine/blank-plan.ts';
import type { System } from '../../engine/system.ts';
import { FAULTS } from './faults/kinds.ts';
import { HOSTS } from './layout.ts';
import { NARRATOR } from './narrator.ts';
import { JOB_MARKS } from './pipeline/job.ts';
import { drawPlan } from './random.ts';
import { GUARDS, MUTANTS } from './rules.ts';
import { SETTINGS, settingMistakes } from './settings.ts';
import { Pipeline } from './subject/subject.ts';

const RANDOM_MARKS: readonly string[] = [
  ...JOB_MARKS,
  'cycle-started',
  'cycle-completed',
  'cycle-failed',
  'job-failed',
  'job-timed-out',
  'job-locked-out',
  'window-empty',
  'window-cut',
  'watermark-behind-cursor',
  'second-scheduler-refused',
  'iceberg-commit-retried',
  'file-begun',
  'spark-task-retried',
  'spark-orphan-ended',
  'prefect-late-runs',
];

/** A pipeline that moves trades from ClickHouse to Iceberg every 15 minutes, by a watermark in PostgreSQL. */
export const OFFLOAD: System = {
  id: 'offload',
  about: 'a pipeline to archive trades',
  subject: (profiles) =>
    `firedrill's model of the Iceberg offload of k2-market-data-platform, ${profiles}, as read from its commit d132fe9`,
  promise: 'every row reaches the cold table once, no watermark goes back or passes a row, and one scheduler acts',
  profiles: ['intended', 'as_written', 'as_written_exporter_on'],
  hosts: () => HOSTS,
  settings: SETTINGS,
  limits: settingMistakes,
  draw: (seed) => drawPlan(seed, 'safe'),
  drawLiteral: (seed) => drawPlan(seed, 'literal'),
  faults: FAULTS,
  marks: RANDOM_MARKS.map((mark) => ({ mark, onlyElsewhere: '' })),
  otherMarks: [
    'update-error-swallowed',
    'scheduler-hangs',
    'start-limit-hit',
    'spark-out-of-memory',
    'clickhouse-optimized',
  ],
  ignores: [...VSR_KEYS.filter((key) => !key.startsWith('load.')), ...ELECTION_KEYS, 'load', 'deployment'],
  guards: GUARDS,
  mutants: MUTANTS,
  meanings: {
    'INV-NO-DUP': 'a row is in the cold table twice',
    'INV-NO-LOSS': 'a row that was stored is gone, from the cold table or before it got there',
    'INV-TTL': 'a row expired from the warm table before it was in the cold one',
    'INV-ATOMIC': 'the newest snapshot of a cold table names a file that is not there',
    'INV-WM-MONO': 'a watermark went back behind what the cold table has',
    'INV-WM-COVER': 'rows lie below the watermark and are not in the cold table: no job will take them',
    'INV-ORDER': 'a job wrote a watermark beyond the rows that were committed',
    'INV-SUCCESS-TRUE': 'a job reported success and left its watermark behind the cold table',
    'INV-SCHEMA': 'a table has no watermark that the job can read',
    'INV-BACKUP': 'an operator deleted or lowered watermarks that no file restores',
    'INV-ONE-JOB': 'two jobs work from the watermark of one table',
    'INV-ONE-SCHED': 'two schedulers, or two flow runs, are at work',
    'INV-NO-ORPHAN': "after the runbook's steps, a job is still running that nobody waits for",
    'INV-OBS': 'after the runbook the scheduler runs and cannot be scraped',
  },
  narrator: NARRATOR,
  build: (engine, options) => new Pipeline(engine, options),
};
