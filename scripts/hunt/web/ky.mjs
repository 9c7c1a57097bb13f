import ky from 'ky';
import retry from 'p-retry';
import { ask, url } from './ask.mjs';

await ask((json) =>
  retry(
    async () => {
      const response = await ky.post(url, {
        json,
        timeout: 500,
        retry: { limit: 500, methods: ['post'], backoffLimit: 300, retryOnTimeout: true },
      });
      return [response.headers.get('x-seen'), await response.json()];
    },
    { retries: 3 },
  ),
);
