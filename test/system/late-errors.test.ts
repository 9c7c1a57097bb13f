/** A node of a cluster does something wrong once, at the first request after a restart. */
import { expect, it } from 'vitest';
import { inProcess } from '../support/in-process.ts';
import { userProject } from '../support/user-project.ts';

function project(bug: string, more = '') {
  return userProject({
    'store.js': `import fs from 'node:fs';
      import { createServer } from 'node:http';
      import { exposeState } from 'firedrill/probes';
      const save = (name, text) => {
        fs.appendFileSync(name, text, { flush: true });
        fs.fsyncSync(fs.openSync('.'));
      };
      const hasRun = fs.existsSync('log');
      save('log', '');
      const values = fs.readFileSync('log', 'utf8').split(' ').slice(0, -1);
      let [role, term] = ['leader', 1];
      exposeState(() => ({ role, term, commit_number: values.length }));
      createServer(({ url }, response) => {
        if (hasRun && !fs.existsSync('once')) {
          save('once', '');
          ${bug}
        }
        if (url !== '/') save('log', values[values.push(url.slice(1)) - 1] + ' ');
        response.end(JSON.stringify(values));
      }).listen(8000);`,
    'adapter.js': `const call = async ({ node, signal }, path) =>
        (await fetch('http://' + node + ':8000/' + path, { signal })).json();
      export const add = async (request) => void (await call(request, request.value));
      export const list = (request) => call(request, '');`,
    'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
      export default defineSystem({
        services: { n1: { entry: new URL('./store.js', import.meta.url) } }, state: 'exposed',
        workload: { kind: 'set', everyMs: 300, adapter: new URL('./adapter.js', import.meta.url) },
        faults: ['process.crash'], timeoutMs: 3_000, ${more}
      });`,
  });
}

const boot = (bug: string, more = '') => inProcess(project(bug, more), 'boot', '--quiet');

const thrown = (code: string) => `throw Object.assign(new Error('checksum mismatch'), { code: '${code}' });`;
const FATAL = 'logLines: { fatal: [/mismatch/], harmless: [/repaired/] }';

it.each([
  ['an exit with a fatal error', "console.error('FATAL checksum mismatch'); process.exit(1);", ''],
  ['an error with the code of a disk that has not failed', thrown('EIO'), ''],
  [
    'an error with the words of a disk that has not failed',
    "throw new Error('checksum mismatch: disk I/O error');",
    '',
  ],
  ['an error with the code of a connection that nobody has refused', thrown('ECONNREFUSED'), ''],
  ['a fatal line without a newline', "process.stderr.write('checksum mismatch');", FATAL],
])('%s fails', async (_, bug, more) => {
  const { code, out, err } = await boot(bug, more);
  expect(code, out + err).toBe(1);
  expect(out).toMatch(/but fails.*checksum mismatch/s);
});

it('a line that its end makes harmless passes', async () => {
  const { code, out, err } = await boot("process.stderr.write('mismatch'); console.error(' repaired');", FATAL);
  expect(code, out + err).toBe(0);
});

it('boot gives the time of each state, and says that no node led at a failed check', async () => {
  const { code, out, err } = await boot("role = 'candidate';");
  expect(code, out + err).toBe(1);
  expect(out).toMatch(
    /before the kill:\nn1 reports .*"leader".*when the check failed:\nn1 reports .*"candidate".*the nodes had no leader\.\n/s,
  );
});

it('boot is inconclusive if its checks have a doubt', async () => {
  const { code, out, err } = await boot('term = undefined;');
  expect(code, out + err).toBe(2);
  expect(out).toContain('n1 no longer reports its term');
});

it('a doubt in the run without faults is counted beside those of the seeds', async () => {
  const { code, out, err } = await inProcess(
    project('term = undefined;', 'episodes: 1'),
    'explore',
    '--seeds',
    '1',
    '--jobs',
    '1',
  );
  expect(code, out + err).toBe(2);
  expect((out + err).replace(/\s+/g, ' ')).toMatch(/first the run without faults|2 runs are undecided/);
});
