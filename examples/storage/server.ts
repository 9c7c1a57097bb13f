// GET and PUT on the store. An error of the disk ends the process, and recovery sorts it out.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { get, put, recover } from './store.ts';

await recover();
let writes = Promise.resolve(true);

createServer(async (request, response) => {
  const key = request.url ?? '';
  if (request.method !== 'PUT') return response.end(JSON.stringify(get(key)));
  const value = await text(request);
  writes = writes.then(() => put(key, value));
  return response.writeHead((await writes) ? 200 : 507).end('null');
}).listen(5432);
