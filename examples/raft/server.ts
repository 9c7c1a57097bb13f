// A key-value store on the Raft of ../log, as an ordinary Node program. Nodes talk over UDP, and clients over HTTP.
// The variable BUG plants a bug: local-reads, no-fsync or no-quorum-check.
import { createSocket } from 'node:dgram';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { openJournal } from '../log/journal.ts';
import { type Change, Raft, TICK_MS } from '../log/raft.ts';

type Command = { op: string; key?: string; from?: string; value?: string };

const { BUG, NODES = 'n1,n2,n3' } = process.env;
const name = hostname();
const values = new Map<Command['key'], Command['value']>();

function apply({ op, key, from, value }: Command): unknown {
  if (op === 'get') return values.get(key) ?? null;
  if (op === 'cas' && values.get(key) !== from) return false;
  values.set(key, value);
  return true;
}

const socket = createSocket('udp4').bind(7000);
const raft = new Raft({
  ...openJournal<Change>('raft.log', BUG !== 'no-fsync'),
  name,
  peers: NODES.split(',').filter((node) => node !== name),
  checksQuorum: BUG !== 'no-quorum-check',
  send: (to, packet) => socket.send(JSON.stringify({ from: name, packet }), 7000, to, () => {}),
  apply,
});
socket.on('message', (bytes) => {
  const { from, packet } = JSON.parse(bytes.toString());
  raft.receive(from, packet);
});
setInterval(() => raft.tick(), TICK_MS);

createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url ?? '', 'http://node');
  const command = { ...Object.fromEntries(searchParams), op: pathname.slice(1) };
  const answer = (result: unknown) => response.end(JSON.stringify(result));
  if (command.op === 'status')
    answer({ role: raft.role, term: raft.term, commit: raft.commit, length: raft.log.length });
  else if (!['get', 'put', 'cas'].includes(command.op)) response.writeHead(404).end();
  else if (BUG === 'local-reads' && command.op === 'get' && raft.role === 'leader') answer(apply(command));
  else if (!raft.propose(command, answer)) response.writeHead(421).end('not the leader');
}).listen(8080);
