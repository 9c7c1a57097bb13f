/** The text of a user's files, in bug reports and in what programs send and print. All secrets are made up. */
import { beforeEach, expect, it } from 'vitest';
import { isSameMessage } from '../../src/campaign/known-failures/identity/later-secrets.ts';
import { messageOf } from '../../src/plan/messages.ts';
import { declareFile } from '../../src/plan/secrets/files.ts';
import { declarePublic, forgetSecrets } from '../../src/plan/secrets/masking.ts';
import { withoutFileText } from '../../src/plan/secrets/older-files.ts';
import { forgetFileValues, maskedOutput, withoutFileValues } from '../../src/plan/secrets/quotes.ts';
import { isSameLine, lineReference } from '../../src/plan/secrets/source-lines.ts';
import { outlineOf } from '../../src/plan/secrets/statements.ts';

beforeEach(() => {
  forgetSecrets();
  forgetFileValues();
  declarePublic(['n1', 'n2', 'ledger-0', 'ledger-1']);
});

it.each([
  'tickTime=2000\nserver.1=n1:2888:3888\noffsets.topic.replication.factor=3',
  'appendfsync always\nmaxmemory 100mb',
  'jetstream {\n  store_dir: "/data"\n}',
  '{\n  "listen": "0.0.0.0:4222",\n  "raft": {\n    "heartbeat-interval": 100\n  }\n}',
  '[storage]\npeers = ["n1:7000", "n2:7000"]\nsync = true',
  'cluster:\n  members:\n    - n1:7000\n    - n2:7000\n  mode: majority',
])('a bug report shows %j', (text) => {
  expect(outlineOf(text)).toBe(text);
});

it.each([
  ['[101,102,103,104]', '<left out>'],
  ['id = [201, 202, 203]\nport = 80', 'id = <left out>\nport = 80'],
  ['id = [\n  201,\n  202,\n  203,\n]\nport = 80', 'id = <left out>\nport = 80'],
  ['id:\n  - 201\n  - 202\n  - 203', 'id:<left out>'],
  ['{"id":{"0":201,"1":202,"2":203}}', '{\n  "id": <left out>\n  }\n}'],
  ['code = "MADE UP42 FAKE 0000"', 'code = <left out>'],
  ['restore: made up\n  lemon tiger\n  cabin river', 'restore: <left out>'],
  ['restore: |\n  lemon: tiger\n  cabin: river', 'restore: <left out>'],
  ['restore = """\nlemon tiger\ncabin river\n"""', 'restore = <left out>'],
  ['restore lemon \\\ntiger cabin', 'restore <left out>'],
  ['lemon\ntiger\ncabin', '<left out>'],
  ['# was lemon tiger\nport 80', 'port 80'],
  ['users:\n  qwer-tyui-opas-dfgh: admin', 'users:\n  <left out>: admin'],
  ['[lemon-tiger-cabin]', '[<left out>]'],
])('a bug report shows %j as %j', (text, shown) => {
  expect(outlineOf(text)).toBe(shown);
});

const SETTINGS = `# The leader of a cluster answers.
identity = [201, 202, 203, 204, 205]
restore = "made up lemon tiger cabin"
peer = "ledger-0:7000"
folder = "/srv/ledgers/current"
status = "replication"
qwer-tyui-opas-dfgh = 1`;

it.each([
  ['HELLO [201,202,203,204,205]', 'HELLO <left out>'],
  ['UNSEAL lemon tiger...', 'UNSEAL <left out>...'],
  ['AUTH qwer-tyui-opas-dfgh', 'AUTH <left out>'],
  ['{"status":"not the leader","ask":"ledger-1","is":"replicated"}', undefined],
])('a trace quotes the message %j as %j', (message, shown = message) => {
  declareFile('/app/kv.toml', Buffer.from(SETTINGS));
  expect(withoutFileValues(message)).toBe(shown);
});

it.each([
  ['config {Identity:[201 202 203 204 205] Port:80}', 'config {Identity:[<secret:kv.toml>] Port:80}'],
  ["cannot parse 'made up lemon tiger cabin'", "cannot parse '<secret:kv.toml--TAG>'"],
  ['replication to ledger-0:7000 in /srv/ledgers/current', undefined],
])('a log has the line %j as %j', (line, shown = line) => {
  declareFile('/app/kv.toml', Buffer.from(SETTINGS));
  expect(maskedOutput(line).replace(/--[a-p]{4}>/, '--TAG>')).toBe(shown);
});

it('a stack trace keeps the classes that the JDK has in its list', () => {
  declareFile('/opt/jdk/lib/classlist', Buffer.from('java/lang/Thread\njava/lang/NullPointerException\n'));
  const trace = 'java.lang.NullPointerException\n\tat java.base/java.lang.Thread.run(Thread.java:840)';
  expect(maskedOutput(trace)).toBe(trace);
});

it.each([
  ['/usr/lib/jvm/temurin-25/release', 'vendor=Eclipse Adoptium'],
  ['/opt/java/openjdk/release', 'vendor=Eclipse Adoptium'],
  ['/opt/jdk/lib/jfr/default.jfc', 'vendor=Eclipse Adoptium'],
  ['/app/java/config/release', expect.stringMatching(/^vendor=<secret:release/)],
  ['/app/release', expect.stringMatching(/^vendor=<secret:release/)],
])('with its words in %s, a log has %s', (path, shown) => {
  declareFile(path, Buffer.from('IMPLEMENTOR="Eclipse Adoptium"\nLIBC="gnu"\n'));
  expect(maskedOutput('vendor=Eclipse Adoptium')).toEqual(shown);
});

const VALUE = 'zq7hk29madeup83';

it.each<[string | Buffer, string?]>([
  [`tenant = ${VALUE} # from the billing page`],
  ["words: 'made up lemon tiger' ; a comment", 'made up lemon tiger'],
  [`billing: {account: ${VALUE}, plan: 2}`],
  ['words: [made up lemon tiger, other]', 'made up lemon tiger'],
  ['<site>\n<realm>made up lemon tiger</realm>\n</site>', 'made up lemon tiger'],
  [`tenant: &anchor ${VALUE}`],
  [`alice,${VALUE},admin`],
  [Buffer.from(`\ufefftenant = ${VALUE}`, 'utf16le')],
  [`unlock = hvs.CAES${VALUE}`, `hvs.CAES${VALUE}`],
])('a printed value of %j is masked', (text, value = VALUE) => {
  declareFile('/app/kv.conf', Buffer.from(text));
  expect(maskedOutput(`cannot use ${value} here`)).toMatch(/^cannot use <secret:kv.conf(--[a-p]{4})?> here$/);
});

it('two messages of a catalogue stay two failures, also for entries that have their words', () => {
  const lines = ['the pid file of process 7 is still there', 'committed entries are missing from the index'];
  const stored = lines.map((line) => messageOf(`FATAL ${line}`));
  declareFile('/app/messages.properties', Buffer.from(`pid = ${lines[0]}\nindex = ${lines[1]}`));
  const found = lines.map((line) => messageOf(maskedOutput(`FATAL ${line}`)));
  expect(found.join()).not.toMatch(/pid|committed/);
  expect(found[0]).not.toBe(found[1]);
  expect(stored.map((each) => found.map((other) => isSameMessage(each, other)))).toEqual([
    [true, false],
    [false, true],
  ]);
});

it('an accepted failure whose message quotes a setting is still accepted', () => {
  const line = 'cannot parse "made up lemon tiger cabin" here';
  const stored = messageOf(line);
  declareFile('/app/kv.toml', Buffer.from(SETTINGS));
  expect(isSameMessage(stored, messageOf(maskedOutput(line)))).toBe(true);
  expect(isSameMessage(stored, 'cannot parse "another phrase" here')).toBe(false);
});

it('a reference stands for its line of source, however that is formatted', () => {
  const reference = lineReference("open('lemon tiger');");
  const lines = ['open("lemon tiger")', "open('cabin')", reference];
  expect(lines.map((line) => isSameLine(reference, line))).toEqual([true, false, true]);
});

it('files of earlier releases lose their settings and source as they are read', () => {
  const titles = ['Binaries and machine', 'Command lines, as the config gives them', '/app/a on n1', 'The log of n1'];
  const explanation = { steps: [{ details: ["6 | await open('lemon');", 'also waits'] }] };
  const bundle = {
    failure: { code: "open('lemon')" },
    account: { explanation, listings: titles.map((title, at) => ({ title, lines: [at % 3 ? 'lemon' : 'kept'] })) },
  };
  const text = JSON.stringify(withoutFileText({ bundle, detail: { explanation, excerpts: [{ lines: ['lemon'] }] } }));
  expect(text).not.toContain('lemon');
  expect(text.match(/kept|also waits/g)).toHaveLength(4);
});
