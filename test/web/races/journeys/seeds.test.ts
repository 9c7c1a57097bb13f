import { describe, expect, it } from 'vitest';
import { defineSystem, explore, replay, type SystemDefinition } from '../../../../src/library/node.ts';
import { folder, program } from '../../../programs/node/programs.ts';
import { beside, post, shop } from './shop.ts';

const SHOP = [
  post('/users', { email: 'ann@example.com', password: 'secret' }),
  `# @name login\n${post('/login', { email: 'ann@example.com' })}`,
  post('/tags', { colour: 'red', name: 'news' }, 'Authorization: {{login.response.body.$.token}}\n'),
  post('/seats', { seat: 4 }),
  'DELETE http://api:3000/tags/news\n###\n',
  post('/login', { email: 'root@example.com' }),
].join('');

const systemWith = (text: string, more: Partial<SystemDefinition> = {}) =>
  defineSystem({ services: { api: shop }, journeys: [beside('shop.http', text)], ...more });

async function requestsOf(system: ReturnType<typeof defineSystem>, seed = 1) {
  const { logs, verdict } = await replay(system, seed);
  expect(verdict).toBe('passed');
  return logs('api').map((line) => JSON.parse(line));
}

describe('journeys as the workload of seeds', () => {
  it('gives each user fresh values where the service needs them, and shares the rest', async () => {
    const requests = await requestsOf(systemWith(SHOP, { faults: [] }));
    const at = (path: string, key = 'body') =>
      requests.filter(({ url }) => url.startsWith(path)).map((each) => each[key]);
    const emails = ['ann', 'annxb', 'annxc'].map((name) => `${name}@example.com`);
    expect(at('/users').sort()).toEqual(emails.map((email) => JSON.stringify({ email, password: 'secret' })));
    const logins = at('/login').map((body) => JSON.parse(body).email);
    expect(logins.sort()).toEqual([...emails, ...Array(3).fill('root@example.com')]);
    expect(at('/tags').filter(Boolean).sort()).toEqual(
      ['news', 'newsxb', 'newsxc'].map((name) => JSON.stringify({ colour: 'red', name })),
    );
    expect(at('/tags/', 'url').sort()).toEqual(['/tags/news', '/tags/newsxb', '/tags/newsxc']);
    expect(at('/tags', 'user').filter(Boolean).sort()).toEqual(['t1', 't2', 't3']);
    expect(at('/seats')).toEqual(Array(3).fill('{"seat":4}'));
  });

  it('passes under faults, also of the users, with the same hash each time', async () => {
    const more = { checks: true, clientFaults: ['process.crash', 'process.pause'], episodes: 2 } as const;
    const [one, other] = [
      await explore(systemWith(SHOP, more), { seeds: 12 }),
      await explore(systemWith(SHOP, more), { seeds: 12 }),
    ];
    expect(one.passed).toBeGreaterThan(9);
    expect(other.hash).toBe(one.hash);
    // What was tried in order to learn the fresh values is no error of the service.
    expect(one.firstRunErrors).toEqual([]);
  });

  it('finds a race between its users, and names the line of the journey', async () => {
    const api = program(`import http from 'node:http'; import { always } from 'firedrill/probes'; let sold = 0;
http.createServer(async (_, response) => {
  if (sold > 0) return response.writeHead(409).end();
  await new Promise((done) => setTimeout(done, 5));
  always('one seat', ++sold === 1); response.end();
}).listen(80);`);
    const system = systemWith('\nPOST http://api/seat', { services: { api } });
    await expect(explore(system, { seeds: 10, reports: folder() })).rejects.toThrow(
      /fails: one seat[\s\S]*shop\.http:2/,
    );
  });

  it('takes several journeys in turn', async () => {
    const journeys = ['a', 'b'].map((name) => beside(`${name}.http`, `GET http://api:3000/${name}`));
    const system = defineSystem({ services: { api: shop }, journeys, users: 1, faults: [] });
    const requests = [...(await requestsOf(system, 1)), ...(await requestsOf(system, 2))];
    expect(requests.map(({ url }) => url).sort()).toEqual(['/a', '/b']);
  });

  it.each([
    [
      '\nGET http://api:3000/broken',
      /shop\.http:2: the journey fails without faults: .* 500.*\n.*oops[\s\S]*no such table/,
    ],
    ['# @expect 201\nGET http://api:3000/echo', /shop\.http:2: .* is answered with 200, not 201/],
    ['GET http://api:3001/', /cannot connect to api:3001 \(ECONNREFUSED\)\n.*api listens on 3000/],
    ['GET http://api:3000/crash', /shop\.http:1: .*\n.*the run ended with: crash at .*boom/],
  ])('never passes when %j fails without faults', async (text, message) => {
    await expect(explore(systemWith(text))).rejects.toThrow(message);
  });

  it('says why a service never listens', async () => {
    const api = program(`console.error(new Error('no secret')); process.exit(1);`);
    await expect(explore(systemWith('GET http://localhost:3000/', { services: { api } }))).rejects.toThrow(
      /no service listens on this port[\s\S]*api printed: Error: no secret/,
    );
  });

  it.each([
    [{ journeys: 'a.http' }, 'defineSystem: journeys: '],
    [{ journeys: ['absent.http'] }, 'cannot read the journey absent.http'],
    [{ users: 0 }, 'defineSystem: users: '],
    [{ startTime: '2030-01-01T10:00' }, 'defineSystem: startTime: expected a Date'],
    [{ clients: { 'user-1': shop } }, 'the host name user-1 belongs to a user'],
  ])('rejects %j', async (more, message) => {
    await expect(explore(systemWith(SHOP, more as object))).rejects.toThrow(message);
  });
});
