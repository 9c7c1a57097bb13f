/** Every name and value of the user's files has `madeup` or a piece of a made-up key, which no written file may have. */
import { globSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { needs } from '../programs/linux/kit.ts';
import { inProcess } from '../support/in-process.ts';
import { unpacked } from '../support/unpacked.ts';
import { userProject } from '../support/user-project.ts';

const TEXT = /madeup\w*|203\W+204\W+205|lemon\W+tiger|snapshot_count/gi;
const SETTINGS = 'snapshot_count = 20\nmadeupname = 1\nid = [201, 202, 203, 204, 205]\n';

const PROGRAMS = {
  node: "entry: new URL('./server.js', import.meta.url), args: ['--madeupoption']",
  linux: "command: ['bash', 'server.sh', '--madeupoption']",
};

const inputsOf = (runtime: keyof typeof PROGRAMS) => ({
  'kv.toml': SETTINGS,
  'words.yaml': 'restore: made up lemon tiger cabin river\n',
  'server.js': `import { existsSync, readFileSync, writeFileSync } from 'node:fs';
    const words = readFileSync('words.yaml', 'utf8').trim();
    console.log('ERROR starts with', words, /\\[.*/.exec(readFileSync('kv.toml', 'utf8'))[0]);
    if (existsSync('copy')) throw new TypeError('cannot read ' + words); // madeupcomment
    writeFileSync('copy', words);
    setInterval(() => {}, 1000);`,
  'server.sh': `MADEUPSHELL=1
    read -r words < words.yaml
    echo "ERROR starts with $words"
    [ -e copy ] && echo "FATAL cannot read $words" && kill -ABRT $$
    : > copy
    exec sleep 99`,
  'firedrill.gate.yaml': 'version: 1\nname: g\nrandom: { runs: 1 }\n',
  'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
    const files = { 'kv.toml': new URL('./kv.toml', import.meta.url) };
    export default defineSystem({
      services: { n1: { ${PROGRAMS[runtime]}, env: { MADEUPVARIABLE: 'on' }, files } },
      strikes: [{ fault: 'process.crash', host: 'n1', atMs: 100 }],
      faults: [], durationMs: 500, timeoutMs: 3_000, requireWork: false, finalRestart: false,
    });`,
});

describe.each(['node', 'linux'] as const)('with a %s program', (runtime) => {
  if (runtime === 'linux') needs();
  it('only a bug report quotes settings, and it reads them from the project', { timeout: 300_000 }, async () => {
    const inputs = inputsOf(runtime);
    const cwd = userProject(inputs);
    for (const line of ['fuzz --seeds 1 --keep night', 'gate --commit a', 'explore --seeds 1 --reports reports/own']) {
      const { code, out, err } = await inProcess(cwd, ...line.split(' '), '--jobs', '1');
      expect(code, line + out + err).toBe(1);
    }
    const written = globSync('{reports,corpus}/**', { cwd }).filter(
      (name) => statSync(join(cwd, name)).isFile() && !name.includes('/pack/'),
    );
    expect(written).toEqual(expect.arrayContaining(['reports/campaigns.db', 'reports/gate/report.html']));
    const texts = written.map((name) => unpacked(readFileSync(join(cwd, name))));
    expect(written.flatMap((name, at) => texts[at]!.match(TEXT)?.map((text) => `${name}: ${text}`) ?? [])).toEqual([]);
    expect(texts.join()).toContain('cannot read restore: <secret:words.yaml--');

    const [bundle] = globSync('reports/gate/runs/*.json', { cwd });
    const reportIn = async (folder: string): Promise<string> => {
      const { code, out, err } = await inProcess(folder, 'report', join(cwd, bundle!), '--format', 'text');
      expect(code, err).toBe(0);
      return out.replace(/\s+/g, ' ');
    };
    const report = await reportIn(cwd);
    expect(report).toContain('/app/kv.toml on n1 snapshot_count = 20 <left out> = 1 id = <left out> ');
    expect(report).toContain('Read it before you send it');
    expect(report).not.toMatch(/have changed since|no command lines/);
    const other = userProject(inputs);
    writeFileSync(join(other, 'kv.toml'), SETTINGS.replace('20\n', '30\n'));
    expect(await reportIn(other)).toMatch(/settings of n1 have changed since the run.* snapshot_count = 30/);
    if (runtime === 'node') return;
    const bare = userProject(inputs);
    rmSync(join(bare, 'kv.toml'));
    expect(await reportIn(bare)).toContain('This report has no command lines and settings');
  });
});

const STORE = `import { existsSync, readFileSync, writeFileSync } from 'node:fs';
  import { createServer } from 'node:http';
  const tenant = /= (.*)/.exec(readFileSync('store.conf', 'utf8'))[1];
  const [hasRun, values] = [existsSync('ran'), []];
  writeFileSync('ran', '', { flush: true });
  createServer(({ url }, response) => {
    if (url !== '/') values.push(url.slice(1));
    else if (hasRun) return ANSWER;
    response.end(JSON.stringify(values));
  }).listen(8000);`;

it.each([
  ['an error', "response.writeHead(403).end('not a member of ' + tenant)"],
  ['a value', 'response.end(JSON.stringify([tenant]))'],
])('a setting that comes back as %s of an operation is masked', { timeout: 300_000 }, async (_, answer) => {
  const cwd = userProject({
    'store.js': STORE.replace('ANSWER', answer),
    'adapter.js': `async function call({ node, signal }, path) {
        const response = await fetch('http://' + node + ':8000/' + path, { signal });
        if (!response.ok) throw new Error(await response.text());
        return response.json();
      }
      export const add = async (request) => void (await call(request, request.value));
      export const list = (request) => call(request, '');`,
    'firedrill.gate.yaml': 'version: 1\nname: g\nrandom: { runs: 1 }\n',
    'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
      const files = { 'store.conf': 'tenant = zq7hk29-madeup-xw41pp83' };
      export default defineSystem({
        services: { n1: { entry: new URL('./store.js', import.meta.url), files } },
        workload: { kind: 'set', burstMax: 2, everyMs: 300, adapter: new URL('./adapter.js', import.meta.url) },
        faults: ['process.crash'], episodes: 1, durationMs: 1_000, faultMsMax: 500, timeoutMs: 2_000,
      });`,
  });
  const { code, out, err } = await inProcess(cwd, 'gate', '--commit', 'a', '--jobs', '1');
  expect(code, out + err).toBe(1);
  const written = globSync('reports/**', { cwd }).filter((name) => statSync(join(cwd, name)).isFile());
  const texts = [out, ...written.map((name) => unpacked(readFileSync(join(cwd, name))))];
  expect(texts.join().match(TEXT)).toBeNull();
  expect(texts.join()).toContain('<secret:store.conf--');
});
