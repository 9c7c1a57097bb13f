/** Secrets that reach a program under names that do not give them away. */
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { importConfig } from '../../src/campaign/config.ts';
import { forgetSecrets } from '../../src/plan/secrets/masking.ts';
import { forgetFileValues, maskedOutput } from '../../src/plan/secrets/quotes.ts';
import { Project } from '../../src/programs/node/loading/project.ts';
import { declareSecretsOf } from '../../src/system/definition/secrets.ts';
import { userProject } from '../support/user-project.ts';

beforeEach(() => {
  forgetSecrets();
  forgetFileValues();
});
afterEach(() => vi.unstubAllEnvs());

const give = (env) => declareSecretsOf('kv', { services: { n1: { command: ['kv'], env } } });
const MASKED = /^got \W?<secret:[\w.-]+>\W*$/;

it.each([
  ['TICKET', '03b7e1d94c6a58f2b0d1e7a39c45f860'],
  ['TICKET', 'c41e9a07-5b2d-4f68-9e13-7ad05c8b62f4'],
  ['GREETING', 'Hello zk40qmw7vhx2plr9tb', 'zk40qmw7vhx2plr9tb'],
  ['RING_PSK', '/Qmadeup/withoutAnyDigit+inIt/AtAllxyzab='],
  ['RING', '/7hT2mQ9x/Lw4Zb8Kd1Vn6Rc3Yp5Gs0Ju+Fa7Ee2Wi='],
  ['PEER_AUTH', 'ann:opensesame,bob:Tiger!', 'opensesame'],
  ['PEER_AUTH', 'ann RedCabinDoor', 'RedCabinDoor'],
  ['API_KEYS', '["opensesame","b07e51c4a9d3f268"]', 'opensesame'],
  ['STORE', 'ring-writer:made7up3@tcp(db:3306)/meta', 'made7up3'],
  ['BUS', 'nats://made6up@bus:4222', 'made6up'],
  ['RING_USERS', 'ann:made8up1,bob:made9up2', 'made9up2'],
])('masks the secret in %s=%s', (name, value, printed = value) => {
  give({ [name]: value });
  expect(maskedOutput(`got ${printed}`)).toMatch(MASKED);
});

it('masks a value of any look that comes from the environment or from a .env file', () => {
  const env = { A: 'Lemon Tiger Cabin Door', B: 'xKqWmZrTbNvLpYs!', C: 'Written In The Config' };
  vi.stubEnv('FIREDRILL_CONFIG', join(userProject({ '.env.local': `ONE="${env.A}"` }), 'firedrill.config.js'));
  vi.stubEnv('OTHER', env.B);
  give(env);
  for (const value of [env.A, env.B]) expect(maskedOutput(`got ${value}`)).toMatch(MASKED);
  expect(maskedOutput(env.C)).toBe(env.C);
});

it.each([
  'alpha.example.org:7000,bravo.example.org:7000',
  'http://warehouse1:9000/orders2024/segments',
  '/tmp/0f3a9c1b7d2e4f68a5b1/Data',
  '/Users/Ann/Projects/ledger',
  'answers-before-flushing',
  '--compaction-window 1500ms',
])('shows %s, wherever it comes from', (value) => {
  vi.stubEnv('CHOICE', value);
  give({ CHOICE: value });
  expect(maskedOutput(`got ${value}`)).toBe(`got ${value}`);
});

it('masks the settings of a JSON file that is loaded as a module', () => {
  const project = new Project(userProject({ 'options.json': '{ "ringPassword": "madeUp4r" }' }), []);
  expect(project.moduleText('/app/options.json')).toContain('madeUp4r');
  expect(maskedOutput('got madeUp4r')).toBe('got <secret:options.json>');
});

it('masks a key that begins with a dash, and no option', () => {
  const command = ['kv', '--ring-token', '-m4d3up9x', '--use-password', '-verbose'];
  declareSecretsOf('kv', { services: { n1: { command } } });
  expect(maskedOutput(command.join(' '))).toBe('kv --ring-token <secret:ring-token> --use-password -verbose');
});

it.each([
  ['JSON.parse(`{ "a": 1, "password": madeUp5k, "b": 2 }`)', 'SyntaxError: the text is not valid JSON'],
  ['throw new Error("login " + process.env.RING_TOKEN + " failed")', 'Error: login <secret:RING_TOKEN> failed'],
])('has no secret in the error of the config %s', async (code, expected) => {
  vi.stubEnv('RING_TOKEN', 'madeUp5k');
  const error = await importConfig(join(userProject({ 'a.mjs': code }), 'a.mjs')).catch((each) => each);
  expect(maskedOutput(error.message)).toContain(expected);
});
