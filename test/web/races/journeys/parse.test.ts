import { describe, expect, it } from 'vitest';
import { parseJourney } from '../../../../src/web/races/journeys/parse.ts';

const TEXT = `@base = http://api:3000

### Log in
// @name login
#@expect   200, 201
post  {{ base }}/login  HTTP/1.1
Content-Type :application/json
 \t
{"a": 1}

###

HTTP/1.1 200 OK

###
{{base}}/users/{{login.response.body.$.user.id}}
    ?page=1
    &size=2
`;

describe('parseJourney', () => {
  it('reads requests with their lines, names and expected statuses', () => {
    expect(parseJourney('tests/shop.http', TEXT)).toMatchObject({
      name: 'shop',
      steps: [
        { line: 6, name: 'login', route: 'POST /login', expected: ['200', '201'], body: ['{"a": 1}'], isWrite: true },
        { line: 16, route: 'GET /users/{{id}}', url: expect.stringMatching(/\?page=1&size=2$/), isWrite: false },
      ],
    });
  });

  it.each(['\r\n', '\r'])('reads a byte order mark and the line end %j', (end) => {
    expect(parseJourney('a.http', `\uFEFF${TEXT.replaceAll('\n', end)}`)).toEqual(parseJourney('a.http', TEXT));
  });

  it.each([
    ['PSOT http://api/', '1:1: PSOT is not an HTTP method'],
    ['GET /users', '1:5: expected a URL'],
    ['GET', '1:1: expected a URL'],
    ['@base http://api\nGET http://api/', '1:1: this variable has no value'],
    ['GET http://api/{{id}}', '1:16: the variable id is not defined'],
    ['GET http://api/{{id', '1:16: {{ is not closed'],
    ['@a = {{b}}\n@b = {{a}}\nGET http://api/{{a}}', '3:16: the variable a is defined by itself'],
    ['# @name a\nGET http://api/{{a.response.body.$.id}}', '2:16: no earlier request is called a'],
    ['# @name a\nGET http://api/\n###\nGET http://api/{{a.response.id}}', '4:16: {{a.response.id}} names no value'],
    ['GET http://api/{{$aadToken}}', '1:16: {{$aadToken}} is not supported'],
    ['GET http://api/{{$randomInt 5 5}}', '1:16: {{$randomInt 5 5}} has no value'],
    ['GET http://api/{{$processEnv FIREDRILL_UNSET}}', 'FIREDRILL_UNSET is not set'],
    ['# @expect ok\nGET http://api/', '1:11: @expect takes statuses'],
    ['# @expects 201\nGET http://api/', '1:1: @expects is not known'],
    ['# @prompt otp\nGET http://api/', '1:1: nobody can answer a prompt'],
    ['POST http://api/\n{"a": 1}', '2:1: expected a header, as in Name: value; put an empty line before the body'],
    ['GET http://api/\nGET http://api/b', '2:1: expected a header, as in Name: value; put ### between'],
    ['GET http://api/\n\nGET http://api/b', '3:1: a request begins inside the body of another'],
    ['POST http://api/\n\n< ./absent.json', '3:3: cannot read absent.json'],
    ['# @setup rows.sql\nGET http://api/', '1:1: @setup needs a host and a file'],
    ['# nothing\n###\n', '1:1: there is no request'],
  ])('rejects %j', (text, message) => {
    expect(() => parseJourney('a.http', text)).toThrow(message);
  });

  it('reports all errors of a file at once', () => {
    expect(() => parseJourney('a.http', 'GET /a\n###\nGET /b')).toThrow(/^a.http:1:5: .*\na.http:3:5: /);
  });
});
