/** Which values firedrill shows, and which files it takes for secrets as a whole. */
import { generateKeyPairSync } from 'node:crypto';
import * as fc from 'fast-check';
import { beforeEach, expect, it } from 'vitest';
import { parseYaml } from '../../src/plan/input/yaml.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { declareFile } from '../../src/plan/secrets/files.ts';
import { isHarmless } from '../../src/plan/secrets/harmless.ts';
import { declarePublic, declareSecret, forgetSecrets, masked } from '../../src/plan/secrets/masking.ts';
import {
  declareValue,
  forgetFileValues,
  withoutFileValues,
  withoutValuesInPath,
} from '../../src/plan/secrets/quotes.ts';
import { withoutValuesInData } from '../../src/report/recording/calls.ts';
import type { SystemDefinition } from '../../src/system/definition/programs.ts';
import { declareSecretsOf } from '../../src/system/definition/secrets.ts';
import { firstSettings, withSettings } from '../../src/system/definition/settings.ts';
import { launchesOf } from '../../src/system/programs/launches.ts';

beforeEach(() => {
  forgetSecrets();
  forgetFileValues();
  declarePublic(['n1', 'n2', 'ledger-0']);
});

function commandLine(...command: string[]): string {
  const definition = { services: { n1: { command } } };
  const program = { command, given: [['/app/ledger.cfg', new Uint8Array()]] };
  return launchesOf(definition, [[program as never]], {} as RunPlan)[0]!.words.join(' ');
}

it.each([
  './ledgerd --data-dir /var/lib/etcd --initial-cluster n1=http://n1:2380,n2=http://n2:2380 --quota=67108864',
  'java -Xmx512m -XX:+UseSerialGC -Dlog.level=debug -raft-addr 0.0.0.0:7000 ledger.cfg --compaction-mode revision',
  'kv --join tcp:10.0.0.2:6643,tcp:10.0.0.3:6643',
  'kv --voters 1@n1:9093,2@n2:9093 --peer ledger-0.default.svc.cluster.local:7000 --timeout 1500ms --replSet rs0',
])('shows %s', (line) => {
  expect(commandLine(...line.split(' '))).toBe(line);
});

it.each([
  [['--join', 'admin:opensesame@n2:7000'], '--join admin:<secret:>@n2:7000'],
  [['--join', 'admin:sesames@n2:7000'], '--join <left out>'],
  [
    ['--motto', 'my dog has fleas', 'blue-fish-tree', '4111-1111-1111', '48213377'],
    `--motto${' <left out>'.repeat(4)}`,
  ],
  [['--restore', 'lemon', 'tiger', 'cabin', '--id', '7'], `--restore${' <left out>'.repeat(3)} --id 7`],
  [['-popensesame', 'T1BFTg==', 'OPENSESAME=', 'a!b@c#d$'], '<left out> <left out> <left out> <left out>'],
  [['--password', '-ab', '--password', '--Ab1'], '--password <secret:password> --password <secret:password>'],
  [['-c', "MOTTO=opensesame exec ./kv --motto 'my dog has fleas'"], '-c MOTTO=<left out> exec ./kv --motto <left out>'],
])('leaves the values of %j out', (words, expected) => {
  expect(commandLine('kv', ...words)).toBe(`kv ${expected}`);
});

it.each([
  [
    '# a note\n  MOTTO=opensesame exec kv --motto "my dog has fleas" --data-dir /data',
    '  MOTTO=<left out> exec kv --motto <left out> --data-dir /data',
  ],
  ['exec kv --password abc', null],
  ['cat >words <<END\nlemon\ntiger\nEND', null],
])('shows the script %j as %j', (script, text) => {
  const command = ['sh', 'start.sh'];
  const image = { project: { text: (path: string) => (path === '/app/start.sh' ? script : undefined) } };
  const [launch] = launchesOf(
    { services: { n1: { command } } },
    [[{ command, image, given: [], defined: {} } as never]],
    {} as RunPlan,
  );
  expect(launch!.files).toEqual([{ path: 'start.sh', text }]);
});

it('takes no random value for harmless, whatever surrounds it', async () => {
  const value = fc.noBias(fc.stringMatching(/^[a-z][A-Za-z\d]{9,20}$/));
  const around = fc.constantFrom('', 'n1:', '@n1:7000', 'http://', '/data/', '=', ',', '.', '-', ' ', '://n1', ':80');
  await fc.assert(
    fc.property(around, value, around, (...parts) => !isHarmless(parts.join(''))),
    { seed: 1, numRuns: 2_000 },
  );
  expect(isHarmless('opensesame://n1')).toBe(false);
});

it("leaves given values out of a program's messages, and masks those that look generated in logs too", () => {
  const env = { MOTTO: 'opensesame', PEER: 'n2/q7Zr4Tn5Vb2Xc9', BUG: 'charge', CLASS: 'Log4jContextSelector' };
  const pod = { name: 'a', livenessProbe: { port: 80, headers: [['X-Motto', 'inaheader']] } };
  const args = ['--greeting=inanoption', '/tmp/test-aB3dE9fG1hI2/data'];
  declareSecretsOf('kv', { services: { n1: { image: 'a.tar', env, args, pod } } } as SystemDefinition);
  expect(withoutFileValues('opensesame inaheader greeting inanoption charge')).toBe(
    '<left out> <left out> greeting <left out> charge',
  );
  expect(masked(`q7Zr4Tn5Vb2Xc9 ${env.CLASS} ${args[1]}`)).toBe(`<secret:PEER> ${env.CLASS} ${args[1]}`);
});

it('a plan refers to a setting that may be a secret, and an older plan has the value', () => {
  const listing = (...motto: string[]) => ({ services: {}, settings: { motto, size: [1_234_567] } });
  const settings = firstSettings(listing('opensesame', 'off'));
  expect(settings).toEqual({ 'chosen.motto': expect.stringMatching(/^<value 1, \w{4}>$/), 'chosen.size': '1234567' });
  const filled = (definition: SystemDefinition, planned = settings) =>
    withSettings(['{{motto}}'], definition, { settings: planned } as RunPlan);
  expect(filled(listing('off', 'opensesame'))).toEqual(['opensesame']);
  expect(filled(listing('off'), { 'chosen.motto': 'opensesame' })).toEqual(['opensesame']);
  expect(() => filled(listing('anotherword'))).toThrow('no longer lists that value');
});

const PEM = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' });

it.each([
  ['/app/identity', `${PEM}`],
  ['/app/account.json', JSON.stringify({ data: PEM })],
])('masks the private key in %s, line by line and escaped', (path, text) => {
  declareFile(path, Buffer.from(text));
  const lines = `${PEM}`.trim().split('\n').slice(1, -1);
  for (const line of lines) expect(masked(`got ${line}`)).toMatch(/^got <secret:[\w.]+>$/);
  expect(masked(JSON.stringify(PEM))).toMatch(/^"[-A-Z ]+(\\n<secret:[\w.]+>)+\\n[-A-Z ]+\\n"$/);
});

it.each([
  ['/app/secrets/peers', '# rotated every year\nfirstword\n#secondword\n', ['firstword', '#secondword']],
  ['/app/passwords.txt', 'ann:firstword\r\nbob secondword\r\n', ['firstword', 'secondword']],
  ['/app/keyfile', 'firstword\nsecondword=\n', ['firstword', 'secondword=']],
  [
    '/app/credentials.yaml',
    'peer: "first word here"\nlist:\n  - secondword\nca: /etc/mine/ca.pem',
    ['first word here', 'secondword'],
  ],
  ['/app/passwords.txt', 'opensesame=rest\n[secondword]\n', ['opensesame=rest', '[secondword]']],
  ['/app/tokens.yaml', 'expiry: 30\nopensesame: admin\n', ['opensesame']],
  [
    '/app/secrets/roles.yaml',
    '# was: f1rstw0rd\nclient_name: a\nmy7token4ever: admin\n',
    ['f1rstw0rd', 'my7token4ever'],
  ],
  ['/app/secrets/roles.json', '{"p@ss!w0rd":"admin","client_name":"opensesame"}', ['p@ss!w0rd', 'opensesame']],
  ['/app/users.conf', 'Server {\n  org.mine.Check required\n  user_ann="opensesame";\n};', ['opensesame']],
  ['/app/users.conf', 'sasl.jaas.config=Check required \\\n  user_ann="opensesame";', ['opensesame']],
])('masks each value in %s', (path, text, values) => {
  declareFile(path, Buffer.from(text));
  for (const value of values) expect(masked(`got ${value}`)).toMatch(/^got <secret:[\w.]+>$/);
  expect(masked('rotated every year /etc/mine/ca.pem expiry client_name')).not.toContain('<secret');
});

it('masks bytes as Go, Rust and Python print them, also those of a binary key', () => {
  const key = Buffer.from('00f1e2d3c4b5a69788796a5b4c3d2e1f', 'hex');
  declareFile('/app/gossip.key', key);
  declareSecret('gossip.key', 'Zq7-madeUp');
  for (const bytes of [key, Buffer.from('Zq7-madeUp')]) {
    const hex = bytes.toString('hex').match(/../g)!;
    const dumps = [bytes.join(' '), bytes.join(', '), hex.join(', '), hex.join(', 0x'), hex.join('\\x')];
    for (const dump of [...dumps, hex.join(' ').toUpperCase(), bytes.toString('base64')])
      expect(masked(`[${dump}]`)).toBe('[<secret:gossip.key>]');
  }
});

it('masks a secret next to an earlier mask, but not in its name', () => {
  declareSecret('A', 'Zq7-madeUp');
  expect(masked('Zq7-madeUp<secret:Zq7-madeUp>Zq7-madeUp')).toBe('<secret:A><secret:Zq7-madeUp><secret:A>');
});

it('leaves values out of routes and of the data of system calls', () => {
  declareValue('HOOK', 'https://n1/hooks/opensesame?to=n2');
  declareFile('/app/a.xml', Buffer.from('<a role="leader" motto="secondword"/>'));
  const paths = ['/hooks/opensesame', '/v1/secondword', '/leader', '/orders'];
  expect(paths.map(withoutValuesInPath)).toEqual(['/<left out>', '/v1/<left out>', '/leader', '/orders']);
  expect(withoutValuesInData('[7] read(3</app/a.xml>, "\\"secondword\\"\\n", 99) = 19')).toBe(
    '[7] read(3</app/a.xml>, "\\"<left out>\\"\\n", 99) = 19',
  );
});

it.each(['!', '!!', '!a!', '!<', '*', '|', '>', '"\\U', '\n%', '\n%YAML ', ']', "'a'"])(
  'an error of YAML has the place of a value that begins with %j, and not its text',
  (first) => {
    const read = () => parseYaml(`PASSWORD: ${first}madeUp7q8Zr4T\n`, 'f');
    expect(read).toThrow(/^f:\d:\d+: /);
    expect(read).not.toThrow(/madeUp/);
  },
);
