// Large messages come back whole, over as many connections as it takes.
import assert from 'node:assert';
import WebSocket from 'ws';

let n = 0;
(function go() {
  const socket = new WebSocket('ws://web', { handshakeTimeout: 1000 });
  const watchdog = setTimeout(() => socket.terminate(), 3000);
  const text = () => `${n}`.repeat(5000 * n);
  socket
    .on('error', () => {})
    .on('open', () => socket.send(text()))
    .on('close', () => {
      clearTimeout(watchdog);
      if (n < 6) setTimeout(go, 200);
    });
  socket.on('message', (message) => {
    assert(`${message}` === text());
    if (++n < 6) socket.send(text());
    else socket.close();
  });
})();
