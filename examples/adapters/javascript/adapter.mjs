// Does the operations of the workload on one node. firedrill's docs/reference/adapters.md has the rules.
// An operation that throws may or may not have taken effect.

// FILL IN: the port and the requests of your store, or the calls of its client library. Keep the operations of your workload.
async function call(method, path, { node, value, signal }) {
  const response = await fetch(`http://${node}:8000${path}`, { method, body: value, signal });
  const text = await response.text();
  if (response.status === 404 && method === 'GET') return null;
  if (!response.ok) throw new Error(text);
  return text;
}

// WORKLOAD key-value register log
// A store of keys needs put and get. A log needs append and read instead, so delete the other two.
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
// WORKLOAD set
export async function add(request) {
  await call('POST', '/set', request);
}

/** Returns all values, in any order. */
export const list = async (request) => (await call('GET', '/set', request)).split('\n').filter(Boolean);
// WORKLOAD queue
export async function enqueue(request) {
  await call('POST', '/queue', request);
}

/** Returns one message, or null. Ask the node each time, and fetch nothing ahead. */
export async function receive(request) {
  const [value, receipt] = (await call('POST', '/queue/next', request)).split(' ');
  return value === '' ? null : { value, receipt };
}

/** Returns only when the queue has confirmed it. */
export async function acknowledge(request) {
  await call('DELETE', `/queue/${request.receipt}`, request);
}
// WORKLOAD lock
/** Returns false if another owner has the lock. Otherwise it returns a fencing token, or true if your lock has none. */
export const acquire = async (request) => JSON.parse(await call('PUT', `/lock/${request.owner}`, request));

/** Must leave the lock alone if another owner has it. */
export async function release(request) {
  await call('DELETE', `/lock/${request.owner}`, request);
}
// WORKLOAD transactions
/**
 * Does all steps in one transaction. A step is { op: 'append', key, value } or { op: 'read', key }.
 * Returns an item for each step: null for an append, and the key's whole list for a read.
 */
export async function transact(request) {
  const value = request.steps.map(({ op, key, value = '' }) => `${op} ${key} ${value}\n`).join('');
  const lines = (await call('POST', '/transaction', { ...request, value })).split('\n');
  return request.steps.map(({ op }, at) => (op === 'read' ? lines[at].split(' ').filter(Boolean) : null));
}
// WORKLOAD any

// FILL IN: each action concerns request.node, and returns when it is done. Ask whichever member can do it.
export const actions = {
  remove: (request) => call('POST', '/admin/remove', request),
  // If a node joins by itself as it starts, only wait here until it is a member.
  add: (request) => call('POST', '/admin/add', request),
  lead: (request) => call('POST', '/admin/lead', request),
};

// An error for which this returns true fails the run. Throw one if the store gives an answer that it must never give.
// export const wrong = (error) => error instanceof SyntaxError;

// With state: 'adapter' in the config, faults aim at the leader, and the terms and commit numbers are checked.
// export async function state(request) {
//   const { role, term, commit, length } = JSON.parse(await call('GET', '/status', request));
//   return { role, term, commit_number: commit, op_number: length };
// }

// With dump: true in the workload, the nodes' own copies are compared. Return an object of strings, such as { k1: 'v7' }.
// export const dump = async (request) => JSON.parse(await call('GET', '/local', request));
