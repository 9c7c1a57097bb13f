// @module-tag rare

import { spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { globSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { freePort } from '../support/real-postgres.ts';
import { userProject } from '../support/user-project.ts';

const ROOT = join(import.meta.dirname, '../..');
const WORD = fc.noBias(fc.stringMatching(/^[a-z][A-Z]\d[A-Za-z\d]{11}$/));
const SECRET = fc.tuple(WORD, fc.constantFrom(...'+/&"<% '), WORD).map((parts) => parts.join(''));
const PLANTED = fc.record({ variable: SECRET, request: SECRET, row: SECRET, connection: WORD, xml: WORD });
type Planted = Record<'variable' | 'request' | 'row' | 'connection' | 'xml', string>;

const requests = (planted: Planted) => `
import { once } from 'node:events';
import { db, server } from './server.js';
const { request, row, xml } = ${JSON.stringify(planted)};
// The recorded command writes to the terminal by itself, and firedrill never sees that.
console.log = () => {};
db.prepare('INSERT INTO accounts VALUES (?, 0)').run(row);
if (!server.listening) await once(server, 'listening');
const body = JSON.stringify({ login: { password: { current: request } }, old: '<a><token>' + xml + '</token></a>' });
const headers = { 'x-api-key': row, 'content-type': 'application/json' };
await fetch('http://127.0.0.1:' + process.env.PORT + '/uses', { method: 'POST', headers, body });
process.exit();`;

/** The product has no switch for this, so the masking gets a list of secrets that keeps none. */
const NO_MASKING = `globalThis[Symbol.for('firedrill.secrets')] = { forms: Object.assign(new Map(), { set() {} }) };`;

/** Whether a text has eight characters in a row of any secret, as they are or in base64. */
function leaks(text: string, planted: Planted): boolean {
  const decoded = text.match(/[\w+/]{12,}/g)?.map((each) => Buffer.from(each, 'base64').toString('latin1'));
  const all = `${text} ${decoded}`;
  return Object.values(planted).some((secret) =>
    [...secret.matchAll(/(?=(\w{8}))/g)].some(([, piece]) => all.includes(piece!)),
  );
}

function unpacked(path: string): string {
  const text = readFileSync(path, 'latin1');
  const packed = /type="application\/gzip"[^>]*>([^<]+)/.exec(text)?.[1];
  return text + (packed === undefined ? '' : gunzipSync(Buffer.from(packed, 'base64')));
}

async function check(planted: Planted): Promise<void> {
  const folder = userProject({
    'package.json': '{"type": "module", "dependencies": {"@sqlite.org/sqlite-wasm": "*"}}',
    'server.js': readFileSync(join(ROOT, 'test/fixtures/secrets/server.js'), 'utf8'),
    'digests.js': `export const DIGESTS = ${JSON.stringify(Object.values(planted).map((each) => hash('sha256', each)))};`,
    'requests.js': requests(planted),
    'gate.yaml': 'version: 1\nname: g\nrandom:\n  seeds: 2\nallow: [vacuous]\n',
    'no-masking.cjs': NO_MASKING,
  });
  const outputs = new Map<string, string>();
  const run = (line: string, expected: number, variables = {}): string => {
    const env = { ...process.env, FIREDRILL_REPORTS: 'reports', ...variables };
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      [join(ROOT, 'src/cli/main.ts'), ...line.split(' ')],
      { cwd: folder, env, encoding: 'utf8' },
    );
    expect(status, `${line}\n${stdout}${stderr}`).toBe(expected);
    outputs.set(line, stdout + stderr);
    return stdout;
  };
  const leaking = (): string[] => {
    // This pattern leaves out `.env`, which is where the secrets belong.
    for (const name of globSync(['firedrill*', '{firedrill,reports,out}/**'], { cwd: folder }))
      if (statSync(join(folder, name)).isFile()) outputs.set(name, unpacked(join(folder, name)));
    return [...outputs].filter(([, text]) => leaks(text, planted)).map(([name]) => name);
  };

  const variables = {
    PORT: `${await freePort()}`,
    PARTNER_KEY: planted.variable,
    REPORTS: `Server=a;Password=${planted.connection}`,
  };
  run('record --yes --entry server.js -- node requests.js', 0, variables);
  rmSync(join(folder, 'app.db'));
  const { failures } = JSON.parse(run('explore --all --seeds 1..2 --jobs 1 --json', 1)).systems[0];
  const { bundle } = failures.find(({ message }: { message: string }) =>
    message.includes('too busy for <secret:PARTNER_KEY>'),
  );
  const [fuzz, gate] = [
    'fuzz --seeds 1..2 --jobs 1 --db reports/all.db',
    'gate --policy gate.yaml --commit abc --jobs 1 --reports out',
  ];
  run(fuzz, 1);
  run(gate, 1);
  run(`report ${bundle} --format perfetto --out out/perfetto.json`, 0);
  run(`accept ${bundle} --reason known`, 0);
  expect(run('explore --only seeds --seeds 1..2 --jobs 1', 0)).toContain('Accepted: ');
  expect(leaking()).toEqual([]);
  for (const name of ['reports/all.db', 'out/perfetto.json', 'out/report.html'])
    expect(outputs.get(name), name).toContain('<secret:');

  // Without masking, the same bundle gives the same hash, and the same search finds the secrets.
  const unmasked = { NODE_OPTIONS: '--require ./no-masking.cjs' };
  expect(run(`replay ${bundle}`, 1, unmasked)).toContain('reproduced: hash');
  run(gate, 1, unmasked);
  expect(leaking()).toEqual(
    expect.arrayContaining([gate, 'out/report.html', 'out/report.json', 'out/summary.md', 'out/junit.xml']),
  );
}

it('lets no planted secret into any output, unless masking is turned off', { timeout: 900_000 }, async () => {
  // One planting takes nine commands, so further ones are tried only on request.
  const numRuns = Number(process.env['FIREDRILL_PLANTINGS'] ?? 1);
  await fc.assert(fc.property(PLANTED, check), { seed: 1, numRuns, endOnFailure: true });
});
