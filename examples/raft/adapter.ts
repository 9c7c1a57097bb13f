import type { KeyValueAdapter } from 'firedrill/node';

async function call(node: string, path: string) {
  const response = await fetch(`http://${node}:8080/${path}`, { method: 'POST' });
  if (!response.ok) throw new Error(await response.text());
  return JSON.parse(await response.text());
}

export default {
  get: ({ node, key }) => call(node, `get?key=${key}`),
  put: ({ node, key, value }) => call(node, `put?key=${key}&value=${value}`),
  cas: ({ node, key, from, to }) => call(node, `cas?key=${key}&from=${from}&value=${to}`),
  notDone: (error) => error.message === 'not the leader' || error.cause?.code === 'ECONNREFUSED',
} satisfies KeyValueAdapter;
