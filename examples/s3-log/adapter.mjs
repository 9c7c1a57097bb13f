async function ask({ node, signal }, method, name) {
  const response = await fetch(`http://${node}:8080/records/${name}`, { method, signal });
  if (response.ok) return response.json();
  throw Object.assign(new Error(await response.text()), { status: response.status });
}

export const append = (request) => ask(request, 'POST', request.value);
export const read = (request) => ask(request, 'GET', request.from);
export const notDone = ({ status }) => status === 409;
