// Does the workload's operations through etcd's JSON gateway, which takes keys and values in Base64.
import { once } from 'node:events';
import { type ClientRequest, request as post } from 'node:http';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import type { KeyValueAdapter, Request, WatchEvent } from 'firedrill/node';

async function call({ node, signal }: Request, path: string, body: object = {}) {
  const response = await fetch(`http://${node}:2379/v3/${path}`, {
    method: 'POST',
    body: JSON.stringify(body),
    signal,
  });
  if (!response.ok) throw new Error(await response.text());
  return JSON.parse(await response.text());
}

const ALL_KEYS = { key: btoa('\0'), range_end: btoa('\0') };
/** The keys of the workload are k1, lease1 and so on. */
const WATCHED_KEYS = { key: btoa('k'), range_end: btoa('m') };
const FILL_CONNECTIONS = 40;

const pair = (key: string, value: string) => ({ key: btoa(key), value: btoa(value) });
const revisionOf = ({ header }: { header: { revision: string } }) => Number(header.revision);
const leaseOf = (key: string) => key.replace('lease', '');

interface Watch {
  readonly stream: ClientRequest;
  readonly events: WatchEvent[];
  compacted?: number;
  error?: Error;
}

const watches = new Map<string, Watch>();

/** Collects the events of a watch until it ends. The gateway sends one JSON document a line. */
async function follow(watch: Watch): Promise<never> {
  const [response] = await once(watch.stream, 'response');
  // The connection may still break after the loop has ended.
  const lines = createInterface(response).on('error', () => {});
  for await (const line of lines) {
    const { result } = JSON.parse(line);
    for (const { type, kv } of result?.events ?? []) {
      const value = type === 'DELETE' ? null : atob(kv.value);
      watch.events.push({ revision: Number(kv.mod_revision), key: atob(kv.key), value });
    }
    if (result?.compact_revision) watch.compacted = Number(result.compact_revision);
    if (result === undefined || result.canceled) throw new Error(line);
  }
  throw new Error('the watch has ended');
}

/** Pipelined writes to the old v2 store are the cheapest way to lengthen the Raft log. */
async function pipeline({ node, signal }: Request, count: number) {
  const head = `PUT /v2/keys/fill?value=1&noValueOnSuccess=true HTTP/1.1\r\nHost: ${node}\r\n`;
  const socket = connect({ host: node, port: 2379, signal });
  socket.write(`${`${head}\r\n`.repeat(count - 1)}${head}Connection: close\r\n\r\n`);
  const answers = await text(socket);
  if (answers.match(/HTTP\/1.1 20/g)?.length !== count)
    throw new Error(`not all writes succeeded: ${answers.slice(-100)}`);
}

const peerUrlOf = ({ node }: Request) => `http://${node}:2380`;

/** Finds the node in the list of another member, which is asked in its place. */
async function lookUp(request: Request) {
  const peer = { ...request, node: request.node === 'n1' ? 'n2' : 'n1' };
  // That list may be old, unless a linearizable read comes first.
  await call(peer, 'kv/range', { key: btoa('any') });
  const members: { ID: string; peerURLs: string[] }[] = (await call(peer, 'cluster/member/list')).members;
  return { peer, member: members.find(({ peerURLs }) => peerURLs.includes(peerUrlOf(request))) };
}

export default {
  put: async (request) => revisionOf(await call(request, 'kv/put', pair(request.key, request.value))),
  async get(request) {
    const { kvs } = await call(request, 'kv/range', { key: btoa(request.key) });
    return kvs === undefined ? null : atob(kvs[0].value);
  },
  async cas(request) {
    const compare = [{ target: 'VALUE', ...pair(request.key, request.from) }];
    const success = [{ request_put: pair(request.key, request.to) }];
    const answer = await call(request, 'kv/txn', { compare, success });
    return answer.succeeded ? revisionOf(answer) : false;
  },
  async delete(request) {
    const answer = await call(request, 'kv/deleterange', { key: btoa(request.key) });
    return answer.deleted ? revisionOf(answer) : false;
  },

  async lease(request) {
    await call(request, 'lease/grant', { ID: leaseOf(request.key), TTL: 2 });
    await call(request, 'kv/put', { ...pair(request.key, request.value), lease: leaseOf(request.key) });
  },
  renew: async (request) => (await call(request, 'lease/keepalive', { ID: leaseOf(request.key) })).result.TTL > 0,

  async watch({ node, watcher, from }) {
    const stream = post(`http://${node}:2379/v3/watch`, { method: 'POST', agent: false });
    const watch: Watch = { stream, events: [] };
    const fail = (error: Error) => (watch.error = error);
    watches.set(watcher, watch);
    follow(watch).catch(fail);
    stream.on('error', fail).end(JSON.stringify({ create_request: { ...WATCHED_KEYS, start_revision: from } }));
  },
  async poll({ watcher }) {
    const { events, compacted, error } = watches.get(watcher)!;
    if (events.length > 0 || error === undefined) return events.splice(0);
    if (compacted === undefined) throw error;
    return { compacted };
  },
  async unwatch({ watcher }) {
    watches.get(watcher)?.stream.destroy();
    watches.delete(watcher);
  },

  async dump(request) {
    // A serializable read is answered from the node's own store.
    const answer = await call(request, 'kv/range', { ...ALL_KEYS, serializable: true });
    const data: Record<string, string> = {};
    for (const { key, value = '' } of answer.kvs ?? []) data[atob(key)] = atob(value);
    return { ...data, 'the revision': answer.header.revision };
  },
  async fill(request) {
    const shares = Array.from({ length: FILL_CONNECTIONS }, (_, at) =>
      Math.floor((request.count + at) / FILL_CONNECTIONS),
    );
    await Promise.all(shares.filter(Boolean).map((count) => pipeline(request, count)));
  },

  actions: {
    async compact(request) {
      const revision = revisionOf(await call(request, 'kv/range', { key: btoa('any') }));
      await call(request, 'kv/compaction', { revision });
    },
    defrag: (request) => call(request, 'maintenance/defragment'),
    async remove(request) {
      const { peer, member } = await lookUp(request);
      if (member !== undefined) await call(peer, 'cluster/member/remove', { ID: member.ID });
    },
    async add(request) {
      const { peer, member } = await lookUp(request);
      if (member === undefined) await call(peer, 'cluster/member/add', { peerURLs: [peerUrlOf(request)] });
    },
  },
  notDone: (error) => error.cause?.code === 'ECONNREFUSED',
} satisfies KeyValueAdapter;
