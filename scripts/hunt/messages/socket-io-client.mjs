// With `retries` each message arrives at least once, and a session that was recovered has missed nothing.
import { setTimeout as sleep } from 'node:timers/promises';
import { always } from 'firedrill/node';
import { io } from 'socket.io-client';

const socket = io('http://web', { retries: 1000, ackTimeout: 400, reconnectionDelay: 200, timeout: 2000 });
let last = null;
socket.on('connect', () => {
  if (!socket.recovered) last = null;
});
// Events that came before `connect` are told just ahead of it.
socket.on('tick', (tick) =>
  queueMicrotask(() => {
    always('ticks follow each other', last === null || tick === last + 1, { last, tick });
    last = tick;
  }),
);
await Promise.all(
  [1, 2, 3, 4, 5, 6].map(async (n) => {
    await sleep(200 * n);
    always('its own answer', (await socket.emitWithAck('number', n)) === n);
    console.log(n);
  }),
);
process.exit();
