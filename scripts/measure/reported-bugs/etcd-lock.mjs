// The lock workload on etcd's JSON gateway. Each owner has a lease, and the revision of the answer is its fencing token.
async function call({ node, signal }, path, body) {
  const response = await fetch(`http://${node}:2379/v3/${path}`, {
    method: 'POST',
    body: JSON.stringify(body),
    signal,
  });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

const leaseOf = ({ owner }) => owner.replace(/\D/g, '');

export async function acquire(request) {
  await call(request, 'lease/grant', { ID: leaseOf(request), TTL: 2 });
  const { header } = await call(request, 'lock/lock', { name: btoa('lock'), lease: leaseOf(request) });
  return Number(header.revision);
}

export async function release(request) {
  await call(request, 'lease/revoke', { ID: leaseOf(request) }).catch((error) => {
    if (!error.message.includes('lease not found')) throw error;
  });
}
