import { UserError } from '../../../plan/user-error.ts';
import { readInteger, readNode, readTimeUs } from '../../argument-values.ts';
import { flag, isSet, JSON_FLAG, list, type Row, text, value } from '../../row.ts';
import type { DebugOptions } from './options.ts';

export const DEBUG: Row<{ readonly name: 'debug'; readonly options: DebugOptions }> = {
  name: 'debug',
  usage: 'debug [bundle]',
  summary: 'run a failure again with a debugger on one node',
  positionals: [['bundle', "a failure's hash, or its file (default: the newest)"]],
  options: [
    value('node', 'the host to debug, by name or number'),
    value('from', "stop just before this simulated time (default: the node's first step in the explanation)"),
    value('program', 'the name of the executable to debug, if the node runs several'),
    value('port', 'start no debugger, and wait for one on this port of 127.0.0.1; 0 takes a free port'),
    flag('pack', "run only the programs in the bundle's pack, even if this machine has a build of its own"),
    flag('no-pack', 'run only the files of this machine'),
    JSON_FLAG,
  ],
  examples: [
    ['$0 debug --node n2', 'the newest failure, with gdb on n2'],
    ["$0 debug aa6d6e0d --node n2 --from 1.5s -- -ex 'break append'", 'the words after -- go to the debugger'],
    ['$0 debug --node n2 --port 1234', 'wait for an editor'],
  ],
  notes: [
    "Linux programs get gdb, a JVM gets jdb, and Node programs and models get Node's inspector. The whole cluster waits while the node is",
    'stopped, and the run keeps its hash. The exit code is 0 if it has, and 3 if not. docs/guides/debugging.md is the guide.',
  ].join(' '),
  read: (values) => ({ name: 'debug', options: readDebug(values) }),
};

function readDebug(values: Record<string, unknown>): DebugOptions {
  const [port, debuggerArguments] = [text(values, 'port'), list(values, '_').slice(1)];
  if (port !== undefined && debuggerArguments.length > 0)
    throw new UserError('--port starts no gdb or jdb, so the words after -- would be lost', 'leave out one of them');
  return {
    bundle: text(values, 'bundle') ?? '',
    node: readNode(text(values, 'node')),
    fromUs: readTimeUs('--from', text(values, 'from')),
    program: text(values, 'program'),
    port: port === undefined ? undefined : readInteger('--port', port, 0, 65_535),
    ...((isSet(values, 'pack') || isSet(values, 'no-pack')) && { pack: isSet(values, 'pack') }),
    debuggerArguments,
    json: isSet(values, 'json'),
  };
}
