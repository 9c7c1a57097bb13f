import { EventSource } from 'eventsource';
import { always } from 'firedrill/node';

const source = new EventSource('http://web/');
let last = 0;
source.onmessage = ({ data }) => {
  always('events follow each other', Number(data) === ++last, { last, data });
  if (last === 8) process.exit();
};
// Its timer for reconnecting keeps no process alive.
setInterval(() => {}, 60_000);
