/** A value with a secret's name is masked in every format, wherever it is nested and whatever it looks like. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { XMLBuilder } from 'fast-xml-parser';
import { stringify as ini } from 'ini';
import { stringify as toml } from 'smol-toml';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { stringify as yaml } from 'yaml';
import { isSameCircumstance, isSameMessage } from '../../src/campaign/known-failures/identity/later-secrets.ts';
import { CampaignStore } from '../../src/campaign/storage/database/campaign-store.ts';
import { emptyRecords, packRuns, unpackRuns } from '../../src/commands/gate/records.ts';
import { writeShard } from '../../src/commands/gate/shard-file.ts';
import { writePrinted } from '../../src/plan/circumstance.ts';
import { writeWhole } from '../../src/plan/input/write-file.ts';
import { kindOfLine } from '../../src/plan/line-kinds.ts';
import { messageOf } from '../../src/plan/messages.ts';
import { declareFile } from '../../src/plan/secrets/files.ts';
import { declareSecret, forgetSecrets, MASK, masked } from '../../src/plan/secrets/masking.ts';
import { declareSecretsOf } from '../../src/system/definition/secrets.ts';
import { passedRow, SPEC } from '../campaign/store/rows.ts';

beforeEach(forgetSecrets);

const declare = (file: string, text: string) => declareFile(`/app/${file}`, Buffer.from(text));
const printed = (text: string) =>
  text
    .split('\n')
    .map((line) => masked(`setting: ${line}`))
    .join('\n');

/** Only the secrets have these letters. */
const LEAK = /qz|zq/i;
const NAMES = fc.constantFrom('password', 'token', 'api_key', 'clientSecret', 'DB_PASS', 'requirepass', 'auth-token');
const valuesWith = (signs: string) =>
  fc
    .tuple(
      fc.constantFrom('', ...signs.replace(' ', '')),
      fc.constantFrom('qzqz', 'QZQZ', 'qZ7q'),
      fc.string({ unit: fc.constantFrom(...signs, 'a', '7'), maxLength: 3 }),
      fc.constantFrom('zqzq', 'ZQZQ', 'zq9=='),
    )
    .map((parts) => parts.join(''));
const ANY_VALUE = valuesWith(' /$%#;,:=&<>{}[]()"\'\\`*!@-ä');
const BARE_VALUE = valuesWith(' /$%+*!@.ä');
const RUNS = { seed: 1, numRuns: 60 };

function expectMasked(file: string, text: string, value: string): void {
  forgetSecrets();
  declare(file, text);
  expect(printed(`${text}\nlogin with ${value} failed\n${JSON.stringify({ value })}`), text).not.toMatch(LEAK);
  expect(masked('role="follower"'), text).toBe('role="follower"');
}

const PLACES: ((name: string, value: string) => object)[] = [
  (name, value) => ({ [name]: value, role: 'follower' }),
  (name, value) => ({ authorization: { role: 'follower', inner: { [name]: value } } }),
  (name, value) => ({ [name]: [value] }),
  (name, value) => ({ [name]: { value } }),
  (name, value) => ({ property: { name, value } }),
  (_, value) => ({ passwords: { alice: value } }),
  (name, value) => ({ peers: [{ [name]: value, role: 'follower' }] }),
];

it.each<[string, (data: object) => string]>([
  ['a.json', (data) => JSON.stringify(data)],
  ['json.conf', (data) => JSON.stringify(data, null, 2)],
  ['plain.yaml', (data) => yaml(data)],
  ['flow.yml', (data) => yaml(data, { collectionStyle: 'flow' })],
  ['quoted.yaml', (data) => yaml(data, { defaultStringType: 'QUOTE_SINGLE' })],
  ['block.yaml', (data) => yaml(data, { defaultStringType: 'BLOCK_LITERAL', defaultKeyType: 'PLAIN' })],
  ['a.toml', (data) => toml(data)],
  ['a.ini', (data) => ini(data)],
  ['a.xml', (data) => new XMLBuilder({ format: true }).build({ settings: data })],
])('masks generated secrets in %s', async (file, write) => {
  const check = (place: (typeof PLACES)[number], name: string, value: string) =>
    expectMasked(file, write(place(name, value)), value);
  await fc.assert(fc.property(fc.constantFrom(...PLACES), NAMES, ANY_VALUE, check), RUNS);
});

it.each([
  'SETTING',
  'SETTING # rotate this\r\nrole = follower',
  'authorization {\n  SETTING\n  role: follower\n}',
  'authorization { SETTING }',
  'users = [{SETTING, role: follower}, {role: follower}]',
  'server { role follower; SETTING; }',
  'peers:\n  - SETTING\n    role: follower',
])('masks generated secrets in the unknown format %j', async (layout) => {
  const spellings = fc.oneof(
    BARE_VALUE.map((value) => ({ value, text: value })),
    BARE_VALUE.map((value) => ({ value, text: `'${value}'` })),
    ANY_VALUE.map((value) => ({ value, text: JSON.stringify(value) })),
  );
  const property = fc.property(
    NAMES,
    fc.constantFrom(': ', ':', '=', ' = ', ' ', '\t'),
    spellings,
    (name, sign, { value, text }) =>
      expectMasked(
        'a.conf',
        layout.replace('SETTING', () => name + sign + text),
        value,
      ),
  );
  await fc.assert(property, RUNS);
});

it.each([
  ['a.conf', 'secret: |\n  qzqz first\n  second zqzq\nrole: follower', 'qzqz first\nsecond zqzq'],
  ['a.conf', 'tokens:\n- qzqzqzqz\n- "zqzq zqzq"', 'zqzq zqzq'],
  ['a.conf', 'tokens = [\n "qzqzqzqz",\n "zq]zqzq"\n]', 'zq]zqzq'],
  ['a.conf', '# password = qzFormer123', 'qzFormer123'],
  ['a.conf', 'password = #qzqzqz', '#qzqzqz'],
  ['a.conf', 'requirepass qzqz', ''],
  ['a.conf', 'key = QZ7F3A9C21QZ', 'QZ7F3A9C21QZ'],
  ['a.hcl', 'token = <<EOT\nqzqz zqzq\nEOT', 'qzqz zqzq'],
  ['a.config', '[{rabbit, [{default_pass, <<"qzqzqzqz">>}]}].', 'qzqzqzqz'],
  ['a.properties', 'ssl.key.password=qz\\:qz #zq\\\n  zqzqzqzq', 'qz:qz #zqzqzqzqzq'],
  ['a.yaml', 'a: &x qzqzqzqz\npassword: *x\nloop: &y [*y]', 'qzqzqzqz'],
  ['a.yaml', 'args: [--password, qzqzqzqz]', 'qzqzqzqz'],
  ['a.yaml', `password: $\{FROM_ENV:qzqzqzqz}`, 'qzqzqzqz'],
  ['a.toml', '{{ if .x }}\npassword = "qzqzqzqz"', 'qzqzqzqz'],
  ['a.xml', '<a><entry key="db.password">qzqzqzqz</entry><b token="zqzq&amp;zq"/></a>', 'zqzq&zq'],
  ['.env', 'export TOKEN=qzqzqzqz#note', 'qzqzqzqz'],
  ['.netrc', 'machine a login b password qzqz7zqzq7 account c', 'qzqz7zqzq7'],
  ['a.sh', "PASSWORD='$qz zq'\necho 'auth { token: qzqz7zqzq7 }' >a.conf", '$qz zq'],
  ['a.hcl', 'acl {\n  tokens {\n    agent = "qzqzqzqz"\n  }\n}', 'qzqzqzqz'],
  ['.netrc', 'machine a login b password qzqzqzqz account c', 'qzqzqzqz'],
  ['a.cfg', 'userlist all\n  user admin insecure-password qzqzqzqz', 'qzqzqzqz'],
  ['a.edn', '{:user "a" :password "qzqz zqzq"}', 'qzqz zqzq'],
  ['a.conf', 'redis(password("qzqzqzqz"));', 'qzqzqzqz'],
  ['a.conf', 'rootpw qzqzqzqz', 'qzqzqzqz'],
  ['a.properties', 'tokens[0]=qzqzqzqz', 'qzqzqzqz'],
  ['a.yaml', 'Authorization: Basic qzqzqzqz', 'qzqzqzqz'],
  ['.env', 'API_KEY_PROD=QZQZQZQZ', 'QZQZQZQZ'],
  ['vm.args', '-setcookie qzqzqzqz', 'qzqzqzqz'],
  ['db-password', 'qzqz and zqzq', 'qzqz and zqzq'],
])('masks the secret of %s in %j', expectMasked);

it('masks a variable with any name that counts in a file', () => {
  declareSecretsOf('log', {
    services: { n1: { command: ['a', '--psk', 'zqzqzqzq'], env: { TLS_PSK: 'qzqzqzqz', CREDS: '/etc/login' } } },
  });
  expect(masked('got qzqzqzqz zqzqzqzq from /etc/login')).toBe('got <secret:TLS_PSK> <secret:psk> from /etc/login');
});

it('masks the settings inside a variable', () => {
  declareSecretsOf('log', { services: { n1: { command: ['a'], env: { CONFIG: 'auth { token: qzqzqzqz }' } } } });
  expect(masked('got qzqzqzqz')).toBe('got <secret:CONFIG>');
});

it.each([
  ['use_password: true\ntoken: 1\nsecret: ""', 'password=true token=1'],
  ['token: 3000\nsecret: auto', 'timeout=3000 mode="auto"'],
  ['password: /run/secrets/db\ncredentials: user.creds', 'opens /run/secrets/db and /app/user.creds'],
  [`password: $DB_PASSWORD\ntoken: $\{OTHER}`, `echo $DB_PASSWORD $\{OTHER}`],
  ['timeKey: timestamp\nauthorizer: AllowAllAuthorizer', 'timestamp of AllowAllAuthorizer'],
  ['secret:\n  name: replicated\n  owner: operators', 'replicated by operators'],
  ['# The password protects\nhelp: "a wrong token: rejected"', 'protects rejected'],
  ['a: "enter the password " + entered + "twice"\ntoken_bucket: adaptive', 'a + entered + adaptive'],
  ['tokens { type = "replicated" }\n# the login and password rejected', 'replicated rejected'],
  ['private_key: |\n  -----BEGIN PRIVATE KEY-----\n  qzqzqzqz', '-----BEGIN PRIVATE KEY-----'],
])('the settings %j garble no output', (text, output) => {
  declare('a.yaml', text);
  expect(masked(output)).toBe(output);
});

it('a failure that was accepted before its secret was known is still the same', async () => {
  const property = fc.property(BARE_VALUE, (value) => {
    forgetSecrets();
    declare('a.conf', `password = ${value}`);
    const line = `login ${value} was rejected by the peer that leads the cluster in this term`;
    const other = line.replace('was', 'never');
    const circumstanceOf = (text: string) => writePrinted(kindOfLine(text.replace(MASK, '0')));
    for (const now of [line, other]) {
      expect(isSameMessage(messageOf(line), messageOf(masked(now)))).toBe(now === line);
      expect(isSameCircumstance(circumstanceOf(line), circumstanceOf(masked(now)))).toBe(now === line);
    }
  });
  await fc.assert(property, RUNS);
});

it('a gate still knows a scenario whose name has the word of a password', () => {
  declareSecret('KEY', 'replication');
  const runs = [{ run: { scenario: 'replication-lag', failures: [{ key: { scenario: 'replication-lag' } }] } }];
  expect(unpackRuns(packRuns(runs as never))).toEqual(runs);
});

it('searches what is written, and names a file whose plan has a secret', () => {
  const folder = mkdtempSync(join(tmpdir(), 'secrets-'));
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => {
    stderr.mockRestore();
    rmSync(folder, { recursive: true });
  });
  declareSecret('KEY', 'qzQzqzQz');
  const path = join(folder, 'a.json');
  writeWhole(path, JSON.stringify({ qzQzqzQz: btoa('qzQzqzQz') }));
  expect(readFileSync(path, 'utf8')).toBe('{"<secret:KEY>":"<secret:KEY>"}');
  expect(stderr).not.toHaveBeenCalled();
  const result = { plan: { faults: [], seed: 1, cluster: {}, command: 'login qzQzqzQz' }, note: 'qzQzqzQz' };
  writeWhole(path, JSON.stringify(result));
  expect(stderr.mock.calls.join()).toMatch(/do not publish .*a\.json.*<secret:KEY>/);
  expect(unpackRuns(packRuns([{ result }] as never))).toEqual([{ result: { ...result, note: '<secret:KEY>' } }]);
  stderr.mockClear();
  const store = CampaignStore.open(join(folder, 'a.db'));
  const rows = [0, 1].map((index) => passedRow(index, { planJson: JSON.stringify(result.plan) }));
  store.putRuns(store.create(SPEC), rows);
  store.close();
  const settled = { 0: packRuns([{ result }] as never) };
  writeShard(folder, {}, { ...emptyRecords({ index: 0, count: 2 }, '', false), settled });
  expect(stderr.mock.calls.join().match(/[\w.-]+(?=": it has)/g)).toEqual(['a.db', 'shard-1-of-2.json.gz']);
});

it.each([
  ['init.sql', "CREATE USER repl WITH PASSWORD 'qzqzplain';", 'qzqzplain'],
  ['users.sql', "create user 'repl'@'%' identified by 'qzqzplain';", 'qzqzplain'],
  ['settings.mjs', "export default { hosts: ['a', 'b'], password: 'qz7-pw-8841-zq' };", 'qz7-pw-8841-zq'],
  ['settings.ts', 'const token = process.env.PEER_TOKEN ?? "qz7-pw-8841-zq";', 'qz7-pw-8841-zq'],
  ['typed.ts', "export const API_KEY: string = 'qz7-pw-8841-zq';", 'qz7-pw-8841-zq'],
  ['headers.js', "const headers = { 'x-api-key': 'qz7-pw-8841-zq' };", 'qz7-pw-8841-zq'],
  ['words.js', "const ADMIN_PASSWORD = 'qzqz-otter-bicycle';", 'qzqz-otter-bicycle'],
  ['local.py', "API_KEY = os.environ.get('API_KEY', 'qz7-pw-8841-zq')", 'qz7-pw-8841-zq'],
  ['settings.py', "DB = {'url': 'postgres://app:qzqzplain@db/app'}", 'qzqzplain'],
])('a literal in the code of %s is a secret', (file, text, value) => {
  declare(file, text);
  expect(printed(value)).not.toMatch(LEAK);
});

it('the labels and expressions of code are no secrets', () => {
  declare('form.js', "const labels = { password: 'Your password', token: 'invalid' }; const secret = read2Secrets();");
  expect(masked('Your password is invalid in read2Secrets()')).toBe('Your password is invalid in read2Secrets()');
});

it('a secret is masked in JSON that other JSON quotes', () => {
  declareSecret('DB_PASSWORD', 'qz"qz\\zq');
  const quoted = [1, 2, 3, 4].reduce((text) => JSON.stringify({ text }), 'qz"qz\\zq');
  expect(masked(quoted)).not.toMatch(LEAK);
});

const LONG_KEY = `${'Ab3'.repeat(19)}qzqz7Kd81mPw0zq`;

it.each([
  ['quoted by a shell', "qz'qz-anybody-zq", "'qz'\\''qz-anybody-zq'"],
  ['as bytes of Python', 'qzüqz-sommer-zq', "b'qz\\xc3\\xbcqz-sommer-zq'"],
  ['on the second line of a phrase', 'one two three four five qzqz nimble zqzq', " 'qzqz nimble zqzq'"],
  ['on the second line of its base64', LONG_KEY, btoa(LONG_KEY).slice(76)],
])('a secret is masked %s', (_, secret, line) => {
  declareSecret('PASSWORD', secret);
  expect(masked(line).replace(MASK, '')).toMatch(/^[b' ]*$/);
});

it('the password of a login is a secret also without a scheme', () => {
  declareSecretsOf('app', {
    services: { n1: { command: ['store'], env: { PEERS: 'a:qzqz-otter@n1:7000,a:zqzq-otter@n2:7000' } } },
  });
  expect(masked('qzqz-otter zqzq-otter n2:7000').replace(MASK, '')).toBe('  n2:7000');
});
