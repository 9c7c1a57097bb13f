/** The options of `replay` that look into a run: --logs, --exec and --core. */
import { spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { register } from '../../src/cluster/registry/registry.ts';
import { lineOf, projectOf } from '../programs/linux/code/kit.ts';
import { compiled, needs } from '../programs/linux/kit.ts';
import { firedrill } from '../support/firedrill.ts';

const root = compiled({ falls: ['-g', 'falls.c'] });
const SECRET = 'Zq81xKp02LmWv77';
const COUNTER = `printf 'key %s \\033]0;title\\007\\n' $API_KEY
  [ -e count ] && kill -ABRT $$
  for i in 1 2 3; do echo $i >count; sync; echo tick $i; sleep 1; done; exec sleep 999`;

afterAll(() => register());

/** Runs seed 1, and returns a function that runs a command on its bundle. */
async function failing(definition: object) {
  const folder = projectOf({ root, faults: [], finalRestart: false, requireWork: false, ...definition });
  const config = ['--config', join(folder, 'firedrill.config.js')];
  const { out, err } = await firedrill(
    'explore',
    '--seed',
    '1',
    '--jobs',
    '1',
    '--shrink-for',
    '1ms',
    '--reports',
    folder,
    ...config,
  );
  const [bundle] = globSync(join(folder, 'runs/*.json'));
  expect(bundle, out + err).toBeDefined();
  return (command: string, ...words: string[]) => firedrill(command, bundle!, ...config, ...words);
}

const node = { command: ['sh', '-c', COUNTER], env: { API_KEY: SECRET } };
const COUNTERS = {
  services: { n1: node, n2: node },
  strikes: [{ fault: 'host.power-loss', host: 'n2', atMs: 2_500 }],
  durationMs: 5_000,
};

it('--logs and the report have all lines in one order, with the faults, and without secrets or escapes', async () => {
  const on = await failing(COUNTERS);
  const { code, out } = await on('replay', '--logs');
  expect(code).toBe(1);
  expect(
    out
      .match(/tick \d/g)!
      .join('')
      .replaceAll('tick ', ''),
  ).toBe('112233');
  expect(out).toMatch(/tick 3\n.* \* fault host.power-loss on n2.*n2 \| key \w+ \\u001b\]0.*INV-NO-EXCEPTION fails/s);
  expect(out).not.toContain('\u001b');
  const { logs } = JSON.parse(
    (await on('replay', '--logs', '--json', '--node', 'n1', '--from', '2s', '--until', '2.6s')).out,
  );
  expect(logs).toMatchObject([{ node: 'n1', kind: 'output', text: 'tick 3' }, { kind: 'fault' }]);
  const { signatures } = JSON.parse((await on('report', '--format', 'json')).out);
  expect(signatures[0].detail.output).toEqual(expect.arrayContaining(logs));
});

it('--logs does not blame an injected kill on memory', async () => {
  const on = await failing({ ...COUNTERS, strikes: [{ fault: 'process.crash', host: 'n2', atMs: 2_500 }] });
  const { out } = await on('replay', '--logs');
  expect(out).toContain('n2 * process ends: killed with SIGKILL');
  expect(out).not.toContain('oom');
});

it('--exec sees a node as it is at that moment, and says what keeps it from working', async () => {
  const on = await failing(COUNTERS);
  const exec = (until: string, ...words: string[]) =>
    on('replay', '--node', 'n2', '--until', until, '--exec', ...words);
  const document = JSON.parse((await exec('1.5s', 'cat count | tr 2 b; echo $API_KEY >&2; exit 5', '--json')).out);
  expect(document).toMatchObject({
    stoppedUs: 1_500_000,
    exec: { atUs: 1_500_000, exitCode: 5, stdout: 'b\n', stderr: `${SECRET}\n` },
  });
  // The power loss is held back for the command.
  expect(await exec('2.499s', 'sleep 2; cat count')).toMatchObject({ code: 1, out: expect.stringContaining('\n3\n') });
  for (const [until, command, problem] of [
    ['2.6s', 'true', 'n2 is down at 2.6'],
    ['99s', 'true', 'after the end of the run'],
    ['1s', 'no-such-tool', 'a program was not found'],
    ['1s', 'sleep 11', 'did not end within 10 s'],
  ] as const)
    expect(await exec(until, command)).toMatchObject({ code: 64, err: expect.stringContaining(problem) });
  expect((await exec('1s', 'sleep 11', '--exec-for', '12s')).out).toContain('exited with 0');
});

describe('--core of a crash', () => {
  needs('gdb');

  it('does not blame a signal that the program has survived', async () => {
    const on = await failing({ services: { db: { command: ['./falls', 'exit'], restart: 'no' } } });
    const { out, err } = await on('replay', '--node', 'db', '--core', join(root, 'exit'));
    expect(out, err).toContain('in the call with which it exits');
  });

  it.each([
    ['plain', 'SIGSEGV', '#0', 'fault'],
    ['handler', 'SIGSEGV', '#0', 'fault'],
    ['abort', 'SIGABRT', '#\\d', 'abort'],
  ])('has the instruction and the signal: %s', async (how, signal, frame, comment) => {
    const on = await failing({ services: { db: { command: ['sh', '-c', `./falls ${how}; exit $?`] } } });
    const { out, err } = await on('replay', '--node', 'db', '--core', join(root, how));
    expect(out, err).toContain(`where it got ${signal}`);
    const { stdout } = spawnSync('gdb', ['-nx', '-batch', '-ex', 'bt', 'falls', how], { cwd: root, encoding: 'utf8' });
    expect(stdout).toContain(`terminated with signal ${signal}`);
    expect(stdout).toMatch(new RegExp(`${frame} .*fall .*falls.c:${lineOf('c/falls.c', `// ${comment}`)}`));
  });
});

it('boot shows the first exit of a node, of which its later errors are only consequences', async () => {
  const start = `if mkdir data 2>/dev/null; then echo 'ERROR: a typo'; exit 3; fi
    for peer in a b c d; do echo "error: failed to reach $peer"; done; exec sleep 999`;
  const folder = projectOf({
    services: { n1: { command: ['sh', '-c', start] } },
    ready: { port: 7_000 },
    timeoutMs: 1_000,
  });
  const { out } = await firedrill('boot', '--quiet', '--config', join(folder, 'firedrill.config.js'));
  expect(out).toMatch(/first exited with 3 at .*\n +after printing: ERROR: a typo/);
});
