import { WebSocketServer } from 'ws';

new WebSocketServer({ port: 80, perMessageDeflate: true }).on('connection', (socket) =>
  socket.on('error', () => {}).on('message', (message) => socket.send(message)),
);
