// A program that prints the collections of a MongoDB, one JSON object a line. It only reads. Its standard input holds the
// options of the connection. The hook runs it, because the hook itself cannot wait.
import { connect } from 'node:net';
import { json } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { Reader } from '../../databases/mongodb-traffic.ts';
import type { DumpOptions } from './mongodb.ts';

const { peer, isTls, databases, login, passwords } = (await json(process.stdin)) as DumpOptions;
const address = peer.path === undefined ? { host: peer.host, port: peer.port } : { path: peer.path };
// The recorded program has accepted this server already.
const socket = isTls ? connectTls({ ...address, rejectUnauthorized: false }) : connect(address);

try {
  const reader = new Reader(socket);
  if (login !== undefined) for (const password of passwords) if (await reader.logIn(login, password)) break;
  for (const database of databases)
    for (const each of await reader.collectionsOf(database)) console.log(JSON.stringify(each));
} catch (error) {
  console.error(String(error));
  process.exitCode = 1;
}
socket.destroy();
