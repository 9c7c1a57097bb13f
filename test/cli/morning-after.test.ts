import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { firedrill as commandWith, variablesOf } from '../../src/campaign/project.ts';
import { declareSecret } from '../../src/plan/secrets/masking.ts';
import { inProcess } from '../support/in-process.ts';
import { userProject } from '../support/user-project.ts';

const MAIN = join(import.meta.dirname, '../../src/cli/main.ts');
const SERVER = `import fs from 'node:fs';
  console.log('started with ' + process.env.API_KEY);
  if (process.env.BUG && fs.existsSync('lock')) console.log('stale lock');
  fs.writeFileSync('lock', '');
  setInterval(() => {}, 100);`;
/** `atEnd` runs outside the simulation, so it can count the failing runs. */
const CONFIG = `import { appendFileSync } from 'node:fs';
  import { defineSystem } from 'firedrill/node';
  const { BUG = '', API_KEY = '' } = process.env;
  export default defineSystem({
    services: { n1: { entry: new URL('./server.mjs', import.meta.url), env: { BUG, API_KEY } } },
    faults: ['process.crash'], faultMsMax: 100, durationMs: 1000, requireWork: false,
    atEnd({ logs, fail }) {
      if (!logs('n1').includes('stale lock')) return;
      appendFileSync('failures', 'x');
      fail('the lock is stale', { on: 'n1' });
    },
  });`;

it('a summary has the commit, the headline, what is new and a command that works, and makes no run', () => {
  const cwd = userProject({ 'server.mjs': SERVER, 'firedrill.config.mjs': CONFIG });
  const read = (path: string): string => readFileSync(join(cwd, path), 'utf8');
  const git = (...words: string[]): string => execFileSync('git', words, { cwd, encoding: 'utf8' }).trim();
  const { PATH, FIREDRILL_PREBUILT, FIREDRILL_PREBUILT_GUEST, NODE_COMPILE_CACHE } = process.env;
  const env = { PATH, FIREDRILL_PREBUILT, FIREDRILL_PREBUILT_GUEST, NODE_COMPILE_CACHE, API_KEY: 'Zq81xKp02LmWv77' };
  const shell = (line: string): string =>
    spawnSync('sh', ['-c', `${line.replace('npx firedrill', `${process.execPath} ${MAIN}`)} 2>&1`], {
      cwd,
      env,
      encoding: 'utf8',
    }).stdout;
  git('init', '-q');
  git('-c', 'user.name=A', '-c', 'user.email=a@example.com', 'commit', '-q', '--allow-empty', '-m', 'first');
  const commit = git('rev-parse', 'HEAD');
  const FUZZ = "BUG='a b' npx firedrill fuzz --verbose --seeds 1 --jobs 1";
  const first = shell(FUZZ);
  expect(first).toContain(`commit ${commit}`);
  expect(first).toMatch(/^new: .*the lock is stale.*n1/m);
  const replay = /replay: (.*\.json)/.exec(first)![1]!;
  expect(shell(replay)).toContain('reproduced: hash');
  expect(shell(replay.replace("BUG='a b' ", ''))).toContain("the config had API_KEY=Zq81xKp02LmWv77 BUG='a b'");
  shell(FUZZ);

  const path = `reports/runs/${readdirSync(join(cwd, 'reports/runs'))[0]}`;
  const { project: stored, account } = JSON.parse(read(path));
  const { configFiles, ...project } = stored;
  expect(configFiles['firedrill.config.mjs']).toMatch(/^sha256:\w{4}$/);
  expect(project).toEqual({ commit, dirty: false, variables: {}, hiddenVariables: ['API_KEY', 'BUG'] });
  expect(account.output.n1).toEqual([]);

  writeFileSync(join(cwd, 'failures'), '');
  const summary = shell('BUG=other npx firedrill report reports/campaigns.db --format markdown');
  for (const part of [commit, replay.slice(replay.indexOf('npx')), 'known from campaign 1', 'INV-'])
    expect(summary).toContain(part);
  expect(shell(`BUG=other npx firedrill report ${path} --format markdown`)).toMatch(/^# .*the lock is stale/m);
  expect(read('failures')).toBe('');
  expect(read(path)).not.toContain(env.API_KEY);
});

it('the reports of a night that an error has stopped have that error', async () => {
  const cwd = userProject({
    'firedrill.config.mjs': `import { defineProtocol } from 'firedrill';
      const node = (host) => {
        const tick = () => host.setTimer(1, 10_000, 20_000, 0);
        return { life: host.incarnation, onStart: tick, onTimer: tick, onMessage() {}, onDisk() {} };
      };
      export default defineProtocol({ services: { a: node }, faults: ['process.crash'], finalRestart: false, durationMs: 2_000,
        state: ({ life }) => (life > 1 ? Promise.resolve() : { role: 'leader' }) });`,
  });
  const night = await inProcess(cwd, 'fuzz', '--seeds', '20', '--jobs', '1');
  expect([night.code, night.err]).toEqual([64, expect.stringContaining('must be synchronous')]);
  const report = async (format) => (await inProcess(cwd, 'report', 'reports/campaigns.db', '--format', format)).out;
  expect(await report('markdown')).toMatch(/^# Stopped by an error.*a promise/s);
  expect(await report('github')).toMatch(/^::error .*a promise/);
  expect(await report('junit')).toMatch(/<error message="an error has stopped the search.*a promise/);
});

it('a printed command has the variables of the config and its own files, but no declared secret and no other variable', () => {
  const folder = userProject({
    'firedrill.config.mjs':
      "import './more.js'; const env = { ...process.env, OTHER: process.env.SIZE + process.env.PATH };",
    'more.ts': "setting('MODE'); const { DB_PASSWORD, PEER: peer } = process.env;",
  });
  declareSecret('DB_PASSWORD', 'madeUp123');
  const set = { SIZE: '3', MODE: "it's", OTHER: 'x', DB_PASSWORD: 'madeUp123', PEER: 'amqp://app:guest@n2' };
  for (const [name, value] of Object.entries(set)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(commandWith(variablesOf(join(folder, 'firedrill.config.mjs')))).toBe(
    `DB_PASSWORD="\${DB_PASSWORD:?}" MODE='it'\\''s' PEER=amqp://app:guest@n2 SIZE=3 npx firedrill`,
  );
  // An earlier release has stored this value.
  expect(commandWith({ CRED: 'madeUp123', BUG: 'no-fsync' })).toBe(`CRED="\${CRED:?}" BUG=no-fsync npx firedrill`);
});
