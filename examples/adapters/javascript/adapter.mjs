// Does the operations of the workload on one node. node_modules/firedrill/docs/reference/adapters.md has the rules.
// An operation that throws may or may not have taken effect.

// FILL IN: the port and the requests of your store, or the calls of its client library. Keep the two operations of your workload.
async function call(method, path, { node, value, signal }) {
  const response = await fetch(`http://${node}:8000${path}`, { method, body: value, signal });
  const text = await response.text();
  if (response.status === 404 && method === 'GET') return null;
  if (!response.ok) throw new Error(text);
  return text;
}

export async function put(request) {
  await call('PUT', `/kv/${request.key}`, request);
}

/** Returns the value, or null if the key has none. */
export const get = (request) => call('GET', `/kv/${request.key}`, request);

/** Returns the entry's offset, or nothing if your log does not report it. */
export const append = async (request) => Number(await call('POST', '/log', request));

/** Returns the next entries from the offset `from` on. The list is empty only at the end of the log. */
export async function read(request) {
  const values = (await call('GET', `/log/${request.from}`, request)).split('\n').filter(Boolean);
  return values.map((value, index) => ({ offset: request.from + index, value }));
}
