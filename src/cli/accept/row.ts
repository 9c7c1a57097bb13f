import { UserError } from '../../plan/user-error.ts';
import { readFor, readJobs, readRuns } from '../argument-values.ts';
import { flag, isSet, JSON_FLAG, type Row, text, value } from '../row.ts';
import type { AcceptOptions } from './accept.ts';

export const ACCEPT: Row<{ readonly name: 'accept'; readonly options: AcceptOptions }> = {
  name: 'accept',
  usage: 'accept <bundle>',
  summary: 'record a known failure, so that searches and gates do not report it as new',
  brief: {
    summary: 'set a known failure aside until it is fixed',
    typical: 'FAILURE --reason TEXT',
    options: ['reason', 'owner', 'expires', 'witness', 'for'],
    notes:
      'The failure is added to firedrill.accepted.yaml beside your config. Commit that file. A stall or a wrong answer first needs a search.',
  },
  positionals: [['bundle', "a failure's hash, or its file"]],
  options: [
    value('reason', 'why the failure is accepted (required)'),
    value('owner', 'who answers for it'),
    value('expires', 'the last day on which it is accepted, such as 2027-03-31'),
    value(
      'witness',
      'a line, an error or a fault that tells this bug from others with its symptom (default: it is looked for)',
    ),
    value(
      'runs',
      'the runs of the search that tests a witness, and measures how often the failure comes (default: 20)',
    ),
    value('for', 'the limit of real time for finding a witness (default: 15m)'),
    value('jobs', 'worker processes (default: one for each core that memory allows)'),
    flag('quick', 'look for no witness'),
    value('db', 'the campaigns with other failures that it must not cover (default: those beside the bundle)'),
    flag('force', 'accept the failure even if its description also covers a different stored failure'),
    JSON_FLAG,
  ],
  examples: [
    ['$0 accept aa6d6e0d --reason "the view counter is approximate"', 'accept one failure'],
    ['$0 accept 5c0e91b2 --reason "issue 697" --witness "timeout waiting for fsm"', 'accept a stall by its error'],
  ],
  notes: [
    'The failure is added to firedrill.accepted.yaml beside your config. Commit that file. Its description has no line',
    'number and no seed, so it survives unrelated edits. To take it back, remove it from the file.',
    'A run can pass only if the description identifies the bug: a crash by its stack, a rule by its function, a loss by',
    'its files, or a symptom by its witness. With any other description the run is not judged. The command says which sort it has written.',
  ].join(' '),
  read(values) {
    const reason = text(values, 'reason')?.trim() ?? '';
    if (reason === '') throw new UserError('accept needs a reason', 'say why with --reason TEXT');
    const [owner, expires] = [text(values, 'owner')?.trim(), text(values, 'expires')];
    const bundle = text(values, 'bundle') ?? '';
    const [db, force, json] = [text(values, 'db'), isSet(values, 'force'), isSet(values, 'json')];
    const [witness, quick] = [text(values, 'witness')?.trim(), isSet(values, 'quick')];
    if (witness === '') throw new UserError('--witness is empty', 'give some words of a line, an error or a fault');
    if (witness !== undefined && quick)
      throw new UserError('--quick makes no runs, and --witness needs some', 'leave one of them out');
    const limits = {
      runs: readRuns(text(values, 'runs')),
      forMs: readFor(text(values, 'for')),
      jobs: readJobs(text(values, 'jobs')),
    };
    return { name: 'accept', options: { bundle, reason, owner, expires, db, force, json, witness, quick, ...limits } };
  },
};
