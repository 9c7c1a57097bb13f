/** Observes the connections that a process opens. Their first bytes tell what kind of server is at the other end. */
import { isIP, Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { startsAsMysql } from '../../databases/mysql-traffic.ts';
import type { Peer, Protocol } from '../events.ts';
import { currentEnv } from './environment.ts';
import { bytesOf, guarded, log, logOnce, settings } from './log.ts';
import { MongoConnection, startsAsMongo } from './mongodb.ts';
import { MysqlConnection } from './mysql.ts';
import { PostgresConnection } from './postgres.ts';
import { RedisConnection } from './redis.ts';
import { currentRequest, latestRequest } from './requests.ts';

interface Connection {
  readonly peer: Peer;
  /** Null for a protocol that is not read. */
  reader?: { sent(chunk: Buffer): void } | null;
}

/** PostgreSQL's clients may ask for TLS before they say anything else. */
const ASKS_FOR_TLS = '\0\0\0\b\x04\xd2\x16/';

const connections = new WeakMap<object, Connection>();

function protocolOf(start: string): Protocol {
  if (start.startsWith('\0') && start.startsWith('\0\x03', 4)) return 'postgres';
  if (/^\*\d/.test(start)) return 'redis';
  if (/^(EHLO|HELO) /i.test(start)) return 'smtp';
  return /^[A-Z]+ /.test(start) ? 'http' : 'unknown';
}

export function isOfThisMachine(address: string): boolean {
  const plain = address.replace(/^::ffff:/i, '');
  if (/^127\./.test(plain) || ['::1', '::', '0.0.0.0'].includes(plain)) return true;
  return Object.values(networkInterfaces()).some((each) => each?.some((own) => own.address === plain));
}

/** Whether the address is known to be a database's before a byte is sent. */
function isDatabase({ host, port }: Peer): boolean {
  const names = ([name, value]: [string, string]): boolean => {
    const url = /^(postgres(ql)?|rediss?|mongodb|mysql2?):\/\/(.*@)?([^/?]*)/.exec(value)?.[4];
    return (
      url === `${host}:${port}` || (/^(PG|POSTGRES_|MYSQL_|DB_|DATABASE_|REDIS_)HOST$/.test(name) && value === host)
    );
  };
  return [5_432, 6_379, 27_017, 3_306].includes(port) || Object.entries(currentEnv()).some(names);
}

/** Ends the connection before the command can change a database that others may use. */
function refuse(socket: Socket, peer: Peer): Socket {
  logOnce({ kind: 'remote', ...peer });
  return socket.destroy(new Error(`firedrill record refuses ${peer.host}:${peer.port}, which is not on this machine`));
}

function peerOf(args: unknown[]): Peer | undefined {
  const [first, second] = args.flat();
  const given = typeof first === 'object' ? first : Number(first) ? { port: first, host: second } : { path: first };
  const { port, host, path } = given as Record<string, unknown>;
  if (typeof path === 'string') return { host: 'localhost', port: Number(/PGSQL\.(\d+)$/.exec(path)?.[1] ?? 0), path };
  return Number(port) ? { host: typeof host === 'string' && host ? host : 'localhost', port: Number(port) } : undefined;
}

/** Collects the messages of an SMTP connection. A service often sends them just after it has answered. */
function mailReader(): NonNullable<Connection['reader']> {
  let text = '';
  return {
    sent(chunk) {
      text += String(chunk);
      const found = /^DATA\r\n([\s\S]*?)\r\n\.\r\n/m.exec(text);
      if (found === null) return;
      text = text.slice(found.index + found[0].length);
      log({ kind: 'mail', afterUs: latestRequest()?.atUs ?? 0, text: found[1]! });
    },
  };
}

const onWrite = guarded((socket: Socket, args: unknown[]) => {
  const connection = connections.get(socket) ?? connections.get(Reflect.get(socket, '_parent'));
  if (connection === undefined || connection.reader === null) return;
  const [chunk, { peer }] = [bytesOf(args), connection];
  if (connection.reader === undefined) {
    const start = chunk.toString('latin1', 0, 8);
    if (start === ASKS_FOR_TLS || start === '') return;
    const protocol = startsAsMongo(chunk) ? 'mongodb' : startsAsMysql(chunk) ? 'mysql' : protocolOf(start);
    connection.reader = null;
    const isStore = /^(postgres|redis|mongodb|mysql)$/.test(protocol);
    const isLocal = isOfThisMachine(socket.remoteAddress ?? '::1');
    if (isStore && !settings.allowsRemote && !isLocal) {
      refuse(socket, peer);
      return;
    }
    if (protocol === 'postgres') connection.reader = new PostgresConnection(peer);
    if (protocol === 'redis') connection.reader = new RedisConnection(peer, 'encrypted' in socket);
    if (protocol === 'mongodb') connection.reader = new MongoConnection(peer, 'encrypted' in socket);
    if (protocol === 'mysql') connection.reader = new MysqlConnection(peer, isLocal);
    if (protocol === 'smtp') connection.reader = mailReader();
    if (protocol !== 'http')
      logOnce({ kind: 'server', protocol, isInRequest: currentRequest() !== undefined, ...peer });
  }
  connection.reader?.sent(chunk);
});

export function watchSockets(): void {
  const { connect, write } = Socket.prototype;
  Socket.prototype.connect = function (this: Socket, ...args: unknown[]): Socket {
    const peer = peerOf(args);
    if (peer !== undefined) connections.set(this, { peer });
    if (peer !== undefined && peer.path === undefined && !settings.allowsRemote && isDatabase(peer)) {
      if (isIP(peer.host) !== 0 && !isOfThisMachine(peer.host)) return refuse(this, peer);
      this.on('lookup', (error, address) => (error || !isOfThisMachine(address)) && refuse(this, peer));
    }
    return Reflect.apply(connect, this, args);
  };
  Socket.prototype.write = function (this: Socket, ...args: unknown[]): boolean {
    onWrite(this, args);
    return Reflect.apply(write, this, args);
  };
}
