/** Source that a runtime quotes in an error. All secrets are made up. */
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { isSameMessage } from '../../src/campaign/known-failures/identity/later-secrets.ts';
import { withoutValues } from '../../src/plan/messages.ts';
import { withPlainMasks } from '../../src/plan/secrets/masking.ts';
import { declarePrinted, forgetFileValues, maskedOutput } from '../../src/plan/secrets/quotes.ts';
import { needs } from '../programs/linux/kit.ts';
import { firedrillIn } from '../support/firedrill.ts';
import { unpacked } from '../support/unpacked.ts';
import { userProject } from '../support/user-project.ts';

beforeEach(forgetFileValues);

const FALSY = 'AssertionError [ERR_ASSERTION]: The expression evaluated to a falsy value:';
const SOURCE = "connect('lemon tiger cabin')";

function published(output: string): string {
  const log: string[] = [];
  const lines = output.split('\n').map((line) => {
    log.push(line);
    declarePrinted(log);
    return maskedOutput(maskedOutput(line));
  });
  return lines.join('\n').replace(/<secret:source--[a-p]{4}>/g, 'MASK');
}

it.each([
  `Traceback (most recent call last):\n  File "/app/a.py", line 3, in connect\n    ${SOURCE}\n    ^^^^^^^^^^^^^^\nKeyError: 7`,
  `  |   File "/app/a.py", line 3, in main\n  |     run(\n  |         ${SOURCE}\n  | KeyError: 7`,
  `/app/a.py:3: DeprecationWarning: use open\n  ${SOURCE}\nstarted on port 80`,
  JSON.stringify({ error: `Traceback:\n  File "/app/a.py", line 3, in main\n    ${SOURCE}\nKeyError: 7`, port: 80 }),
  `${FALSY}\n\n  ${SOURCE}\n\n    at serve (/app/a.js:3:1) {\n  generatedMessage: true`,
  JSON.stringify({ error: `${FALSY}\n\n  ${SOURCE}\n`, port: 80 }),
  `${FALSY} ${SOURCE}`,
  `file:///app/a.js:3\n${SOURCE}\n^\n\nError: it has failed`,
])('only the source is masked in %j', (output) => {
  expect(published(output)).toBe(output.replace(SOURCE, 'MASK'));
});

it.each([
  '  File "/usr/lib/python3.11/socket.py", line 8, in connect\n    sock.connect(address)',
  'members of the cluster:\n    the leader is n1',
])('%j stays', (output) => {
  expect(published(output)).toBe(output);
});

it.each(["ok(n < 3 || url === 'lemon')", 'assert.ok(entries.every((entry) => entry.index <= state.committedIndex))'])(
  'what 0.5.0 has stored of the expression %s covers only that one',
  (expression) => {
    const detailOf = (error: string) => withoutValues(withPlainMasks(error)).slice(0, 120).trim();
    const stored = detailOf(`${FALSY} ${expression}`);
    const found = [expression, 'ok(isOpen)'].map((each) => detailOf(maskedOutput(`${FALSY} ${each}`)));
    expect(found.map((each) => isSameMessage(stored, each))).toEqual([true, false]);
  },
);

const PROGRAMS = {
  'server.mjs': `import assert from 'node:assert';
    try { assert.ok(process.title === 'lemon tiger cabin'); } catch (error) { console.error(error); }
    setTimeout(() => assert.ok(process.title === 'lemon tiger river'), 500);`,
  'server.py': `import time\ntime.sleep(0.5)\nassert __name__ == 'lemon tiger cabin'\n`,
};

function expectNoSource(service: string): void {
  const config = `import { defineSystem } from 'firedrill/node';
    export default defineSystem({ services: { n1: ${service} }, faults: [], requireWork: false, durationMs: 900 });`;
  const cwd = userProject({ ...PROGRAMS, 'firedrill.config.js': config });
  const { code, out } = firedrillIn(cwd, 'fuzz', '--runs', '1', '--jobs', '1', '--reports', 'reports');
  expect([code, out]).toEqual([1, expect.stringContaining('AssertionError')]);
  // A pack has the programs themselves.
  const files = globSync(join(cwd, 'reports/**')).filter((path) => statSync(path).isFile() && !/\.pack/.test(path));
  const texts = files.map((path) => unpacked(readFileSync(path)));
  expect(files.filter((_, at) => texts[at].includes('lemon'))).toEqual([]);
  expect(texts.join()).toContain('<secret:source');
}

it('the files of a search have no source of a Node program', () => {
  expectNoSource("{ entry: new URL('./server.mjs', import.meta.url) }");
});

describe('with Python', () => {
  needs('/usr/bin/python3');

  it('the files of a search have no source', () => {
    expectNoSource("{ command: ['/usr/bin/python3', 'server.py'] }");
  });
});
