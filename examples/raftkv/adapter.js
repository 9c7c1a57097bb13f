async function call({ node, signal }, method, path, body) {
  // A follower's redirect names the leader's Raft port, which does not speak HTTP.
  const response = await fetch(`http://${node}:8080${path}`, { method, body, signal, redirect: 'manual' });
  const text = await response.text();
  if (response.status === 404 && method === 'GET') return null;
  if (!response.ok) throw new Error(`${response.status} ${text}`);
  return text;
}

export default {
  put: (request) => call(request, 'PUT', `/keys/${request.key}`, request.value),
  get: (request) => call(request, 'GET', `/keys/${request.key}`),
  add: (request) => call(request, 'PUT', `/keys/${request.value}`, '1'),
  list: async (request) => JSON.parse(await call(request, 'GET', '/keys?limit=10000')).keys ?? [],
};
