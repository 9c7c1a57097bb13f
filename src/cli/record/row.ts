import { UserError } from '../../plan/user-error.ts';
import type { RecordOptions } from '../../web/record/record.ts';
import { readInteger } from '../argument-values.ts';
import { flag, isSet, JSON_FLAG, list, type Row, text, value } from '../row.ts';

export const RECORD: Row<{ readonly name: 'record'; readonly options: RecordOptions }> = {
  name: 'record',
  usage: 'record',
  summary: 'watch the command after -- use your service, and write journeys that replay',
  positionals: [],
  options: [
    value('entry', 'the file that starts the service (default: the one that ran, or that of the config)'),
    flag('allow-remote', 'let the command use a database that is not on this machine, and copy its rows'),
    value('max-data', 'the size of the largest database to copy, in MB (default: 20)'),
    flag('keep', 'keep the raw recording, which holds real secrets'),
    value('from', 'use a raw recording that was kept, and run no command'),
    { ...flag('yes', 'change the config without asking'), short: 'y' },
    JSON_FLAG,
  ],
  examples: [
    ['$0 record -- npm run test:e2e', 'record the end-to-end tests'],
    ['$0 record -- npm start', 'use the service by hand, and end with Ctrl-C'],
  ],
  notes:
    'The command runs for real, against your test database. The journeys go into a new folder under firedrill/, and the changes to the config are shown before they are made. It exits 0 if journeys were written, 1 if the command failed, and 2 if nothing was written for another reason.',
  read: (values) => ({ name: 'record', options: readRecord(values) }),
};

function readRecord(values: Record<string, unknown>): RecordOptions {
  const [command, from] = [list(values, '_').slice(1), text(values, 'from')];
  if ((command.length === 0) === (from === undefined))
    throw new UserError('record needs either a command after -- or --from', 'write firedrill record -- npm test');
  return {
    command,
    from,
    entry: text(values, 'entry'),
    allowsRemote: isSet(values, 'allow-remote'),
    dataMbMax: readInteger('--max-data', text(values, 'max-data') ?? '20', 1, 400),
    keep: isSet(values, 'keep'),
    yes: isSet(values, 'yes'),
    json: isSet(values, 'json'),
  };
}
