// A program for `firedrill bench`: it asks so many times, and awaits each answer.
import { connect } from 'node:net';

const [protocol, times] = process.argv.slice(2);
const socket = connect(protocol === 'redis' ? 6379 : 7, 'server');
let answered: (bytes: unknown) => void;
socket.on('data', (bytes) => answered(bytes));

for (let count = 0; count < Number(times); count++) {
  if (protocol === 'http') await (await fetch(`http://server/${count}`)).text();
  else {
    socket.write(protocol === 'redis' ? '*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n' : `${count}`);
    await new Promise((resolve) => (answered = resolve));
  }
}
socket.end();
