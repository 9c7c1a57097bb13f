// Does the operations of the workload on one node. node_modules/firedrill/docs/reference/adapters.md has the rules.
// An operation that throws may or may not have taken effect.

// FILL IN: the port and the requests of your store, or the calls of its client library.
const urlOf = (node, key) => `http://${node}:8000/kv/${key}`;

export async function put({ node, key, value, signal }) {
  const response = await fetch(urlOf(node, key), { method: 'PUT', body: value, signal });
  const text = await response.text();
  if (!response.ok) throw new Error(text);
}

/** Returns the value, or null if the key has none. */
export async function get({ node, key, signal }) {
  const response = await fetch(urlOf(node, key), { signal });
  const text = await response.text();
  if (response.status === 404) return null;
  if (!response.ok) throw new Error(text);
  return text;
}
