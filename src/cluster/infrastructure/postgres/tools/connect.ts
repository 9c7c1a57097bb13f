import { addressOf, CONNECT_TIMEOUT_US } from '../../../../platform/host/host-fleet.ts';
import { type Call, fail, gap, type Steps } from '../../../../platform/host/tool.ts';
import type { Machine } from '../../../../sim/host/machine.ts';
import { SECOND } from '../../../../sim/time.ts';
import { Failure, NOT_MODELLED } from '../../runtime/failure.ts';
import type { Service } from '../../runtime/service.ts';
import { runTask } from '../../runtime/sockets.ts';
import { NEVER, type Task } from '../../runtime/tasks.ts';
import { Connection } from '../client.ts';
import { IS_READY, POSTGRES_PORT } from '../protocol.ts';

export const CONNECTION_OPTIONS = '-h,--host= -p,--port= -U,--username= -d,--dbname= -w,--no-password';
const SOCKET_FOLDER = '/var/run/postgresql';

export interface Endpoint {
  /** A host's name, or the folder of the local socket. */
  readonly name: string;
  readonly port: number;
  /** null: the name does not resolve. */
  readonly machine: Machine | null;
  /** Negative where nothing can listen. */
  readonly host: number;
}

const URI =
  /^postgres(?:ql)?:\/\/(?:(?<user>[\w.-]+)(?::(?<password>[^@%]*))?@)?(?<host>[\w.-]+)?(?::(?<port>\d+))?(?:\/(?<database>[\w.-]+)?)?$/;

/** The parts of a URI that stands for the database; they override the options. Undefined for anything else. */
function uriOf({
  args,
}: Pick<Call, 'args'>): Partial<Record<'user' | 'password' | 'host' | 'port' | 'database', string>> | undefined {
  const text = args.text('-d') ?? args.operands[0] ?? '';
  const pairs = [...text.replace('dbname=', 'database=').matchAll(/(?:^| )(\w+)=(\S+)/g)].map(([, name, value]) => [
    name,
    value,
  ]);
  return pairs.length > 0 ? Object.fromEntries(pairs) : URI.exec(text.replace(/\?.*/, ''))?.groups;
}

export function endpointOf({ args, env, fleet, onHost, machine: own }: Call): Endpoint {
  const uri = uriOf({ args });
  const name = uri?.host ?? args.text('-h') ?? env.get('PGHOST') ?? SOCKET_FOLDER;
  const port = Number(uri?.port ?? args.number('-p') ?? env.get('PGPORT') ?? POSTGRES_PORT);
  const machine = name.startsWith('/') ? own : fleet.machineOf(name, onHost);
  return { name, port, machine, host: machine !== null && port === POSTGRES_PORT ? machine.id : -1 };
}

/** Works in a session as libpq's programs open one, or ends the tool with `code` and their words. */
export function* inSession<Outcome>(
  call: Call,
  code: number,
  work: (connection: Connection, service: Service) => Task<Outcome>,
): Steps<Outcome> {
  const { args, env } = call;
  const { name, port, machine, host } = endpointOf(call);
  const uri = uriOf(call);
  const user = uri?.user ?? args.text('-U') ?? args.operands[1] ?? env.get('PGUSER') ?? 'postgres';
  const database =
    (uri === undefined ? (args.text('-d') ?? args.operands[0]) : uri.database) ?? env.get('PGDATABASE') ?? user;
  if (/=|:\/\//.test(database)) gap(args, 'a connection string other than a plain URI');
  const head = `${args.name}: error:`;
  if (machine === null)
    fail(code, `${head} could not translate host name "${name}" to address: Name or service not known`);
  const login = { user, database, password: uri?.password ?? env.get('PGPASSWORD') ?? '', application: args.name };
  let isConnected = false;
  const outcome = yield* runTask(call.machine, function* (service) {
    yield* service.call(host, IS_READY, null, Number(env.get('PGCONNECT_TIMEOUT')) * SECOND || CONNECT_TIMEOUT_US);
    const connection = new Connection(service, { ...login, server: () => host, timeoutUs: NEVER });
    yield* connection.query('');
    isConnected = true;
    return yield* work(connection, service);
  });
  if (!(outcome instanceof Failure)) return outcome;
  if (outcome.code === NOT_MODELLED) gap(args, outcome.message);
  if (isConnected) fail(code, `${head} ${outcome.message}`);
  const place = name.startsWith('/')
    ? `on socket "${name}/.s.PGSQL.${port}"`
    : `at "${name}" (${addressOf(machine, name)}), port ${port}`;
  return fail(code, `${head} connection to server ${place} failed: ${outcome.message}`);
}
