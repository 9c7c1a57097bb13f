import * as fc from 'fast-check';
import { beforeEach, expect, it } from 'vitest';
import { declareSecret, forgetSecrets, masked, maySplitSecret } from '../../src/plan/secrets/masking.ts';
import { declareSecretsOf } from '../../src/system/definition/secrets.ts';

beforeEach(forgetSecrets);

const inJson = (text: string) => JSON.stringify(text).slice(1, -1);
const ENCODERS = [
  (text: string) => text,
  inJson,
  (text: string) => inJson(inJson(text)),
  encodeURI,
  encodeURIComponent,
  (text: string) => String(new URLSearchParams({ a: text })).slice(2),
  (text: string) => text.replaceAll("'", "''"),
  ...(['base64', 'base64url', 'hex', 'latin1'] as const).map(
    (form) => (text: string) => Buffer.from(text).toString(form),
  ),
];

it('masks any secret in each encoding, and only once', async () => {
  const unit = fc.constantFrom(...'aZ7 "\'\\%+/&=<ä😀');
  const property = fc.property(fc.string({ unit, minLength: 6 }), (middle) => {
    forgetSecrets();
    declareSecret('KEY', `k${middle}9`);
    for (const encode of ENCODERS) expect(masked(masked(`(${encode(`k${middle}9`)})`))).toBe('(<secret:KEY>)');
    for (const user of ['a', 'an', 'ann'])
      expect(masked(Buffer.from(`${user}:k${middle}9!`).toString('base64'))).toMatch(/^.{1,6}<secret:KEY>.{0,6}$/);
  });
  await fc.assert(property, { seed: 1 });
});

it.each([
  ['madeUp0123456789', "key = 'madeUp...'", "key = '<secret:KEY>...'"],
  ['madeUp0123456789', 'made up, madeUp0123', 'made up, <secret:KEY>'],
  ['shop', "shop-swarm has 'shop', app:shop@db", "shop-swarm has '<secret:KEY>', app:<secret:KEY>@db"],
  ['made\\"Up12', 'got made"Up12', 'got <secret:KEY>'],
  ['swordfish', 'AUTH\\r\\nswordfish a%3Dswordfish', 'AUTH\\r\\n<secret:KEY> a%3D<secret:KEY>'],
  ['4821', '{ pin: 4821, events: 4821 }', '{ pin: <secret:KEY>, events: 4821 }'],
  ['Up12', '<Buffer 55 70 31 32> [85,112,49,50]', '<Buffer <secret:KEY>> [<secret:KEY>]'],
  ['postgres', "'postgres'", "'postgres'"],
  ['4821', 'pin=4821 after 4821 events', 'pin=<secret:KEY> after 4821 events'],
  ['redis://:madeUp123@cache', 'redis://other, AUTH madeUp123', 'redis://other, AUTH <secret:KEY>'],
])('with the secret %s, masks %s', (secret, text, expected) => {
  declareSecret('KEY', secret);
  expect(masked(text)).toBe(expected);
});

it('masks secrets that overlap', () => {
  for (const secret of ['made/Up12', 'Up12/more']) declareSecret('KEY', secret);
  expect(masked('got made/Up12/more')).toBe('got <secret:KEY>');
});

it('finds the secrets of every program in a definition, and leaves names alone', () => {
  const env = {
    API_KEY: 'madeUp01',
    DB: 'Server=db;Password=made Up02;A=b',
    DB_PASSWORD: 'inventory',
    TOKEN_TTL: '3600000',
  };
  declareSecretsOf('inventory', { services: { api: [{ entry: 'a.js', env, args: ['--token', 'madeUp03'] }] } });
  expect(masked('madeUp01 made Up02 madeUp03 inventory 3600000')).toBe(
    '<secret:API_KEY> <secret:DB> <secret:token> inventory 3600000',
  );
});

it.each([
  { command: ['a', '--requirepass', 'madeUp01'] },
  { command: ['a', '-password', 'madeUp01'] },
  { command: ['a', '--user', 'root:madeUp01'] },
  { command: ['sh', '-c', 'exec a --token madeUp01'] },
  { upgradeTo: ['a', '--token=madeUp01'] },
  { env: { ETCDCTL_USER: 'root:madeUp01' } },
  { command: ['sh', '-c', 'ETCDCTL_USER=root:madeUp01 a'] },
  { env: { SEED_NODE_PASSWORD: 'madeUp01' } },
  { env: { WALLET_SEED: 'madeUp01' } },
  { env: { PRIVATE_KEY: 'madeUp01' } },
  { env: { API_KEYS: 'madeUp00,madeUp01' } },
  { files: { 'a.conf': 'port 1\nrequirepass madeUp01' } },
  { files: { 'a.yaml': 'db:\n  password: madeUp01' } },
])('finds the secret of the Linux program %j', (program) => {
  declareSecretsOf('shop', { services: { db: { command: ['a'], ...program } } });
  expect(masked('madeUp01')).toMatch(/^<secret:/);
});

it.each([
  ['SEED_NODES', 'alpha,bravo'],
  ['PRIVATE_IP', '10.0.0.11'],
  ['CASSANDRA_SEEDS', 'node1,node2'],
  ['seed', 'n1:7000'],
  ['discovery.seed_hosts', 'alpha,bravo'],
  ['initial-cluster-token', 'etcd-cluster-1'],
  ['HASH_SLOTS', '16384'],
  ['tls-key', '/certs/n1.pem'],
  ['RUN_AS_USER', '1000:1000'],
])('leaves the setting %s alone', (name, value) => {
  const db = { command: ['a', `--${name}`, value], env: { [name]: value }, files: { 'a.yaml': `${name}: ${value}` } };
  declareSecretsOf('log', { services: { db } });
  expect(masked(`${name}=${value}`)).toBe(`${name}=${value}`);
});

it.each([1, 2, 4, 7])('recognises a secret that is read %i letters at a time', (size) => {
  declareSecret('KEY', 'MADEUP4TEST91');
  const pieces = 'the key is MADEUP4TEST91 for now'.match(new RegExp(`.{1,${size}}`, 'g'))!;
  expect(pieces.filter((piece) => !maySplitSecret(piece)).join(' ')).not.toMatch(/([A-Z\d].*){3}/);
  expect(maySplitSecret('other data')).toBe(false);
});
