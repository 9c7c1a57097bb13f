import axios from 'axios';
import retry from 'axios-retry';
import { ask, url } from './ask.mjs';

retry(axios, { retries: 500, retryCondition: () => true, retryDelay: () => 300, shouldResetTimeout: true });
await ask(async (body) => {
  const response = await axios.post(url, body, { timeout: 500 });
  return [response.headers['x-seen'], response.data];
});
