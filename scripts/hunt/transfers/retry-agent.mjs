// A download that is resumed may fail, but must neither hang nor differ.
import { always, sometimes } from 'firedrill/node';
import { Agent, RetryAgent, request } from 'undici';
import { CONTENT } from './content.mjs';

const dispatcher = new RetryAgent(new Agent({ bodyTimeout: 5000, headersTimeout: 5000 }), {
  maxRetries: 20,
  minTimeout: 50,
});
const text = await request('http://web/', { dispatcher })
  .then(({ body }) => body.text())
  .catch(() => null);
sometimes('it arrives', text !== null);
always('the download is the file', text === null || text === String(CONTENT), text?.length);
