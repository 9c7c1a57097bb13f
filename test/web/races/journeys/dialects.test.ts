import { join } from 'node:path';
import { expect, it } from 'vitest';
import { masked } from '../../../../src/plan/secrets/masking.ts';
import { dotenvOf, parseDotenv } from '../../../../src/system/definition/dotenv.ts';
import { parseJourney } from '../../../../src/web/races/journeys/parse.ts';
import { Player } from '../../../../src/web/races/journeys/player.ts';
import { userProject } from '../../../support/user-project.ts';

/** The last request of a file, when each one before it was answered with `{"id":7}`. */
function sent(text: string, files: Record<string, string> = {}) {
  const journey = parseJourney(join(userProject(files), 'a.http'), text);
  const player = new Player({ journey, fresh: [], seed: 1, unixMs: () => 0 }, 0);
  const requests = journey.steps.map((step) => {
    const request = player.request(step);
    player.accept(step, request, { status: 200, headers: [['x-id', '8']], body: '{"id":7}' });
    return { ...step, ...request, headers: Object.fromEntries(request.headers), body: String(request.body) };
  });
  return requests.at(-1)!;
}

const POST = 'POST http://api/\nContent-Type: application/json\n\n';
const QUERY = 'mutation Add {\n\n  add { ...F }\n}\n\nfragment F on T { id }';
const OF_QUERY = {
  method: 'POST',
  isWrite: true,
  body: JSON.stringify({ query: QUERY, operationName: 'Add', variables: { a: 1 } }),
};

it.each([
  [`${POST}{}\n\n<> 2026-01-05.200.json\n>>! out.json\n/*\nnote\n*/\nHTTP/1.1 200 OK\n\n{"a":1}`, { body: '{}' }],
  ['GET http://api/\n?? status == 404', { url: 'http://api/', expected: ['404'] }],
  [
    `${POST}{}\n> {%\nclient.test("a", function() {\nclient.assert(response.status === 201, "b");\n});\n%}`,
    { body: '{}', expected: ['201'] },
  ],
  [
    `${POST}> {% client.global.set("a", response.body.id); client.global.set('b', response.headers.valueOf("X-Id")) %}\n###\nhttp://api/{{a}}/{{b}}`,
    { url: 'http://api/7/8' },
  ],
  [
    '# @name a\nhttp://api/\n###\n# @ref a\nhttp://api/{{a.id}}\n###\n# @disabled\nhttp://api/',
    { url: 'http://api/7' },
  ],
  [`${POST}{}\nHTTP/1.1 201 Created\n\n{}\n??status == 201`, { body: '{}', expected: ['201'] }],
  ['POST http://api/\nContent-Type: text/xml\n\n<a/>\n/*\nnote\n*/\nHTTP/1.1 200 OK\n\n<b/>', { body: '<a/>' }],
  ['@a = 1\n/*\n@a = 2\n# @disabled\n*/\nGET /{{a}}\nHost: api:8443', { url: 'https://api:8443/1' }],
  ['GET http://api/\nAuthorization: Basic :a', { headers: { Authorization: `Basic ${btoa(':a')}` } }],
  ['GRAPHQL http://api/\n\n{ a } # b\n\n{"a":1}', { body: '{"query":"{ a } # b","variables":{"a":1}}' }],
  ['GET localhost:3000\n  /a?\n  b=1&\n  c=2', { url: 'http://localhost:3000/a?b=1&c=2' }],
  ['@host = http://api\n# @noRedirect\nGET /a', { url: 'http://api/a', followsRedirects: false }],
  ['GET http://ann:a%40b@api/', { headers: { Authorization: `Basic ${btoa('ann:a@b')}` } }],
  [
    'POST http://api/\nContent-Type: application/x-www-form-urlencoded\n\na = 1 &\nb = x %+ y',
    { body: 'a=1&b=x%20%2B%20y' },
  ],
  ['POST http://api/\nContent-Type: text/markdown\n\n> quoted\n===', { body: '> quoted\n===' }],
  [`POST http://api/\nX-Request-Type: GraphQL\n\n${QUERY}\n\n{"a":1}`, OF_QUERY],
  [`GRAPHQL http://api/\n\n${QUERY}\n\n{"a":1}`, OF_QUERY],
  [`${POST}${QUERY}\n{"a":1}`, OF_QUERY],
])('reads %j', (text, expected) => {
  expect(sent(text)).toMatchObject(expected);
});

const chain = (length: number, times: number) =>
  `@v0 = x\n${Array.from({ length }, (_, at) => `@v${at + 1} = ${`{{v${at}}}`.repeat(times)}\n`).join('')}${POST}{{v${length}}}`;

it.each([
  [':6:3: a response handler may only', `${POST}{}\n> {%\n  if (a) client.global.set("a", response.body.id)\n%}`],
  [':5:1: a response handler in a file', `${POST}{}\n> ./handler.js`],
  [":5:1: of httpYac's assertions", `${POST}{}\n?? body id == 7`],
  [':5:1: scripts of httpYac', `${POST}{}\n{{\n  exports.a = 1;\n}}`],
  [':1:1: scripts of httpYac and pre-request', `< {% request.variables.set("a", 1) %}\n${POST}`],
  [':1:1: this assertion or handler follows no request', `?? status == 200\n###\n${POST}`],
  [':3:1: only HTTP', 'GET http://api/\n\nWS ws://api/'],
  [':4:1: a request begins', 'GET http://api/\n\nHTTP/1.1 200 OK\nGET http://api/'],
  [':4:12: editors differ on whether a is drawn', '@a = {{$uuid}}\nhttp://api/{{a}}\n###\nhttp://api/{{a}}'],
  [':1:1: @loop of httpYac', `# @loop for 3\n${POST}`],
  [':2:1: a has another value', `@a = 1\n@a = 2\n${POST}{{$uuid}}`],
  [':2:1: this kind of authorization', 'GET http://api/\nAuthorization: openid password'],
  ['nested deeper than the limit of 500', POST + '['.repeat(5_000) + ']'.repeat(5_000)],
  ['beyond the limit of 16 MB', chain(32, 2)],
  ['nested more than 500 deep', chain(20_000, 1)],
])('rejects a file with %j', (message, text) => {
  expect(() => sent(text)).toThrow(message);
});

it('reads the environments of JetBrains, and does not guess which one is meant', () => {
  const files = {
    'http-client.env.json': '{"$shared":{"v":1},"dev":{"to":{"host":"api"},"a":""},"prod":{"to":{"host":"b"}}}',
    'http-client.private.env.json': '{"dev":{"a":"madeUp123"}}',
  };
  const text = 'GET {{to.host}}:81/{{v}}/{{a}}';
  expect(masked(sent(`# @env dev\n${text}`, files).url)).toBe('http://api:81/1/<secret:a>');
  expect(() => sent(`# @env deb\n${text}`, files)).toThrow('has no environment deb');
  expect(() => sent(text, files)).toThrow('choose one of dev, prod');
});

it.each(['\uFEFFPLAN={"a":2}\r\n', 'PLAN="{"a":2}"', 'PLAN: {"a":2}'])('reads the .env file %j', (text) => {
  expect(sent(`${POST}{{$dotenv PLAN}}`, { '.env': text }).body).toBe('{"a":2}');
});

it('writes a .env file that gives the same values again', () => {
  const variables = { A: 'a\r\nb', B: `a'b"c\`d`, C: ' a#\\n', D: '"a"' };
  expect(parseDotenv(dotenvOf(variables))).toEqual(variables);
});
