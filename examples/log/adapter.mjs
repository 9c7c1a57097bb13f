async function call({ node, signal }, path) {
  const response = await fetch(`http://${node}:8080/${path}`, { method: 'POST', signal });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

export const append = (request) => call(request, `append?value=${request.value}`);
export const read = (request) => call(request, `read?from=${request.from}`);

export const notDone = (error) => error.message === 'not the leader' || error.cause?.code === 'ECONNREFUSED';

export async function state(request) {
  const { role, term, commit, length } = await call(request, 'status');
  return { role, term, commit_number: commit, op_number: length };
}

export async function dump(request) {
  const entries = await call(request, 'local');
  return Object.fromEntries(entries.map(({ offset, value }) => [offset, value]));
}
