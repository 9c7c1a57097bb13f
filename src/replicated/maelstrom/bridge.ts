// The program of a host with a Maelstrom node. It runs inside the simulation, starts the node, and connects its standard
// input and output to the network. Its arguments are the names of all nodes, and then the command.
import { spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import { hostname } from 'node:os';
import { createInterface } from 'node:readline';
import { lackOf } from './replies.ts';
import { type Envelope, openWire } from './wire.ts';

/** The client that sends `init`. Those of the workload are numbered from 1. */
const INITIALISER = 'c0';
const SERVICES = ['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'];
const INIT_SECONDS = 10;

const probes = createRequire(import.meta.url)('firedrill/probes');
const [names, file, ...args] = process.argv.slice(2);
const nodes = names!.split(',');
const child = spawn(file!, args, { stdio: ['pipe', 'pipe', 'inherit'] });
/** What has arrived before the node answered `init`; null afterwards. */
let early: string[] | null = [];
let delivered = 0;
/** The types of the replies that have been well formed. */
const working = new Set<string>();

const reject = (problem: string): void => probes.ask(JSON.stringify({ rejected: problem }));
const send = openWire((line) => (early === null ? deliver(line) : early.push(line)));
const soon = (action: () => void): void => void setTimeout(action, 1 + Math.floor(Math.random() * 2));

/** Maelstrom gives each message an `id`, which typed nodes may demand. The rest stays text, so large integers stay exact. */
function deliver(line: string): void {
  const numbered = 'id' in JSON.parse(line) ? line : line.replace('{', `{"id":${delivered++},`);
  child.stdin.write(`${numbered}\n`);
}

function envelopeIn(line: string): Envelope | undefined {
  try {
    const envelope = JSON.parse(line);
    const { src, dest, body } = envelope;
    return typeof src === 'string' && typeof dest === 'string' && Object(body) === body ? envelope : undefined;
  } catch {
    return undefined;
  }
}

function callService({ src, dest, body }: Envelope): void {
  const answer = JSON.parse(probes.ask(JSON.stringify({ service: dest, body })));
  soon(() => deliver(JSON.stringify({ src: dest, dest: src, body: { ...answer, in_reply_to: body['msg_id'] } })));
}

function reply({ dest, body }: Envelope, line: string): void {
  const lack = lackOf(body);
  if (lack === '') working.add(body.type);
  const rejected = `sent a reply that lacks ${lack}: ${line.slice(0, 200)}`;
  if (lack !== '')
    probes.ask(JSON.stringify({ rejected, replyType: `${body.type}`, hasWorked: working.has(body.type) }));
  else if (dest !== INITIALISER) send(dest, line);
  else if (early !== null && body.type !== 'init_ok') reject(`answered init with ${line.slice(0, 200)}`);
  else {
    for (const waiting of early ?? []) deliver(waiting);
    early = null;
  }
}

createInterface({ input: child.stdout }).on('line', (line) => {
  const envelope = envelopeIn(line);
  if (envelope === undefined) {
    if (line.trim() !== '') reject(`printed a line that is not a message: ${line.slice(0, 200)}`);
  } else if (/^c\d+$/.test(envelope.dest)) reply(envelope, line);
  else if (SERVICES.includes(envelope.dest)) soon(() => callService(envelope));
  else if (nodes.includes(envelope.dest)) send(envelope.dest, line);
  else reject(`sent a message to ${envelope.dest}, which is no node, client or service`);
});
setTimeout(() => {
  const rejected = `has not answered init after ${INIT_SECONDS} s; does it flush stdout after each line?`;
  if (early !== null) probes.ask(JSON.stringify({ rejected, unlessFaulted: true }));
}, INIT_SECONDS * 1_000);
child.stdin.on('error', () => {});
child.on('error', (error) => reject(`cannot be started: ${error.message}`));
child.on('close', (code, signal) => {
  if (early !== null) reject(`ended with ${code ?? signal} before it had answered init`);
  else probes.always('the node keeps running', false, { exit: code ?? signal });
});
const init = { type: 'init', msg_id: 1, node_id: hostname(), node_ids: nodes };
deliver(JSON.stringify({ src: INITIALISER, dest: hostname(), body: init }));
