// Three real NATS servers on loopback, for the scripts whose first argument is their executable.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { start, until } from './processes.mjs';

const executable = process.argv[2] ?? 'nats-server';
export const NODES = [1, 2, 3];
// Releases before 2.10 refuse this setting.
const SYNCS = execFileSync(executable, ['--version']).includes('v2.9.') ? '' : ', sync_interval: always';
export const STREAM = { name: 'log', subjects: ['log'], storage: 'file', num_replicas: 3 };

export async function request(subject, content = {}, node = 1, { id = '', timeoutMs = 3_000 } = {}) {
  const socket = connect({ host: '127.0.0.1', port: 24220 + node, signal: AbortSignal.timeout(timeoutMs) });
  const [inbox, body] = [`inbox.${crypto.randomUUID()}`, JSON.stringify(content)];
  const head = id && `NATS/1.0\r\nNats-Msg-Id: ${id}\r\n\r\n`;
  const command = id ? `HPUB ${subject} ${inbox} ${head.length}` : `PUB ${subject} ${inbox}`;
  socket.write(`CONNECT {"verbose":false,"headers":${id !== ''}}\r\nSUB ${inbox} 1\r\n`);
  socket.write(`${command} ${head.length + body.length}\r\n${head}${body}\r\n`);
  let text = '';
  for await (const part of socket) {
    text += part;
    const answer = JSON.parse(/^MSG .*\r\n(.*)\r\n/m.exec(text)?.[1] ?? 'null');
    if (answer?.error) throw new Error(answer.error.description);
    if (answer !== null) return answer;
  }
  throw new Error('the connection has ended');
}

export const ask = (subject, content, node) => until(`an answer to ${subject}`, () => request(subject, content, node));
export const monitor = (node, path) => fetch(`http://127.0.0.1:2822${node}/${path}`);
export const storedOn = async (node) => (await (await monitor(node, 'jsz')).json()).messages;

export async function publish(count, node) {
  for (let sent = 0; sent < count; sent++) await ask('log', 'acknowledged', node);
}

export function startNode(folder, node, limit = '', routePort = 26220) {
  const routes = NODES.map((each) => `"nats://127.0.0.1:${routePort + each}"`);
  const settings = `
    server_name: n${node}
    listen: "127.0.0.1:2422${node}"
    http: "127.0.0.1:2822${node}"
    jetstream { store_dir: "${folder}/n${node}"${SYNCS}${limit} }
    cluster { name: real, listen: "127.0.0.1:2622${node}", advertise: "127.0.0.1:${routePort + node}", routes: [${routes}] }`;
  writeFileSync(`${folder}/n${node}.conf`, settings);
  return start([executable, '--config', `${folder}/n${node}.conf`]);
}

export async function createStream() {
  const { cluster } = await ask('$JS.API.STREAM.CREATE.log', STREAM);
  await publish(10);
  const leader = Number(cluster.leader.slice(1));
  return { leader, followers: NODES.filter((node) => node !== leader) };
}
