import { readInteger, readSeconds } from '../argument-values.ts';
import { isSet, JSON_FLAG, type Row, text, value } from '../row.ts';
import type { CheckHistoryOptions } from './check-history.ts';

export const CHECK_HISTORY: Row<{ readonly name: 'check-history'; readonly options: CheckHistoryOptions }> = {
  name: 'check-history',
  usage: 'check-history <file>',
  summary: 'check whether a recorded history is linearizable',
  positionals: [
    ['file', 'a history of Jepsen, Maelstrom, Knossos, Porcupine or firedrill (docs/reference/histories.md)'],
  ],
  options: [
    value('model', 'the sequential model (default: recognised from the file)', [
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
      'what a failed compare-and-set means: only that it had no effect (the default), or that it found another value',
      ['no-effect', 'compared'],
    ),
    value('seconds', 'answer unknown after this many seconds'),
    value('steps', 'answer unknown after this many steps (default: 200000000)'),
    value('memory-mb', 'answer unknown when the search needs more MiB than this (default: 256)'),
    JSON_FLAG,
  ],
  examples: [
    ['$0 check-history store/latest/history.edn', 'exit code 0 linearizable, 1 not, 2 unknown'],
    ['$0 check-history kv.txt --seconds 10', 'unknown after ten seconds'],
  ],
  notes: [
    'If the history is not linearizable, the output shows its shortest prefix that is not, with one row for each',
    'client.',
  ].join(' '),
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
