import { execFileSync } from 'node:child_process';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readConfig } from '../../src/campaign/config.ts';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import type { DefinedSystem } from '../../src/library/firedrill.ts';
import { needs } from '../programs/linux/kit.ts';
import { firedrillIn } from '../support/firedrill.ts';
import { inProcess } from '../support/in-process.ts';
import { REPETITION, sweep } from '../support/sweep.ts';
import { userProject } from '../support/user-project.ts';

/** Go has such a cache of its own. The dependencies come from `go mod download` and `cargo fetch` in the two examples. */
const TARGET = process.env['CARGO_TARGET_DIR'] ?? join(homedir(), '.cache/firedrill/cargo');
const env = {
  ...process.env,
  CARGO_TARGET_DIR: TARGET,
  CARGO_NET_OFFLINE: 'true',
  GOPROXY: 'off',
  CGO_ENABLED: '0',
  // With -trimpath, Go would compile the standard library that test/programs/linux/code has built a second time.
  GOFLAGS: '-buildvcs=false',
};
const COLD_BUILD_MS = 1_200_000;

const sh = (cwd: string, line: string) => execFileSync('sh', ['-c', line], { cwd, env, stdio: 'pipe' });
const systemIn = async (folder: string, file = 'firedrill.config.mjs') =>
  (await readConfig(join(folder, file)))[0] as DefinedSystem;

function isFetched(example: string, fetch: string): boolean {
  try {
    sh(join(import.meta.dirname, '../../examples', example), fetch);
    return true;
  } catch (error) {
    if (process.env['FIREDRILL_NEEDS_SERVERS']) throw error;
    return false;
  }
}

/** What the templates talk to before they are filled in. Only n1 serves, and it loses its data when it restarts. */
const SERVER = `import { createServer } from 'node:http'; import { hostname } from 'node:os'; import { text } from 'node:stream/consumers';
  const values = new Map(), log = [];
  let holder, token = 0;
  createServer(async (request, response) => {
    const [, path, from] = request.url.split('/');
    if (/^(add|take|count)$/.test(path) && hostname() === 'n1') {
      const count = (values.get(from) ?? 0) + (path === 'take' ? -1 : 1) * request.url.split('/')[3];
      return response.end(count < 0 ? 'too few' : String(values.set(from, count).get(from)));
    }
    if (path === 'log' && hostname() === 'n1')
      return response.end(from ? log.slice(from, +from + 5).join('\\n') : String(log.push(await text(request)) - 1));
    if (path === 'set' && hostname() === 'n1')
      return response.end(request.method === 'GET' ? log.join('\\n') : void log.push(await text(request)));
    if (path === 'queue' && hostname() === 'n1') {
      if (from === undefined) return response.end(void values.set(await text(request), 0));
      if (from !== 'next') return response.end(void values.delete(from.slice(1)));
      const [due] = [...values].find(([, dueMs]) => dueMs <= Date.now()) ?? [];
      return response.end(due && values.set(due, Date.now() + 2000) && due + ' r' + due);
    }
    if (path === 'lock' && hostname() === 'n1') {
      if (request.method === 'DELETE' && holder === from) holder = undefined;
      return response.end(String(request.method === 'PUT' && (holder ??= from) === from && ++token));
    }
    if (path === 'transaction' && hostname() === 'n1') {
      const steps = (await text(request)).trim().split('\\n').map((line) => line.split(' '));
      const listOf = ([, key, value = '']) => values.set(key, [values.get(key), value].join(' ').trim()).get(key);
      return response.end(steps.map(listOf).join('\\n'));
    }
    if (request.method === 'PUT') values.set(request.url, await text(request));
    if (hostname() !== 'n1') return response.writeHead(503).end('not the "leader"\\n');
    response.writeHead(values.has(request.url) ? 200 : 404).end(values.get(request.url));
  }).listen(8000);`;

/** Builds the adapter, and puts the server into the config. Returns the config's text. */
function fillIn(folder: string): string {
  sh(folder, 'test ! -e firedrill.build.sh || tail -n 1 firedrill.build.sh | sh');
  writeFileSync(join(folder, 'store.mjs'), SERVER);
  const config = join(folder, 'firedrill.config.mjs');
  const filledIn = readFileSync(config, 'utf8')
    .replace(/command: .*YOUR-SERVER.*/, "entry: new URL('./store.mjs', import.meta.url),")
    .replace(' adapter:', ' clients: 1,$&')
    .replace(/faults: .*/, 'faults: [], durationMs: 1000,');
  writeFileSync(config, filledIn);
  return filledIn;
}

async function expectLoss(folder: string, file: string | undefined, site: RegExp): Promise<void> {
  const { result, subject } = await runSeed(await systemOf(await systemIn(folder, file)), 1, false);
  expect(result.findings[0]?.site).toMatch(site);
  // The history is checked before the last restart too, so it was right until then.
  expect(subject.world.machines[0]!.incarnation).toBe(subject.world.machine('workload-1')!.incarnation + 1);
}

describe.each([
  ['go', 'go', 'go.mod', 'module example.com/own\n\ngo 1.21\n'],
  ['rust', 'cargo', 'Cargo.toml', '[workspace]\n'],
  ['java', 'javac', 'pom.xml', ''],
  ['cpp', 'c++', 'CMakeLists.txt', 'project(store CXX)'],
  ['javascript', 'sh', 'README.md', 'This folder has no sources.'],
  ['python', '/usr/bin/python3', 'pyproject.toml', ''],
])('init in a project in %s', (language, tool, sign, text) => {
  needs(tool);

  it('writes a config and an adapter that find lost data', { timeout: COLD_BUILD_MS }, async ({ skip }) => {
    skip(language === 'rust' && !isFetched('rust-log', 'cargo fetch'), 'run cargo fetch in examples/rust-log');
    const folder = userProject({ [sign]: text });
    const { code, out } = await inProcess(folder, 'init', '--json');
    expect([code, JSON.parse(out).found]).toEqual([2, { language }]);
    const filledIn = fillIn(folder);
    writeFileSync(join(folder, 'log.mjs'), filledIn.replace("'key-value', cas: false", "'log'"));
    const ofLog = ['log.mjs', /^(lost|diverged)$/] as const;
    for (const [file, site] of sweep([ofLog], [ofLog, [undefined, /^not linearizable$/]]))
      await expectLoss(folder, file, site);
  });

  it.for([
    ['set', /^lost$/],
    ['lock', /^(stale token|two holders)$/],
    ['transactions', /^(lost|diverged)$/],
    ['queue', /^lost$/],
    ['own', /^wrong reply to count$/],
  ] as const)(
    'does so for the workload %s',
    { ...(language !== 'javascript' && REPETITION), timeout: COLD_BUILD_MS },
    async ([kind, site], { skip }) => {
      skip(language === 'rust' && !isFetched('rust-log', 'cargo fetch'), 'run cargo fetch in examples/rust-log');
      skip(language === 'cpp' && kind === 'own', 'there is no kit for C++');
      const folder = userProject({ [sign]: text });
      await inProcess(folder, 'init', '--workload', kind);
      fillIn(folder);
      await expectLoss(folder, undefined, site);
    },
  );
});

it('boot tries the adapter once it is edited, and init then writes the policy', {
  ...REPETITION,
  timeout: 300_000,
}, () => {
  const folder = userProject();
  firedrillIn(folder, 'init');
  writeFileSync(join(folder, 'store.mjs'), SERVER);
  const config = join(folder, 'firedrill.config.mjs');
  const filledIn = readFileSync(config, 'utf8')
    .replace(/command: .*YOUR-SERVER.*/, "entry: new URL('./store.mjs', import.meta.url),")
    .replace('ready:', 'durationMs: 1000, $&');
  writeFileSync(config, filledIn);
  expect(firedrillIn(folder, 'boot')).toMatchObject({
    code: 0,
    err: expect.stringContaining('No operation was tried'),
  });
  appendFileSync(join(folder, 'firedrill-adapter/adapter.mjs'), '// Edited.\n');
  expect(firedrillIn(folder, 'boot')).toMatchObject({
    code: 1,
    out: expect.stringMatching(/put k.*but fails after the power loss/s),
  });
  const { out } = firedrillIn(folder, 'init');
  expect(out).toMatch(/wrote +firedrill.gate.yaml/);
  expect(out).toContain('The run without faults fails after the power loss of all services');
  const listed = firedrillIn(folder, 'list').out;
  expect(listed).toMatch(/clock-skew .*firedrill-project.*firedrill run --system firedrill-project/s);
  expect(listed).not.toContain('aitbc');
});

it.each([
  ['Linux', "command: ['sleep', '999']"],
  ['Node', "entry: new URL('./idle.mjs', import.meta.url)"],
])('init gives a cluster of %s programs a short gate, and says so', async (_, program) => {
  const folder = userProject({
    'adapter.mjs': 'export const add = () => {}, list = () => [];',
    'idle.mjs': 'setInterval(() => {}, 1000);',
    'firedrill.config.mjs': `import { defineSystem } from 'firedrill/node';
      export default defineSystem({ services: { a: { ${program} } }, durationMs: 300, timeoutMs: 1000,
        workload: { kind: 'set', adapter: new URL('./adapter.mjs', import.meta.url) } });`,
  });
  expect((await inProcess(folder, 'init', '--ci', 'none')).out).toContain('40 runs with random faults');
  expect(readFileSync(join(folder, 'firedrill.gate.yaml'), 'utf8')).toMatch(/runs: 40\n.*seeds: 1\n/s);
});

it('init writes the config of a log, and lets git ignore the built adapter', async () => {
  const folder = userProject();
  await inProcess(folder, 'init', '--workload', 'log', '--language', 'go');
  expect(readFileSync(join(folder, 'firedrill.config.mjs'), 'utf8')).toContain(
    "workload: { kind: 'log', valueBytesMax: 6_000, adapter:",
  );
  expect(readFileSync(join(folder, 'firedrill-adapter/.gitignore'), 'utf8')).toBe('/adapter\n');
});

it('init keeps an adapter that has been edited', async () => {
  const folder = userProject({ 'firedrill-adapter/adapter.py': 'mine' });
  expect((await inProcess(folder, 'init', '--language', 'python')).out).toMatch(/kept +firedrill-adapter\/adapter.py/);
  expect(readFileSync(join(folder, 'firedrill-adapter/adapter.py'), 'utf8')).toBe('mine');
  const { out } = await inProcess(folder, 'init', '--language', 'python');
  expect(out).toContain('Leave --language out');
  expect(out).toContain('docs/guides/set-up.md');
  expect(out).not.toContain('must have adapter');
});

/** A bug of hashicorp/raft that docs/findings/hashicorp-raft.md explains. No other failure is allowed. */
const REJECTS_FOR_EVER = /raft: failed to get log entry: index=1 error="log not found"/;

describe.each([
  ['go-store', 'go', 'go mod download', 'go build -o bin/ ./...'],
  [
    'rust-log',
    'cargo',
    'cargo fetch',
    'cargo build --locked && mkdir -p target/debug && cp "$CARGO_TARGET_DIR"/debug/server "$CARGO_TARGET_DIR"/debug/adapter target/debug',
  ],
])('examples/%s', (example, tool, fetch, build) => {
  needs(tool);

  it('passes under faults', { ...REPETITION, timeout: COLD_BUILD_MS }, async ({ skip }) => {
    skip(!isFetched(example, fetch), `run ${fetch} in examples/${example}`);
    const folder = userProject({}, example);
    sh(folder, build);
    const system = await systemOf(await systemIn(folder));
    for (let seed = 1; seed <= sweep(1, 20); seed++) {
      const { result, subject } = await runSeed(system, seed, false);
      const { site, args } = result.findings[0] ?? {};
      const stuck = site === 'nodes converge' && subject.world.machines.find(({ name }) => name === args['on']);
      if (stuck && REJECTS_FOR_EVER.test(subject.evidence.logs(stuck.id).at(-1))) continue;
      expect([seed, site ?? result.verdict]).toEqual([seed, 'passed']);
    }
  });
});
