// A program for `firedrill bench`: twenty orders, each of which may go unanswered.
import { setTimeout as sleep } from 'node:timers/promises';

for (let count = 0; count < 20; count++) {
  const answer = fetch(`http://service/item-${count}`, { signal: AbortSignal.timeout(3_000) });
  console.log(await answer.then((response) => response.text()).catch(() => 'no answer'));
  await sleep(200);
}
