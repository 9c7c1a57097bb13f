import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const folder = mkdtempSync(join(tmpdir(), 'firedrill-journeys-'));
// Test files share this module, so the folder lasts as long as their process.
process.once('exit', () => rmSync(folder, { recursive: true }));

/** A service without a database. It has unique e-mail addresses and tags, one seat, and a route that returns the request. */
export const shop = beside(
  'main.mjs',
  `import http from 'node:http'; import { text } from 'node:stream/consumers';
const [users, tags, seats] = [new Map([['root@example.com', 0]]), new Set(), new Set()];
http.createServer(async (request, response) => {
  const { method, url, headers } = request;
  const body = await text(request);
  const json = (status, value, more) => response.writeHead(status, more).end(JSON.stringify(value));
  console.log(JSON.stringify({ method, url, body, user: headers.authorization, cookie: headers.cookie }));
  const { email, name } = body.startsWith('{') ? JSON.parse(body) : {};
  if (url === '/users') return users.has(email) ? json(409, 'taken') : json(201, { id: users.set(email, users.size).size - 1 });
  if (url === '/login') return users.has(email) ? json(200, { token: 't' + users.get(email), id: users.get(email) }, { 'set-cookie': 'sid=s' + users.get(email) + '; Path=/' }) : json(401, 'who?');
  if (url === '/tags') return tags.has(name) ? json(409, 'taken') : json(201, { id: 100 + tags.add(name).size });
  if (url.startsWith('/tags/') && method === 'DELETE') return json(200, tags.delete(url.slice(6)));
  if (url === '/seats') return seats.has(body) ? json(409, 'taken') : json(201, seats.add(body).size);
  if (url === '/enter') return json(303, '', { location: '/echo', 'set-cookie': ['a=1', 'b=2; Path=/private', 'c=3; Max-Age=0'] });
  if (url === '/page') return response.end('<form><input type=hidden value="x&amp;y" name="_csrf">code 4711</form>');
  if (url === '/broken') return console.log('no such table'), json(500, 'oops');
  if (url === '/crash') throw new Error('boom');
  json(200, { method, url, headers, body, now: new Date().toISOString(), list: [{ n: 'a', id: 1 }, { n: 'b', id: 2 }] }, { 'x-id': '7' });
}).listen(3000, '0.0.0.0');`,
);

/** Writes a file beside the service, and returns its path. */
export function beside(name: string, text: string | Buffer): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

export const post = (path: string, body: object, more = ''): string =>
  `POST http://api:3000${path}\nContent-Type: application/json\n${more}\n${JSON.stringify(body)}\n###\n`;
