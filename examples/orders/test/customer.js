// Places two orders, and waits until they are paid. It repeats what fails, and gives up waiting after five minutes.
import { setTimeout as sleep } from 'node:timers/promises';

const [name] = process.argv.slice(2);
const ids = [`${name}-1`, `${name}-2`];

async function ask(id, options) {
  try {
    const response = await fetch(`${process.env.API_URL}/orders/${id}`, {
      ...options,
      signal: AbortSignal.timeout(15_000),
    });
    const body = await response.json();
    return response.ok ? body : null;
  } catch {
    return null;
  }
}

for (const id of ids) {
  await sleep(Math.random() * 50);
  const order = { method: 'PUT', headers: { 'content-type': 'application/json' }, body: '{"product":"mug"}' };
  while (!(await ask(id, order))) await sleep(500);
}

let waitedMs = 0;
for (const id of ids) {
  while (waitedMs < 300_000 && !(await ask(id))?.paid) {
    const pauseMs = Math.max(50, waitedMs / 2);
    waitedMs += pauseMs;
    await sleep(pauseMs);
  }
}
