import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { inProcess } from '../../support/in-process.ts';
import { REPETITION } from '../../support/sweep.ts';
import { userProject } from '../../support/user-project.ts';
import { needsNamespaces, repeat } from './kit.ts';

needsNamespaces();

/** Logs each request, and applies them all again when it starts. With BUG it then forgets a part of its state. */
const SERVER = `import { appendFileSync, readFileSync } from 'node:fs';
  import { createServer } from 'node:http';
  const dueMs = new Map(), replies = new Map();
  function apply(op, name, nowMs) {
    if (op === 'take') return replies.get(name) ?? replies.set(name, replies.size + 1).get(name);
    if (op === 'count') return replies.size;
    if (op === 'enqueue') dueMs.set(name, 0);
    if (op === 'acknowledge') dueMs.delete(name);
    const [value] = (op === 'receive' && [...dueMs].find(([, ms]) => ms <= nowMs)) || [];
    return value ? dueMs.set(value, nowMs + 300) && { value } : null;
  }
  appendFileSync('log', '');
  for (const line of readFileSync('log', 'utf8').split('\\n').slice(0, -1)) apply(...JSON.parse(line));
  if (process.env.BUG === 'forgets') for (const state of [dueMs, replies]) state.clear();
  createServer(({ url }, response) => {
    const entry = [...url.split('/').slice(1), Date.now()];
    appendFileSync('log', JSON.stringify(entry) + '\\n', { flush: true });
    response.end(JSON.stringify(apply(...entry)));
  }).listen(8000);`;

const CALL = `const call = async (op, name, { node, signal }) =>
  (await fetch(\`http://\${node}:8000/\${op}/\${name}\`, { signal })).json();`;

const QUEUE = `${CALL}
  export const enqueue = (request) => call('enqueue', request.value, request);
  export const receive = (request) => call('receive', '', request);
  export const acknowledge = (request) => call('acknowledge', request.message, request);`;

const NUMBERS = `import { adapterOf } from './kit.mjs'; ${CALL}
  export default adapterOf({
    writes: { take: ({ token }) => ({ op: 'take', id: token }) },
    reads: { count: [{ op: 'count' }] },
    idempotent: true,
    initial: 0,
    step: (count, { op }) => [count + Number(op === 'take')].map((next) => ({ state: next, reply: next })),
    perform: ({ op, id }, request) => call(op, id, request),
    notDone: (error) => error.cause?.code === 'ECONNREFUSED',
  });`;

const configOf = (kind: string): string => `import { defineSystem } from 'firedrill/node';
  export default defineSystem({
    name: 'store',
    services: { n1: { entry: new URL('./server.mjs', import.meta.url), env: { BUG: process.env.BUG ?? '' } } },
    workload: { ${kind}, adapter: new URL('./adapter.mjs', import.meta.url), clients: 1, burstMax: 0, timeoutMs: 10_000 },
    ready: { port: 8000 }, http: 'portable', faults: ['process.crash'], faultMsMax: 300, finalRestart: false,
    durationMs: 1_000, timeoutMs: 3_000,
  });`;

it.each([
  ['queue', "kind: 'queue', redeliveryMs: 300", QUEUE],
  ['own', "kind: 'own'", NUMBERS],
])(
  'confirms a failure of the workload %s that needs a crash',
  { ...REPETITION, timeout: 600_000 },
  async (_, kind, adapter) => {
    const project = userProject({
      'server.mjs': SERVER,
      'adapter.mjs': adapter,
      'kit.mjs': readFileSync(join(import.meta.dirname, '../../../examples/adapters/own/javascript/kit.mjs'), 'utf8'),
      'firedrill.config.mjs': configOf(kind),
      'temporary/.keep': '',
    });
    vi.stubEnv('BUG', 'forgets');
    onTestFinished(() => void vi.unstubAllEnvs());
    const found = await inProcess(project, 'run', 'store-swarm', '--seed', '1');
    expect(found.code, found.out + found.err).toBe(1);

    const words = 'confirm --runs 1 --controls 1 --disk model --out repeat --json'.split(' ');
    const { out, err } = await inProcess(project, ...words);

    expect(JSON.parse(out), out + err).toMatchObject({ isConfirmed: true, controls: { count: 1, same: 0, other: 0 } });
    const fixed = await repeat(project, ['--disk', 'model'], { env: { BUG: 'none' } }).ended;
    expect(fixed.out).toMatch(/run-1 .* no check failed/);
  },
);
