// A program for `firedrill bench`: it answers at once, by TCP and by HTTP.
import http from 'node:http';
import net from 'node:net';

net.createServer((socket) => socket.pipe(socket)).listen(7);
http.createServer((request, response) => response.end(request.url)).listen(80);
