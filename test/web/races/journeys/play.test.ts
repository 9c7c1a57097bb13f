import { describe, expect, it } from 'vitest';
import { openSystem, playJourneys } from '../../../../src/web/init/play.ts';
import { parseJourney } from '../../../../src/web/races/journeys/parse.ts';
import { program } from '../../../programs/node/programs.ts';
import { beside, post, shop } from './shop.ts';

const services = { api: shop };

async function play(text: string, more = {}) {
  const [result] = await playJourneys({ services, ...more }, [{ file: beside('a.http', text), text }]);
  return result!;
}

/** What the service saw of the last request. */
const seen = async (text: string, more = {}) => JSON.parse((await play(text, more)).played.at(-1)!.response.body);

describe('a journey that is played once', () => {
  it('takes values from variables, bodies, headers, cookies and pages', async () => {
    beside('.env', 'KEY="from file"');
    const { url, headers } = await seen(`@base = http://localhost:3000
@query = a b&c
# @name first
POST {{base}}/echo

{"sent": 9007199254740993}
###
# @name login
${post('/login', { email: 'root@example.com' })}
# @name page
GET {{base}}/page
###
@token = {{login.response.body.token}}
GET {{base}}/echo/{{first.response.headers.X-Id}}?q={{%query}}
Authorization: Basic ann:secret
Values: {{token}} {{first.response.body.$.list[?(@.n=='b')].id}} {{first.request.body.$.sent}} {{login.response.cookies.sid}}
Page: {{page.response.body.//input[@name='_csrf']/@value}} {{page.response.body./code (\\d+)/}} {{$dotenv KEY}}`);
    expect(url).toBe('/echo/7?q=a%20b%26c');
    expect(headers).toMatchObject({
      authorization: `Basic ${btoa('ann:secret')}`,
      values: 't0 2 9007199254740993 s0',
      page: 'x&y 4711 from file',
    });
  });

  it('generates values from the seed and from the start time', async () => {
    const text = `@id = {{$guid}}
GET http://api:3000/echo
Ids: {{id}} {{id}} {{$guid}}
Times: {{$randomInt 3 4}} {{$timestamp -1 d}} {{$datetime iso8601 1 y}} {{$datetime "DD.MM.YYYY"}} {{$datetime rfc1123}}`;
    const more = { startTime: '2030-01-02T00:00:00Z' };
    const { headers, now } = await seen(text, more);
    const ids = headers.ids.split(' ');
    expect(ids[0]).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-a[\da-f]{3}-[\da-f]{12}$/);
    expect([ids[0] === ids[1], ids[0] === ids[2]]).toEqual([true, false]);
    expect(headers.times).toMatch(/^3 189345600\d 2031-01-02T00:00:0\S+Z 02\.01\.2030 Wed, 02 Jan 2030 00:00:0\d GMT$/);
    expect(now).toMatch(/^2030-01-02T00:00:0/);
    expect((await seen(text, more)).headers).toEqual(headers);
  });

  it('sends forms, multipart bodies, files and GraphQL as the editor does', async () => {
    beside('raw.txt', '{{raw}}');
    beside('filled.txt', '{{v}}');
    const { played } = await play(`@v = é 1
POST http://api:3000/echo
Content-Type: application/x-www-form-urlencoded
Content-Length: 1

a={{v}}
&b=%41%
###
POST http://api:3000/echo
Content-Type: multipart/form-data; boundary=B

--B
Content-Disposition: form-data; name="f"; filename="f"

< ./raw.txt
<@ ./filled.txt
--B--
###
POST http://api:3000/echo
X-Request-Type: GraphQL

query Q { a }

{"v": 1}`);
    expect(played.at(-1)!.step).toMatchObject({ route: 'POST /echo (a)', isWrite: false });
    expect(played.map(({ response }) => JSON.parse(response.body).body)).toEqual([
      'a=%C3%A9%201&b=%41%25',
      '--B\r\nContent-Disposition: form-data; name="f"; filename="f"\r\n\r\n{{raw}}\r\né 1\r\n--B--\r\n',
      '{"query":"query Q { a }","operationName":"Q","variables":{"v": 1}}',
    ]);
  });

  it('keeps cookies by path and age, and follows redirects unless told not to', async () => {
    const get = (path: string, tag = '') => `${tag}\nGET http://api:3000${path}\n###\n`;
    const { played } = await play(
      `POST http://api:3000/enter\n###\n${get('/private/x')}${get('/echo', '# @no-cookie-jar')}${get('/enter', '# @expect 303')}`,
    );
    const [redirected, later, without] = played.map(({ response }) => JSON.parse(response.body));
    expect([redirected.method, redirected.url, redirected.headers.cookie]).toEqual(['GET', '/echo', 'a=1']);
    expect([later.headers.cookie, without.headers.cookie]).toEqual(['b=2; a=1', undefined]);
    expect(played[3]).toMatchObject({ isExpected: true, response: { status: 303 } });
  });

  it('waits for a slow service that listens on its own localhost, with TLS, chunks and gzip', async () => {
    const api = program(`import https from 'node:https'; import { gzipSync } from 'node:zlib';
setTimeout(() => https.createServer((_, response) => {
  response.setHeader('content-encoding', 'gzip').write(gzipSync('x'.repeat(1e6))); response.end();
}).listen(8443, '127.0.0.1'), 20_000);`);
    const { played } = await play('GET https://localhost:8443/', { services: { api } });
    expect(played[0]!.response.body).toHaveLength(1e6);
  });

  it('lets the localhost of a service lead to an outside host', async () => {
    const entry = program(`import http from 'node:http';
http.createServer(async (_, response) => response.end(await (await fetch('http://localhost:9000/rate')).text())).listen(80);`);
    const outside = { bank: { entry: program(`export default () => new Response('1.5');`), ports: [9_000] } };
    const api = { entry, localhost: { 9000: 'bank' } };
    const { played } = await play('GET http://api/', { services: { api }, outside });
    expect(played[0]!.response.body).toBe('1.5');
  });

  it('goes on after a failure, and says why a request was not sent or the run ended', async () => {
    const { played, failure, logs } = await play(`# @name a
GET http://api:3000/broken
###
GET http://api:3000/{{a.response.body.$.id}}
###
GET http://example.com/
###
GET http://api:3000/crash
###
GET http://api:3000/echo`);
    expect(played.map(({ response }) => response.error ?? response.status)).toEqual([
      500,
      '{{a.response.body.$.id}} is not in the response of line 2: "oops"',
      'the system has no host example.com',
      'the run has ended',
    ]);
    expect(failure).toMatch(/^crash at .*boom/);
    expect(logs('api')).toContain('no such table');
  });

  it("sends a request about one user's object with another user's credentials", async () => {
    const login = `# @name login\n${post('/login', { email: '{{mail}}' })}`;
    const journey = parseJourney(
      'a.http',
      `@mail = {{up.request.body.$.email}}\n# @name up\n${post('/users', { email: '{{$guid}}@x' })}${login}# @name tag\n${post('/tags', { name: '{{$guid}}' })}
PUT http://api:3000/{{login.response.body.$.id}}/{{tag.response.body.$.id}}
Authorization: {{login.response.body.$.token}}`,
    );
    const request = await (await openSystem({ services })).drive((run) => {
      const [owner, actor] = [run.player(0), run.player(1)];
      run.awaitServices();
      for (const player of [owner, actor]) run.play(player, 0, 3);
      return JSON.parse(run.ask(owner.copy().request(journey.steps[3]!, actor)).body);
    }, journey);
    expect(request).toMatchObject({ url: '/2/101', headers: { authorization: 't2', cookie: 'sid=s2' } });
  });
});
