import { UserError } from '../../plan/user-error.ts';
import { readFor, readJobs, readRuns } from '../argument-values.ts';
import { flag, isSet, JSON_FLAG, list, type Row, text, value } from '../row.ts';
import type { CorpusOptions } from './corpus.ts';

const ACTIONS = ['add', 'list', 'run'] as const;

export const CORPUS: Row<{ readonly name: 'corpus'; readonly options: CorpusOptions }> = {
  name: 'corpus',
  usage: 'corpus <action> [names..]',
  summary: 'keep plans that once failed, and replay them all',
  brief: {
    summary: 'keep a failure as a regression test',
    typical: 'add FAILURE --note TEXT',
    options: ['note', 'jobs'],
    notes: 'Commit the folder corpus. The gate then tests each of its failures again.',
  },
  positionals: [
    ['action', 'add a failure, list the corpus files, or run them'],
    ['names', "for add: a failure's hash, or its file; for run: the names of single corpus files"],
  ],
  options: [
    value('note', 'for add: one line on what went wrong'),
    value('db', 'for add: a campaign database in which this failure then counts as known'),
    flag('quick', 'for run: only the variations of each file whose fix is proved; the others get a full retest'),
    flag('nearby', 'for run: then search for each failure at further places, near it and near the changed code'),
    flag('resume', 'for run: take the passed runs of an earlier retest of this build'),
    flag('screens', 'for run: also show the steps of each failure, which costs one more run'),
    value('junit', 'for run: also write the verdicts to this file, as JUnit XML'),
    value('corpus', 'folder of the corpus (default: corpus)'),
    value('runs', 'for add: the variations to measure (default: up to 20); for run: the most runs of a file'),
    value('for', 'the limit of real time for the variations of each file (default: 15m)'),
    value('jobs', 'worker processes (default: one for each core that memory allows)'),
    JSON_FLAG,
  ],
  examples: [
    ['$0 corpus add aa6d6e0d --note "a retry was charged twice"', 'keep the plan of a bug, before you fix it'],
    ['$0 corpus run', 'exit with 1 if a corpus file no longer ends as expected'],
    ['$0 corpus run d341982c --quick --junit junit.xml', 'a quick test of one fixed bug, for CI'],
    ['$0 corpus run --nearby --for 5m', 'at night: also look for each fixed bug where it may have moved'],
  ],
  notes: [
    'A corpus file must pass once its bug is fixed. One with a mutant, a guard that is switched off or a literal',
    'variant must keep failing in the same way. The corpus stores plans and not seeds, so a file survives changes',
    'to the generator. Plans of Linux programs and of workloads also run in variations (docs/reference/accepted.md).',
  ].join(' '),
  read: (values) => ({ name: 'corpus', options: readCorpusOptions(values) }),
};

function readCorpusOptions(values: Record<string, unknown>): CorpusOptions {
  const action = ACTIONS.find((each) => each === text(values, 'action'));
  if (action === undefined) {
    throw new UserError(`corpus has no action ${text(values, 'action')}`, `use one of ${ACTIONS.join(', ')}`);
  }
  const named = list(values, 'names');
  const [bundle, another] = action === 'run' ? [] : named;
  if (another !== undefined) throw new UserError(`corpus ${action} takes no ${another}`, 'add one failure at a time');
  const note = text(values, 'note');
  if (action === 'add' && bundle === undefined) {
    throw new UserError(
      'corpus add: the bundle is missing',
      'name the bundle of a failure: firedrill corpus add BUNDLE',
    );
  }
  const database = text(values, 'db');
  if (action !== 'add' && (bundle ?? note ?? database) !== undefined) {
    const what = bundle ?? (note === undefined ? '--db' : '--note');
    throw new UserError(`corpus ${action} takes no ${what}`, 'leave it out, or use corpus add');
  }
  const [quick, screens, junit] = [isSet(values, 'quick'), isSet(values, 'screens'), text(values, 'junit')];
  const [resume, nearby] = [isSet(values, 'resume'), isSet(values, 'nearby')];
  const [ofRun] =
    Object.entries({ quick, nearby, resume, screens, junit: junit !== undefined }).find(([, is]) => is) ?? [];
  if (action !== 'run' && ofRun)
    throw new UserError(`corpus ${action} takes no --${ofRun}`, 'leave it out, or use corpus run');
  if (quick && nearby) throw new UserError('--quick makes fewer runs, and --nearby more', 'leave one of them out');
  if (junit === '') throw new UserError('--junit names no file', 'give one, as in --junit junit.xml');
  return {
    ...(action === 'run' && named.length > 0 && { entries: named }),
    ...(quick && { quick }),
    ...(nearby && { nearby }),
    ...(resume && { resume }),
    ...(screens && { screens }),
    ...(junit !== undefined && { junit }),
    action,
    bundle: bundle ?? null,
    note: note ?? null,
    database: database ?? null,
    folder: text(values, 'corpus') ?? 'corpus',
    jobs: readJobs(text(values, 'jobs')),
    runs: readRuns(text(values, 'runs')),
    forMs: readFor(text(values, 'for')),
    json: isSet(values, 'json'),
  };
}
