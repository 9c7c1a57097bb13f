// Places an order every three seconds, whether or not the earlier ones were answered.
import { randomUUID } from 'node:crypto';

setInterval(async () => {
  try {
    const response = await fetch(`${process.env.API_URL}/orders/${randomUUID()}`, {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body: '{"product":"mug"}',
      signal: AbortSignal.timeout(15_000),
    });
    await response.text();
  } catch {
    // The shopper gives up.
  }
}, 3_000);
