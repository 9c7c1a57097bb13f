// Does the workload's operations through etcd's JSON gateway, which takes keys and values in Base64.
import type { KeyValueAdapter, Request } from 'firedrill/node';

async function call({ node, signal }: Request, verb: string, body: object) {
  const response = await fetch(`http://${node}:2379/v3/kv/${verb}`, {
    method: 'POST',
    body: JSON.stringify(body),
    signal,
  });
  if (!response.ok) throw new Error(await response.text());
  return JSON.parse(await response.text());
}

const pair = (key: string, value: string) => ({ key: btoa(key), value: btoa(value) });

export default {
  put: (request) => call(request, 'put', pair(request.key, request.value)),
  async get(request) {
    const { kvs } = await call(request, 'range', { key: btoa(request.key) });
    return kvs === undefined ? null : atob(kvs[0].value);
  },
  async cas(request) {
    const compare = [{ target: 'VALUE', ...pair(request.key, request.from) }];
    const success = [{ request_put: pair(request.key, request.to) }];
    return (await call(request, 'txn', { compare, success })).succeeded === true;
  },
  notDone: (error) => error.cause?.code === 'ECONNREFUSED',
} satisfies KeyValueAdapter;
