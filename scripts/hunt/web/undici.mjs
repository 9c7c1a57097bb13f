import retry from 'p-retry';
import { request } from 'undici';
import { ask, url } from './ask.mjs';

await ask((body) =>
  retry(
    async () => {
      const response = await request(url, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
        headersTimeout: 1000,
      });
      return [response.headers['x-seen'], await response.body.json()];
    },
    { retries: 100, maxTimeout: 1000 },
  ),
);
