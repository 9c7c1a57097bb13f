/**
 * Plants secrets of many sorts in a store that prints them all, runs every command of the CLI's table, and searches all
 * output and every new file. Each pair of a secret and a command line is a cell.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, globSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, zstdDecompressSync } from 'node:zlib';
import Database from 'better-sqlite3';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { COMMANDS } from '../../src/cli/command-table.ts';
import { unpackRuns } from '../../src/commands/gate/records.ts';
import { forgetSecrets } from '../../src/plan/secrets/masking.ts';
import { forgetFileValues } from '../../src/plan/secrets/quotes.ts';
import { FIXTURE, needsNamespaces } from '../replicated/confirm/kit.ts';
import type { Ended } from '../support/firedrill.ts';
import { inProcess } from '../support/in-process.ts';
import { needsPrograms } from '../support/programs.ts';
import { unpacked } from '../support/unpacked.ts';
import { userProject } from '../support/user-project.ts';

const MAIN = join(import.meta.dirname, '../../src/cli/main.ts');
const SORTS = [
  'variable',
  'login',
  'option',
  'password',
  'webhook',
  'licence',
  'json',
  'key',
  'env',
  'deep',
  'excluded',
];
const S = Object.fromEntries(SORTS.map((sort, at) => [sort, `q${at}Zx7${sort.toUpperCase()}k9Wm3vT5`]));

const SECRET_FILES = {
  'store.conf': `password = ${S.password}\nalerts = https://hooks.example.invalid/T1/${S.webhook}\nlicence = SITE-${S.licence}\n`,
  'peers.json': JSON.stringify({ greeting: S.json }),
  'node.key': `${S.key}\n`,
  '.env': `A=${S.env}\n`,
  'conf/deep/.env': `B=${S.deep}\n`,
  'notes/mine.txt': `${S.excluded}\n`,
};

const SERVER = `import fs from 'node:fs';
const { PEER_TOKEN, PEER } = process.env;
const texts = ${JSON.stringify(Object.keys(SECRET_FILES))}.filter(fs.existsSync).map((name) => fs.readFileSync(name, 'utf8'));
for (const line of [PEER_TOKEN, PEER, ...process.argv.slice(2), ...texts.join('\\n').split('\\n')])
  if (line) console.log('ERROR cannot use ' + line);
if (fs.existsSync('values') && fs.existsSync('bug')) throw new Error('the ' + /licence.*/.exec(texts[0]) + ' is in use');
await import('./set.mjs');`;

const CONFIG = `import { defineSystem } from 'firedrill/node';
export default defineSystem({
  name: 'set', exclude: ['notes'],
  services: { n1: {
    entry: new URL('./server.mjs', import.meta.url), args: ['--token', '${S.option}'],
    env: { PEER_TOKEN: process.env.GIVEN, PEER: 'https://me:${S.login}@peer/' },
  } },
  workload: { kind: 'set', adapter: new URL('./adapter.mjs', import.meta.url), clients: 1, burstMax: 5, timeoutMs: 10_000 },
  ready: { port: 7000 }, faults: ['host.power-loss'], episodes: 1, durationMs: 500, timeoutMs: 3_000,
});`;

const SCENARIO = `id: look
title: The operator reads the log
inject: [{ label: cut, fault: host.power-loss, target: n1, on: { mark: cluster-healthy, after: 1s } }]
operator: { reaction: 1s }
recovered: { within: 5s }
resolve: [{ id: read, run: journalctl }]`;

const FORMATS = ['html', 'json', 'junit', 'markdown', 'perfetto', 'shiviz', 'github', 'text'];

/** In this order, each with the exit code that shows it has done its work. */
const LINES: readonly (readonly [line: string, code: number])[] = [
  ['boot', 1],
  ['run --seed 1 --jobs 1', 1],
  ['fuzz --seeds 1 --jobs 1 --keep night --json', 1],
  ['fuzz --seeds 1 --jobs 1 --shard 1/1 --reports reports/shard', 1],
  ['explore --seeds 1 --jobs 1 --shrink-for 1s', 1],
  ['replay BUNDLE', 1],
  ['replay BUNDLE --logs', 1],
  ['replay BUNDLE --raw --json --history reports/history.json', 1],
  ['tui BUNDLE', 0],
  ['debug BUNDLE --node n1 --port 0', 130],
  ['shrink BUNDLE --runs 2', 0],
  ['why BUNDLE --runs 2', 2],
  ['confirm BUNDLE --runs 1 --controls 1 --jobs 1 --disk model --out reports/repeat --json', 1],
  ...FORMATS.map((format) => [`report BUNDLE --format ${format} --out reports/as.${format}`, 0] as const),
  ['report reports/campaigns.db --format html --out reports/campaign.html', 0],
  ['report reports/campaigns.db --format json --no-config', 0],
  ['check-history reports/history.json', 0],
  ['bisect BUNDLE --good HEAD~1 --runs 2', 2],
  ['corpus add BUNDLE --note known --runs 2 --jobs 1', 0],
  ['corpus run --screens --jobs 1 --junit reports/corpus.xml', 1],
  ['gate --jobs 1 --shard 1/1', 1],
  ['gate --jobs 1', 1],
  ['gate --verify reports/gate/attestation.json', 1],
  ['accept BUNDLE --reason known', 0],
  ['list --json', 0],
  ['explain look.yaml', 0],
  ['lint BUNDLE firedrill.accepted.yaml', 0],
  ['reference faults', 0],
  ['shell --command journalctl', 0],
  ['runbook runbook.md --json', 0],
  ['drill look.yaml --runs 1 --jobs 1', 1],
  ['bench --against . --seeds 1', 0],
  ['init --yes --ci github', 2],
  // These three read nothing of the store: no request is recorded, there is no queue, and only models have mutants.
  ['record --yes -- true', 2],
  ['worker', 64],
  ['mutants --system set', 64],
];

const sortsIn = (text: string): string[] => SORTS.filter((sort) => text.includes(S[sort]!.slice(0, 10)));

/** All that a file holds, behind any compression. A database may have split a value between its pages. */
function contentOf(path: string): string {
  const bytes = readFileSync(path);
  if (path.endsWith('.json.gz')) {
    const shard = JSON.parse(String(gunzipSync(bytes)));
    return JSON.stringify([shard, Object.values<string>(shard.records.settled).map(unpackRuns)]);
  }
  const frame = bytes.subarray(0, 64).indexOf('28b52ffd', 0, 'hex');
  if (frame >= 0) return unpacked(zstdDecompressSync(bytes.subarray(frame)));
  if (!path.endsWith('.db')) return unpacked(bytes);
  const database = new Database(path, { readonly: true });
  const tables = database.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'").pluck().all();
  const values = tables.flatMap((name) => database.prepare(`SELECT * FROM "${name}"`).raw().all().flat());
  database.close();
  return [bytes, ...values].map((each) => unpacked(Buffer.isBuffer(each) ? each : Buffer.from(`${each}`))).join('\n');
}

it('every command has a line', () => {
  expect(new Set(LINES.map(([line]) => line.split(' ')[0]))).toEqual(new Set(COMMANDS.map(({ name }) => name)));
});

describe(`${SORTS.length * LINES.length} cells`, () => {
  const inputs = {
    ...SECRET_FILES,
    'server.mjs': SERVER,
    'firedrill.config.mjs': CONFIG,
    'firedrill.gate.yaml': 'version: 1\nname: g\nrandom: { seeds: 1 }\n',
    'runbook.md': '# Look\n\n```sh\njournalctl\n```\n',
    'look.yaml': SCENARIO,
    bug: '',
  };
  const searched = new Map<string, number>();
  let cwd: string;
  let hasMask = false;

  needsNamespaces();
  needsPrograms('git', 'script');
  afterAll(() => void vi.unstubAllEnvs());

  function plant(): void {
    vi.stubEnv('GIVEN', S.variable);
    cwd = userProject(inputs);
    cpSync(join(FIXTURE, 'server.mjs'), join(cwd, 'set.mjs'));
    cpSync(join(FIXTURE, 'adapter.mjs'), join(cwd, 'adapter.mjs'));
    const commit = '-c user.name=a -c user.email=a@example.invalid -c commit.gpgsign=false commit -qm one';
    for (const line of ['init -q', 'add -f -- . :!bug :!node_modules', commit, 'add bug', commit])
      execFileSync('git', line.split(' '), { cwd, stdio: 'pipe' });
  }

  /** For the commands that wait for a user. `answer` gets what has been printed so far. */
  async function withUser(words: string[], answer: (printed: string) => string | undefined): Promise<Ended> {
    const line = `stty rows 40 cols 150; exec ${[process.execPath, MAIN, ...words].join(' ')}`;
    const child = spawn('script', ['-qec', line, '/dev/null'], { cwd, env: { ...process.env, TERM: 'xterm', CI: '' } });
    let out = '';
    child.stdin.on('error', () => {});
    child.stdout.on('data', (bytes) => child.stdin.write(answer((out += bytes)) ?? ''));
    const [code] = await once(child, 'close');
    return { code, out, err: '' };
  }

  function run(words: string[]): Promise<Ended> {
    if (words[0] === 'tui') return withUser(words, (printed) => (/is in use/.test(printed) ? 'q' : undefined));
    if (words[0] === 'debug')
      return withUser(words, (printed) => (/ws:\/\/|127\.0\.0\.1/.test(printed) ? '\x03' : undefined));
    // Each command must learn the secrets by itself, as a new process does.
    forgetSecrets();
    forgetFileValues();
    return inProcess(cwd, ...words);
  }

  function newFiles(): string[] {
    return readdirSync(cwd, { recursive: false, encoding: 'utf8' })
      .filter((name) => name !== 'node_modules' && name !== '.git')
      .flatMap((name) => [name, ...globSync([`${name}/**`, `${name}/**/.*`], { cwd })])
      .filter((name) => !(name in inputs))
      .map((name) => join(cwd, name))
      .filter((path) => {
        const status = statSync(path);
        const isNew = status.isFile() && searched.get(path) !== status.mtimeMs;
        searched.set(path, status.mtimeMs);
        return isNew;
      });
  }

  async function check(line: string, expected: number): Promise<void> {
    const [bundle = ''] = globSync('reports/runs/set-swarm-swarm-1-????????.json', { cwd });
    const { code, out, err } = await run(line.replace('BUNDLE', bundle).split(' '));
    const texts = [['the output', out + err], ...newFiles().map((path) => [path, contentOf(path)])];
    hasMask ||= texts.some(([name, text]) => /run-1\.log$/.test(name!) && text!.includes('<secret:store.conf'));
    expect
      .soft(
        texts.flatMap(([name, text]) => sortsIn(text!).map((sort) => `${sort} in ${name}`)),
        line,
      )
      .toEqual([]);
    expect.soft(code, `${line}\n${out}${err}`).toBe(expected);
  }

  it('no command writes a planted secret', { timeout: 1_200_000 }, async () => {
    plant();
    for (const [line, code] of LINES) await check(line, code);
    // The search sees each secret, and the real node has printed its settings.
    expect([sortsIn(JSON.stringify(inputs) + S.variable), hasMask]).toEqual([SORTS, true]);
  });
});
