// A stand-in for the one endpoint of Stripe that the service calls.
const byKey = new Map();

export default async function stripe(request) {
  if (request.method !== 'POST' || new URL(request.url).pathname !== '/v1/payment_intents') return undefined;
  const description = new URLSearchParams(await request.text()).get('description');
  const key = request.headers.get('idempotency-key') ?? crypto.randomUUID();
  if (!byKey.has(key)) byKey.set(key, { id: `pi_${byKey.size + 1}`, status: 'succeeded', description });
  return Response.json(byKey.get(key));
}
