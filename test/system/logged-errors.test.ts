import { expect, it } from 'vitest';
import { LoggedErrorSum } from '../../src/commands/totals/logged-errors.ts';
import { FactLog } from '../../src/plan/facts/fact-log.ts';
import { LoggedErrors } from '../../src/system/run/logged-errors.ts';
import { inProcess } from '../support/in-process.ts';
import { userProject } from '../support/user-project.ts';

function passedWith(text: string) {
  const facts = new FactLog();
  const logged = new LoggedErrors(facts);
  for (const line of text.split('\n')) logged.hear(0, line, (each) => each.includes('harmless'));
  return { verdict: 'passed', ...facts.result() };
}

function listOf(...runs: ReturnType<typeof passedWith>[]): string[] {
  const sum = new LoggedErrorSum();
  for (const run of runs) sum.add(run);
  return sum.report('', () => {}).lines.slice(1);
}

it.each([
  [
    'java.lang.NullPointerException\n\tat java.base/java.util.Map.get(Map.java:1)\n\tat a.Log.add(Log.java:67)',
    /programming error.*\(at Log.java:67\)$/,
  ],
  [
    'Traceback (most recent call last):\n  File "a.py", line 2, in add\n    log[7]\nIndexError: out of range',
    /programming error.*\(at a.py:2\)$/,
  ],
  ['{"level":"warn","msg":"recovered","error":"runtime error: index out of range [7]"}', /programming error/],
  ['java.io.EOFException\n\tat a.Log.read(Log.java:9)\nCaused by: java.io.IOException', /exception.*EOF.*Log.java:9/],
  [
    '10:00:01 ERROR entry 7 is odd\nINFO fine\nERROR harmless\n10:00:02 ERROR entry 8 is odd',
    /error line, 2 in 1 run: ERROR entry # is odd/,
  ],
])('lists %j', (text, line) => expect(listOf(passedWith(text))).toEqual([expect.stringMatching(line)]));

it('leaves out common error lines, and the lines of failed runs', () => {
  const common = passedWith('ERROR no peer\nTypeError: odd');
  const failed = { ...passedWith('ERROR rare'), verdict: 'failed' };
  expect(listOf(common, common, failed)).toEqual(['  programming error, 2 in 2 runs: TypeError: odd']);
});

it('a campaign saves a run that shows the line', async () => {
  const cwd = userProject({
    'server.js': 'try { null.head; } catch (error) { console.log(error.stack); } setInterval(() => {}, 1000);',
    'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
export default defineSystem({ services: { n1: new URL('./server.js', import.meta.url) }, faults: [], durationMs: 100 });`,
  });
  const { exercised } = JSON.parse((await inProcess(cwd, 'fuzz', '--seeds', '2', '--jobs', '1', '--json')).out);
  expect(exercised.loggedErrors).toMatchObject([{ runs: 2, line: expect.stringMatching(/^TypeError.*server.js:1/) }]);
  expect((await inProcess(cwd, 'replay', exercised.loggedErrors[0].bundle, '--logs')).out).toMatch(
    /TypeError.*reproduced/s,
  );
});
