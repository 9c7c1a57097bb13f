// An append-only log on Raft, as an ordinary Node program. Nodes talk over UDP, and clients over HTTP.
// With BUG=no-fsync, a node acknowledges entries that are not on its disk yet.
// With BUG=early-ack, the leader acknowledges an entry as soon as its own disk has it.
import { createSocket } from 'node:dgram';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { openJournal } from './journal.ts';
import { type Change, Raft, TICK_MS } from './raft.ts';

type Command = { value: string } | { from: number };

const name = hostname();
const entries: { offset: number; value: string }[] = [];

/** Reads go through Raft too, so a leader that has been replaced cannot answer them. */
function apply(command: Command): unknown {
  if ('from' in command) return entries.slice(command.from);
  const offset = entries.length;
  entries.push({ offset, value: command.value });
  return offset;
}

/** The offset that the last appended value will get, if it is committed. */
const lastOffset = (): number => raft.log.filter(({ command }) => 'value' in Object(command)).length - 1;

const socket = createSocket('udp4').bind(7000);
const raft = new Raft({
  ...openJournal<Change>('raft.log', process.env['BUG'] !== 'no-fsync'),
  name,
  peers: ['n1', 'n2', 'n3'].filter((node) => node !== name),
  checksQuorum: true,
  send: (to, packet) => socket.send(JSON.stringify({ from: name, packet }), 7000, to, () => {}),
  apply,
});
console.log(`recovered ${raft.log.length} entries in term ${raft.term}`);
socket.on('message', (bytes) => {
  const { from, packet } = JSON.parse(bytes.toString());
  raft.receive(from, packet);
});
setInterval(() => raft.tick(), TICK_MS);

createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url ?? '', 'http://node');
  const answer = (result: unknown) => response.end(JSON.stringify(result));
  const propose = (command: Command): void => {
    const isEarly = process.env['BUG'] === 'early-ack' && 'value' in command;
    if (!raft.propose(command, isEarly ? () => {} : answer)) response.writeHead(421).end('not the leader');
    else if (isEarly) answer(lastOffset());
  };
  if (pathname === '/append') propose({ value: searchParams.get('value') ?? '' });
  else if (pathname === '/read') propose({ from: Number(searchParams.get('from')) });
  else if (pathname === '/local') answer(entries);
  else if (pathname === '/status')
    answer({ role: raft.role, term: raft.term, commit: raft.commit, length: raft.log.length });
  else response.writeHead(404).end();
}).listen(8080);
