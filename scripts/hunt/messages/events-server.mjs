import { createServer } from 'node:http';

createServer((request, response) => {
  let n = Number(request.headers['last-event-id'] ?? 0);
  response.writeHead(200, { 'content-type': 'text/event-stream' }).write('retry: 100\n\n');
  // An event leaves in two parts, so that a connection can break between them.
  const timer = setInterval(
    () => response.write(Number.isInteger((n += 0.5)) ? `data: ${n}\n\n` : `id: ${n + 0.5}\n`),
    50,
  );
  response.on('close', () => clearInterval(timer));
}).listen(80);
