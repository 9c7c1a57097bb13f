import { expect, it } from 'vitest';
import type { Block } from '../../../src/web/record/blocks.ts';
import { dataOf } from '../../../src/web/record/data.ts';
import { type Material, mapValues } from '../../../src/web/record/material.ts';
import { Secrets } from '../../../src/web/record/secrets.ts';
import { withoutUninspected } from '../../../src/web/record/uninspected.ts';

const BLOCK = {
  title: 'POST /a',
  name: undefined,
  status: 200,
  method: 'POST',
  leavesJar: false,
  url: '/a',
  headers: [],
  body: '',
};
const EMPTY = { env: {}, args: [], schema: '', common: new Map(), answers: new Map(), journeys: [] };
const request = (block: Partial<Block>, data = dataOf('', '')): Material => ({
  ...EMPTY,
  journeys: [{ name: 'one', data, blocks: [{ ...BLOCK, ...block }] }],
});
const sending = (type: string, body: string | Buffer) => request({ headers: [['content-type', type]], body });
const textOf = (material: Material) => JSON.stringify(material, (_, each) => (each instanceof Map ? [...each] : each));

/** Each secret has `zqx` or `777` in it, and the word `stays` is none. */
function check(material: Material): void {
  const secrets = new Secrets(material);
  expect(mapValues(material, (value) => value)).toEqual(material);
  for (const replaced of [secrets.groups, []]) {
    const text = textOf(secrets.hide(new Set(replaced)).material);
    expect(text).not.toMatch(/zqx|777/);
    expect(text).toContain('stays');
  }
}

it.each([
  '{"password":{"current":"zqx1","new":["zqx2"]},"note":"stays"}',
  '{"password":"{\\"zqx","note":"stays"}',
  '{"pin":7771,"cvv":777,"phone":7775551234,"card":{"number":7771111111111111},"note":"stays"}',
  '{"accountNumber":"77700005678","address":{"line1":"1 zqx road"},"note":"stays"}',
  JSON.stringify({ data: JSON.stringify({ inner: JSON.stringify({ token: 'zqx"1', note: 'stays' }) }) }),
  '[{"value":"zqx1","name":"password"},{"op":"add","path":"/token","value":"zqx2"},{"value":"stays"}]',
  '{"headers":[["x-api-key","zqx1"],["accept","stays"]],"db.password.new":"zqx2"}',
  '{"query":"mutation($p: String) { a(password: $p) }","variables":{"p":"zqx1","q":"stays"}}',
  '{"yaml":"a: stays\\npassword: zqx1","run":"a --token zqx2","state":"%7B%22token%22%3A%22zqx3%22%7D"}',
  '{"password":"zqx1{{run}}","note":"stays{{run}}"}',
  '{"url":"postgres://ann@server:zqx1@db/stays"}',
  '[{"name":"password","value":"zqx1"},{"name":"colour","value":"stays"}]',
  JSON.stringify({
    query:
      'mutation A($t: String) { a(in: { password: "zqx1", pin: 7771 }, secret: """zqx2""", b: "stays") { token } }',
  }),
  JSON.stringify({ query: 'mutation A($password: String = "zqx1") { a(b: "stays") }' }),
  '<?xml version="1.0"?><a token="zqx1"><s:Password>zqx&amp;2</s:Password><key><![CDATA[zqx3]]></key><b>stays</b></a>',
  '<a><field name="password" value="zqx1"/><field name="note">stays</field></a>',
  '<struct><member><name>password</name><value><string>zqx1</string></value></member><b>stays</b></struct>',
  '{"next":"https://a.test/stays?apiKey=zqx1#access_token=zqx2","form":"a=1&pass=zqx3"}',
  `{"note":"stays shpat_${'zqx1'.repeat(8)} npm_${'zqx1'.repeat(9)}"}`,
])('finds the secrets in %s', (body) => check(sending('', body)));

it('finds secrets in forms, headers and rows', () => {
  check(
    sending('application/x-www-form-urlencoded', 'user%5Bpassword%5D%5Bnew%5D=a;zqx1&j=%7B%22pin%22%3A7771%7D&b=stays'),
  );
  const part = (name: string, text: string) => `--b\nContent-Disposition: form-data; name=${name}\n\n${text}\n`;
  check(sending('multipart/form-data; boundary=b', `${part('password', 'a\n--zqx1')}${part('"b"', 'stays')}--b--`));
  check(
    request({
      headers: [
        ['referer', 'https://a.test/stays?to=%2Fa%3FToken%3Dzqx1'],
        ['x-context', '{"otp":7771}'],
      ],
    }),
  );
  check(
    request({
      headers: [
        ['link', '<https://a.test/stays?sig=zqx1>; rel="next"'],
        ['cookie', 'a=zqx2; b=zqx3'],
      ],
    }),
  );
  check(
    request(
      {},
      dataOf(`COPY public.a (b, c, d) FROM stdin;\n{"pin": 7771}\t\\\\x${'77'.repeat(20)}\tstays\n\\.\n`, ''),
    ),
  );
});

it.each([
  'AccountName=stays;AccountKey=zqx1234567890==',
  'Server=stays;User Id=app;Password=a zqx1;Encrypt=true',
  'Driver={stays};PWD={a;zqx1}',
  "host=stays password='a zqx1'",
  'cache:6380,password=zqx1,name=stays',
  'jdbc:mysql://db/a?Password=zqx1&user=stays',
  'https://zqx1234567890@stays.example.com',
  'postgres://app:zqx1/zqx2@stays/a',
  'app:zqx1@tcp(stays:3306)/a',
])('finds the secret in the connection string %s', (value) => check({ ...EMPTY, env: { STORE: value } }));

it.each([
  ['application/json', '"zqx1"'],
  ['text/csv', 'user,pass\nann,zqx1'],
  ['application/octet-stream', Buffer.from('\0zqx1')],
  ['multipart/form-data; boundary=b', '--b\nContent-Disposition: form-data; name="a"; filename="a"\n\nzqx1\n--b--'],
])('moves a body of the type %s into the file of secrets', (type, body) => {
  const { hidden, routes } = withoutUninspected({ material: sending(type, body), kept: new Map() });
  expect(hidden.material.journeys[0]!.blocks[0]!.body).toMatch(/^<base64 \{\{\$dotenv UNINSPECTED_BODY_1\}\}$/m);
  expect(textOf(hidden.material)).not.toContain('zqx');
  expect(atob(hidden.kept.get('UNINSPECTED_BODY_1')!)).toContain('zqx1');
  expect(routes).toEqual(['POST /a']);
});

it('finds a secret in a table of settings by the name in its row', () => {
  const rows = ['smtp_password\tzqx1', 'title\tstays'];
  check({ ...EMPTY, common: new Map([['settings', { columns: '(name, value)', rows }]]) });
});
