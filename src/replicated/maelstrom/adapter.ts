// The adapter for Maelstrom's workloads lin-kv, kafka and txn-list-append. It runs inside the simulation.
import { hostname } from 'node:os';
import type { KeyValueAdapter, LogAdapter, Request, TransactionAdapter } from '../adapters/adapter.ts';
import { type Body, type Envelope, openWire } from './wire.ts';

const [NO_KEY, OTHER_VALUE] = [20, 22];
/** The errors that Maelstrom's protocol calls definite. */
const DEFINITE = [1, 10, 11, 12, 14, NO_KEY, 21, OTHER_VALUE, 30];

const waiting = new Map<number, (body: Body) => void>();
const send = openWire((line) => {
  const { body }: Envelope = JSON.parse(line);
  waiting.get(body['in_reply_to'])?.(body);
});
let sent = 0;

/** Returns null for an error whose code is `expected`. */
async function call({ node }: Request, body: Body, ...expected: number[]): Promise<Body | null> {
  const id = ++sent;
  send(node, JSON.stringify({ src: hostname().replace('workload-', 'c'), dest: node, body: { ...body, msg_id: id } }));
  const answer = await new Promise<Body>((resolve) => waiting.set(id, resolve));
  waiting.delete(id);
  if (answer.type === `${body.type}_ok`) return answer;
  if (expected.includes(answer['code'])) return null;
  throw Object.assign(new Error(JSON.stringify(answer)), { code: answer['code'], stack: '' });
}

/** Maelstrom's keys and values are integers, and typed nodes count on that. */
const numberOf = (name: string): number => Number(name.slice(1));
const nameOf = (value: unknown): string => `v${JSON.stringify(value)}`;

const topicOf = ({ partition = 0 }: { partition?: number }): string => `${partition + 1}`;

export const notDone = ({ code }: { code: number }): boolean => DEFINITE.includes(code);

export const get: KeyValueAdapter['get'] = async (request) => {
  const value = (await call(request, { type: 'read', key: numberOf(request.key) }, NO_KEY))?.['value'] ?? null;
  return value === null ? null : nameOf(value);
};

export const put: KeyValueAdapter['put'] = (request) =>
  call(request, { type: 'write', key: numberOf(request.key), value: numberOf(request.value) });

export const cas: KeyValueAdapter['cas'] = async (request) => {
  const [key, from, to] = [request.key, request.from, request.to].map(numberOf);
  return (await call(request, { type: 'cas', key, from, to }, NO_KEY, OTHER_VALUE)) !== null;
};

export const append: LogAdapter['append'] = async (request) =>
  (await call(request, { type: 'send', key: topicOf(request), msg: numberOf(request.value) }))!['offset'];

export const read: LogAdapter['read'] = async (request) => {
  const answer = await call(request, { type: 'poll', offsets: { [topicOf(request)]: request.from } });
  const pairs: [number, unknown][] = answer!['msgs'][topicOf(request)] ?? [];
  return pairs.map(([offset, value]) => ({ offset, value: nameOf(value) }));
};

export const commit: LogAdapter['commit'] = (request) =>
  call(request, { type: 'commit_offsets', offsets: { [topicOf(request)]: request.offset } });

export const committed: LogAdapter['committed'] = async (request) => {
  const answer = await call(request, { type: 'list_committed_offsets', keys: [topicOf(request)] });
  return answer!['offsets']?.[topicOf(request)] ?? null;
};

export const trim: LogAdapter['trim'] = (request) =>
  call(request, { type: 'trim', key: topicOf(request), before: request.before });

export const transact: TransactionAdapter['transact'] = async (request) => {
  const txn = request.steps.map((step) =>
    step.op === 'read' ? ['r', numberOf(step.key), null] : ['append', numberOf(step.key), numberOf(step.value)],
  );
  const done: [string, unknown, unknown[] | null][] = (await call(request, { type: 'txn', txn }))!['txn'];
  return done.map(([op, , list]) => (op === 'r' ? (list ?? []).map(nameOf) : null));
};
