// A program that prints a MySQL database. It only reads. Its standard input holds the options of the connection. The hook
// runs it, because the hook itself cannot wait.
import { once } from 'node:events';
import { connect } from 'node:net';
import { json } from 'node:stream/consumers';
import { Reader } from '../../databases/mysql-reader.ts';
import { mysqlDumpOf } from '../mysql.ts';
import type { DumpOptions } from './mysql.ts';

const { peer, user, database, passwords } = (await json(process.stdin)) as DumpOptions;

async function dump(): Promise<string> {
  let rejection = '';
  for (const password of passwords) {
    const socket = connect(
      peer.path === undefined ? { host: peer.host, port: peer.port } : { path: peer.path },
    ).pause();
    try {
      await once(socket, 'connect');
      // Node has no public blocking socket.
      const { _handle: handle } = Object(socket);
      handle.setBlocking(true);
      const reader = new Reader(handle.fd);
      rejection = reader.logIn(user, password, database, peer.path !== undefined);
      if (rejection !== '') continue;
      const { definitions, tables } = reader.read(database);
      return mysqlDumpOf(definitions, tables);
    } finally {
      socket.destroy();
    }
  }
  throw new Error(`${rejection}. Set MYSQL_PWD.`);
}

try {
  process.stdout.write(await dump());
} catch (error) {
  console.error(Object(error).message);
  process.exitCode = 1;
}
