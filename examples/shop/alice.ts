// A customer who pays five orders, and tries again when the bank does not answer.
import { setTimeout as sleep } from 'node:timers/promises';

async function pay(order: string): Promise<void> {
  for (let pauseMs = 20; ; pauseMs = Math.min(2 * pauseMs, 2_000)) {
    try {
      const options = { method: 'POST', body: JSON.stringify({ order }), signal: AbortSignal.timeout(200) };
      if ((await fetch('http://bank:8080/charge', options)).ok) return;
    } catch {
      // Whether the bank has charged it, nobody knows.
    }
    await sleep(pauseMs * (1 + Math.random()));
  }
}

for (let number = 1; number <= 5; number++) {
  await pay(`order-${number}`);
  console.log(`order-${number}`);
  await sleep(50 * Math.random());
}
