// The program of a host with a Maelstrom node. It runs inside the simulation, starts the node, and connects its standard
// input and output to the network. Its arguments are the names of all nodes, and then the command.
import { spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import { hostname } from 'node:os';
import { createInterface } from 'node:readline';
import { type Envelope, openWire } from './wire.ts';

/** The client that sends `init`. Those of the workload are numbered from 1. */
const INITIALISER = 'c0';
const SERVICES = ['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'];

const probes = createRequire(import.meta.url)('firedrill/probes');
const [names, file, ...args] = process.argv.slice(2);
const nodes = names!.split(',');
const child = spawn(file!, args, { stdio: ['pipe', 'pipe', 'inherit'] });
/** What has arrived before the node answered `init`; null afterwards. */
let early: string[] | null = [];

const reject = (problem: string): void => probes.ask(JSON.stringify({ rejected: problem }));
const deliver = (line: string): void => void child.stdin.write(`${line}\n`);
const send = openWire((line) => (early === null ? deliver(line) : early.push(line)));
const soon = (action: () => void): void => void setTimeout(action, 1 + Math.floor(Math.random() * 2));

function envelopeIn(line: string): Envelope | undefined {
  try {
    const envelope = JSON.parse(line);
    return typeof envelope.dest === 'string' && Object(envelope.body) === envelope.body ? envelope : undefined;
  } catch {
    return undefined;
  }
}

function callService({ src, dest, body }: Envelope): void {
  const answer = JSON.parse(probes.ask(JSON.stringify({ service: dest, body })));
  soon(() => deliver(JSON.stringify({ src: dest, dest: src, body: { ...answer, in_reply_to: body['msg_id'] } })));
}

createInterface({ input: child.stdout }).on('line', (line) => {
  const envelope = envelopeIn(line);
  if (envelope === undefined) {
    if (line.trim() !== '') reject(`printed a line that is not a message: ${line.slice(0, 200)}`);
  } else if (envelope.dest === INITIALISER) {
    for (const waiting of early ?? []) deliver(waiting);
    early = null;
  } else if (SERVICES.includes(envelope.dest)) soon(() => callService(envelope));
  else if (nodes.includes(envelope.dest) || /^c\d+$/.test(envelope.dest)) send(envelope.dest, line);
  else reject(`sent a message to ${envelope.dest}, which is no node, client or service`);
});
child.stdin.on('error', () => {});
child.on('error', (error) => reject(`cannot be started: ${error.message}`));
child.on('close', (code, signal) => {
  if (early !== null) reject(`ended with ${code ?? signal} before it had answered init`);
  else probes.always('the node keeps running', false, { exit: code ?? signal });
});
const init = { type: 'init', msg_id: 1, node_id: hostname(), node_ids: nodes };
deliver(JSON.stringify({ src: INITIALISER, dest: hostname(), body: init }));
