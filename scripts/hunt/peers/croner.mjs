// A protected job never overlaps itself, whatever the clock does.
import { setTimeout as sleep } from 'node:timers/promises';
import { Cron } from 'croner';
import { always } from 'firedrill/node';

let running = 0;
new Cron('* * * * * *', { protect: true }, async () => {
  always('one at a time', ++running === 1);
  await sleep(1500 * Math.random());
  running--;
});
