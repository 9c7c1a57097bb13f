import { Server } from 'socket.io';

const server = new Server(80, { connectionStateRecovery: {}, pingInterval: 500, pingTimeout: 500 });
server.on('connection', (socket) =>
  socket.on('number', (n, acknowledge) => {
    console.log(n);
    acknowledge(n);
  }),
);
let tick = 0;
setInterval(() => server.emit('tick', ++tick), 250);
