/** A failure that was seen before Ctrl-C or SIGTERM is named, saved and counted in the exit code. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { smallText } from '../scenarios/small-scenario.ts';
import { firedrillIn } from '../support/firedrill.ts';
import { inProcess } from '../support/in-process.ts';
import { REPETITION, sweep } from '../support/sweep.ts';
import { userProject } from '../support/user-project.ts';

/** The first run with a restart fails at once. Every later one waits for the file `go` before it fails. */
const CONFIG = `import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { defineProtocol } from 'firedrill';

function fail(node) {
  if (node.hasFailed) return false;
  node.hasFailed = true;
  if (mkdirSync('first', { recursive: true })) return false;
  writeFileSync('waiting-' + process.pid, '');
  while (!existsSync('go')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  return false;
}

function node(host) {
  const tick = () => host.setTimer(1, 10_000, 20_000, 0);
  return { isRestarted: host.incarnation > 1, onStart: tick, onTimer: tick, onMessage() {}, onDisk() {} };
}

const holds = (nodes) => [...nodes.values()].every((each) => !each.isRestarted || fail(each));
export default defineProtocol({
  services: { a: node },
  faults: ['process.crash'],
  finalRestart: false,
  durationMs: 2_000,
  properties: { 'never restarts': { when: 'always', holds } },
});`;

const project = (): string =>
  userProject({
    'firedrill.config.js': CONFIG,
    'firedrill.gate.yaml': 'version: 1\nname: g\nrandom: { seeds: 12 }\n',
  });

async function interrupted(line: string, signal: NodeJS.Signals, jobs: number, cwd = project(), awaited?: RegExp) {
  const main = join(import.meta.dirname, '../../src/cli/main.ts');
  const child = spawn(process.execPath, [main, ...line.split(' '), '--jobs', `${jobs}`], { cwd });
  onTestFinished(() => void child.kill('SIGKILL'));
  let said = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (said += text));
  // Once every worker waits, the result of the first failure has arrived.
  const allWait = (): void => expect(globSync('waiting-*', { cwd }), said).toHaveLength(jobs);
  await vi.waitFor(awaited ? () => expect(said).toMatch(awaited) : allWait, { timeout: 100_000 });
  child.kill(signal);
  const [code] = await once(child, 'close');
  writeFileSync(join(cwd, 'go'), '');
  return { cwd, code, said };
}

const LINES = ['fuzz --seeds 1..12 --verbose', 'run app-swarm --seeds 1..12', 'gate --commit a'];
const WAYS: [NodeJS.Signals, number][] = [
  ['SIGTERM', 1],
  ['SIGINT', 2],
];
const CASES = LINES.flatMap((line, at) => sweep([WAYS[at % 2]!], WAYS).map((way) => [line, ...way] as const));

it.each(CASES)('%s keeps its failure after %s with %i jobs', { timeout: 200_000 }, async (line, signal, jobs) => {
  const { cwd, code, said } = await interrupted(line, signal, jobs);
  expect(code, said).toBe(1);
  expect(said).toContain('never restarts');
  expect(said).toMatch(/not (have been )?repeated/);
  const [, bundle] = /firedrill replay (\S+)/.exec(said)!;
  expect((await inProcess(cwd, 'replay', bundle!)).out).toContain('reproduced');
  if (!line.startsWith('fuzz') || sweep(true, false)) return;
  const { summary } = JSON.parse(firedrillIn(cwd, 'fuzz', '--resume', '--jobs', '1', '--json').out);
  const whole = firedrillIn(cwd, ...line.split(' '), '--db', 'whole.db', '--jobs', '1', '--json');
  expect(summary).toEqual(JSON.parse(whole.out).summary);
});

it('corpus run keeps the entry that has failed', { timeout: 200_000 }, async () => {
  const cwd = project();
  writeFileSync(join(cwd, 'go'), '');
  const [, bundle] = /firedrill replay (\S+)/.exec((await inProcess(cwd, 'fuzz', '--seeds', '1', '--jobs', '1')).err)!;
  const [path] = /corpus\S+\.json/.exec((await inProcess(cwd, 'corpus', 'add', bundle!, '--note', 'restarts')).out)!;
  writeFileSync(join(cwd, 'corpus/second.json'), readFileSync(join(cwd, path)));
  for (const name of globSync('{go,first,waiting-*}', { cwd })) rmSync(join(cwd, name), { recursive: true });
  const { code, said } = await interrupted('corpus run', 'SIGINT', 1, cwd);
  expect([code, said]).toEqual([1, expect.stringMatching(/interrupted.*must pass .*never restarts.*1 more/s)]);
});

it('mutants keeps a mutant that it has not killed', { ...REPETITION, timeout: 200_000 }, async () => {
  const missed = /: (survived|not exercised)/;
  const { code, said } = await interrupted('mutants --seeds-max 1 --starts 1', 'SIGTERM', 1, userProject({}), missed);
  expect([code, said.split('interrupted')[1]]).toEqual([1, expect.stringMatching(missed)]);
});

it('drill keeps a procedure that has failed', { ...REPETITION, timeout: 200_000 }, async () => {
  const cwd = userProject({
    'a.yaml': smallText({ id: 'bad', covers: ['bad'], resolve: [{ id: 'no', run: 'true' }] }),
    'b.yaml': smallText({ id: 'good', covers: ['good'] }),
  });
  const line = 'drill a.yaml b.yaml --seeds 1..1000 --runs 100000 --json';
  const { code, said } = await interrupted(line, 'SIGINT', 1, cwd, /drilling good/);
  expect([code, said]).toEqual([1, expect.stringMatching(/bad: the unchanged procedure fails \S+\n.*replay /)]);
});
