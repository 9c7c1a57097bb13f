import { readInteger, readSeconds } from '../argument-values.ts';
import { isSet, JSON_FLAG, type Row, text, value } from '../row.ts';
import type { CheckHistoryOptions } from './check-history.ts';

export const CHECK_HISTORY: Row<{ readonly name: 'check-history'; readonly options: CheckHistoryOptions }> = {
  name: 'check-history',
  usage: 'check-history <file>',
  summary: 'judge whether a recorded history is linearizable',
  positionals: [['file', 'a history of Jepsen, Maelstrom, Knossos, Porcupine or firedrill (docs/histories.md)']],
  options: [
    value('model', 'insist on this sequential model; without it the file says which', [
      'register',
      'cas-register',
      'multi-register',
      'mutex',
      'kv',
      'log',
    ]),
    value('initial', 'what registers hold before the first write, in EDN, such as 0 or nil'),
    value(
      'failed-cas',
      'what :fail of a cas says: only that it had no effect (the default), or that it found another value',
      ['no-effect', 'compared'],
    ),
    value('seconds', 'wall time to search before the answer is unknown'),
    value('steps', 'steps to search before it is (default: 200000000)'),
    value('memory-mb', 'what the search may remember, in MiB, before it is (default: 256)'),
    JSON_FLAG,
  ],
  examples: [
    ['$0 check-history store/latest/history.edn', 'exit code 0 linearizable, 1 not, 2 unknown'],
    ['$0 check-history kv.txt --seconds 10', 'unknown after ten seconds'],
  ],
  notes: 'What no order explains is drawn: the shortest part of the history, one row a client.',
  read: (values) => ({ name: 'check-history', options: readOptions(values) }),
};

function readOptions(values: Record<string, unknown>): CheckHistoryOptions {
  const model = text(values, 'model');
  const initial = text(values, 'initial');
  const seconds = text(values, 'seconds');
  const steps = text(values, 'steps');
  const memory = text(values, 'memory-mb');
  return {
    file: text(values, 'file')!,
    json: isSet(values, 'json'),
    ...(model === undefined ? {} : { model }),
    ...(initial === undefined ? {} : { initial }),
    ...(text(values, 'failed-cas') === 'compared' ? { failedCas: 'compared' } : {}),
    ...(seconds === undefined ? {} : { seconds: readSeconds('--seconds', seconds) }),
    ...(steps === undefined ? {} : { steps: readInteger('--steps', steps, 1, 1e12) }),
    ...(memory === undefined ? {} : { memoryMb: readInteger('--memory-mb', memory, 1, 65_536) }),
  };
}
