import { ConstantBackoff, handleAll, retry, TimeoutStrategy, timeout, wrap } from 'cockatiel';
import jwt from 'jsonwebtoken';
import { ask, url } from './ask.mjs';

const policy = wrap(
  retry(handleAll, { maxAttempts: 100, backoff: new ConstantBackoff(500) }),
  timeout(1000, TimeoutStrategy.Aggressive),
);
const headers = { authorization: jwt.sign({ seen: 'yes' }, 'word') };
await ask(({ n }) =>
  policy.execute(async ({ signal }) => {
    const body = new FormData();
    body.set('n', new Blob([n]));
    const response = await fetch(url, { method: 'POST', headers, body, signal });
    return [response.headers.get('x-seen'), await response.json()];
  }),
);
