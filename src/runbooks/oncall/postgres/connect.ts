/** How libpq finds a server: options, a URI or `key=value` pairs in the place of the database, and PG* variables. */

import { type Call, FOREVER_US, gap, type Steps, sleep } from '../../../platform/host/tool.ts';
import { addressOf } from '../../../programs/kernel/packet.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import type { Fleet } from '../fleet.ts';
import { TIMED_OUT } from '../link.ts';
import { noteRole } from '../rests-on.ts';
import { serviceOn } from '../site.ts';
import { type Login, PostgresClient } from './client.ts';

export const CONNECTION_OPTIONS = '-h,--host= -p,--port= -U,--username= -d,--dbname=';
const RECOVERY_US = 50 * MS;
const SOCKET_FOLDER = '/var/run/postgresql';

export interface Address extends Login {
  /** A name, or the folder of a socket. */
  readonly host: string;
  readonly port: number;
  readonly timeoutUs: Us;
}

/** Why there is no session, in libpq's words. `sqlState` is '' where no server has answered. */
export interface Failure {
  readonly text: string;
  readonly sqlState: string;
}

function parametersIn({ args }: Call<Fleet>, text: string | undefined): Map<string, string> {
  if (text === undefined) return new Map();
  const uri = /^postgres(?:ql)?:\/\/(?:([^:@/]*)(?::[^/]*)?@)?([^:/?]*)(?::(\d*))?(?:\/([^?]*))?(?:\?(.*))?$/.exec(
    text,
  );
  if (uri === null && text.includes('://')) gap(args, `the address ${text}`);
  if (uri === null && !text.includes('=')) return new Map([['dbname', text]]);
  const pairs = [...text.matchAll(/(\w+)\s*=\s*(?:'([^']*)'|(\S*))/g)].map(
    ([, key, ...value]) => [key!, value.join('')] as const,
  );
  if (uri === null) return new Map(pairs);
  const [, user = '', host = '', port = '', dbname = '', query = ''] = uri;
  return new Map(new URLSearchParams(`user=${user}&host=${host}&port=${port}&dbname=${dbname}&${query}`));
}

export function addressIn(call: Call<Fleet>, application: string): Address {
  const { args, env } = call;
  const operands = [...args.operands];
  const given = parametersIn(call, args.text('-d') ?? operands.shift());
  if (given.has('service')) gap(args, 'a connection service file');
  const value = (key: string, option: string, variable: string) =>
    given.get(key) || args.text(option) || env.get(variable);
  const user = given.get('user') || args.text('-U') || operands[0] || env.get('PGUSER') || env.get('USER') || 'root';
  return {
    host: value('host', '-h', 'PGHOST') || SOCKET_FOLDER,
    port: Number(value('port', '-p', 'PGPORT') || 5_432),
    user,
    database: value('dbname', '', 'PGDATABASE') || (args.has('-l') ? 'postgres' : user),
    application: value('application_name', '', 'PGAPPNAME') || application,
    options: value('options', '', 'PGOPTIONS') ?? '',
    timeoutUs: Number(value('connect_timeout', '', 'PGCONNECT_TIMEOUT') ?? 0) * SECOND || FOREVER_US,
  };
}

export function* connect({ fleet, machine, onHost }: Call<Fleet>, address: Address): Steps<PostgresClient | Failure> {
  const { site, world } = fleet;
  const { host, port, database, timeoutUs } = address;
  const isSocket = host.startsWith('/');
  const named = isSocket ? machine : fleet.machineOf(host, onHost);
  if (named === null)
    return { text: `could not translate host name "${host}" to address: Name or service not known`, sqlState: '' };
  const to = fleet.behind(named, port);
  const ip = host === 'localhost' ? '127.0.0.1' : addressOf(to.id);
  const place = isSocket
    ? `on socket "${host}/.s.PGSQL.${port}"`
    : `at "${host}"${/^[\d.]+$/.test(host) ? '' : ` (${ip})`}, port ${port}`;
  const failure = (reason: string, sqlState = ''): Failure => ({
    text: `connection to server ${place} failed: ${reason}`,
    sqlState,
  });
  const isServer = serviceOn(site, to)?.kind === 'postgres' && to.isUp;
  if (isSocket && !(isServer && fleet.listens(to, port)))
    return failure(
      'No such file or directory\n\tIs the server running locally and accepting connections on that socket?',
    );
  // A real `systemctl start` returns only when recovery is over.
  if (isServer && to.startedUs + RECOVERY_US > world.nowUs) yield sleep(RECOVERY_US);
  // The server makes a database for any name that a program logs in with, which would hide a runbook's misspelling.
  const isMissing = isServer && !site.databases(to).includes(database);
  const login = isMissing ? { ...address, user: 'postgres', database: 'postgres' } : address;
  const client = yield* PostgresClient.open(site, machine, to, port, login, world.nowUs + timeoutUs);
  if (client instanceof PostgresClient) {
    if (!isMissing && isServer) noteRole(site, serviceOn(site, to)!, address.user, 'The operator');
    if (!isMissing) return client;
    client.close();
    return failure(`FATAL:  database "${database}" does not exist`, '3D000');
  }
  if (client.reason === TIMED_OUT && timeoutUs < FOREVER_US) return failure('timeout expired');
  const hint = '\n\tIs the server running on that host and accepting TCP/IP connections?';
  return failure(
    client.reason + (client.sqlState === '' && !client.reason.includes('\n') ? hint : ''),
    client.sqlState,
  );
}
