import got from 'got';
import { ask, url } from './ask.mjs';

await ask(async (json) => {
  const response = await got.post(url, {
    json,
    responseType: 'json',
    timeout: { request: 500 },
    retry: { limit: 500, methods: ['POST'], backoffLimit: 300 },
  });
  return [response.headers['x-seen'], response.body];
});
