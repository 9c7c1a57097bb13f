import { type CommandResult, failed, notModelled, ok } from '../../../platform/host/command.ts';
import { lines, tool } from '../../../platform/host/tool.ts';
import { HOUR } from '../../../sim/time.ts';
import { Failure, NOT_MODELLED } from '../runtime/failure.ts';
import { runTask } from '../runtime/sockets.ts';
import type { Type, Value } from '../sql/relation.ts';
import { textOf } from '../sql/values.ts';
import { STATEMENT } from './protocol.ts';

/** ClickHouse's codes for an unknown column, function and table, by SQLSTATE. The client exits with them. */
const CODES: ReadonlyMap<string, number> = new Map([
  ['42703', 47],
  ['42883', 46],
  ['42P01', 60],
]);
const SYNTAX_ERROR = 62;

function refusal({ code, message, isOfNetwork }: Failure, name: string): CommandResult {
  if (code === NOT_MODELLED) return notModelled('clickhouse-client', message);
  if (isOfNetwork) return failed(210, `Code: 210. DB::NetException: ${message} (${name}:9000). (NETWORK_ERROR)\n`);
  if (message.startsWith('Code:')) return failed(Number(code), `${message}\n`);
  const number = CODES.get(code) ?? SYNTAX_ERROR;
  return failed(number, `Code: ${number}. DB::Exception: ${message}\n`);
}

/** An aggregate of no rows is its type's zero there, and times have no zone. */
function cellText(value: Value | undefined, type: Type): string {
  if (type === 'boolean') return value === true ? '1' : '0';
  return textOf(value ?? (type === 'text' ? '' : 0), type === 'timestamptz' ? 'timestamp' : type);
}

export const clickhouseClient = tool(
  {
    name: 'clickhouse-client',
    about: 'One SELECT, EXPLAIN, OPTIMIZE TABLE ... FINAL, or ALTER TABLE of an index. Rows are separated by tabs.',
    options: '-q,--query=! -h,--host=',
  },
  function* ({ args, fleet, machine, onHost }) {
    const name = args.text('-h') ?? 'localhost';
    const server = fleet.machineOf(name, onHost)?.id ?? -1;
    const result = yield* runTask(machine, (client) => client.call(server, STATEMENT, args.text('-q') as string, HOUR));
    if (result instanceof Failure) return refusal(result, name);
    return ok(
      lines(result.rows.map((row) => result.columns.map(({ type }, at) => cellText(row[at], type)).join('\t'))),
    );
  },
);
