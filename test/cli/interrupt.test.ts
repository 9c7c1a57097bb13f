/** A failure that was seen before Ctrl-C or SIGTERM is named, saved and counted in the exit code. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { firedrillIn } from '../support/firedrill.ts';
import { sweep } from '../support/sweep.ts';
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

async function interrupted(line: string, signal: NodeJS.Signals, jobs: number) {
  const cwd = userProject({
    'firedrill.config.js': CONFIG,
    'firedrill.gate.yaml': 'version: 1\nname: g\ndrawn: { seeds: 12 }\n',
  });
  const main = join(import.meta.dirname, '../../src/cli/main.ts');
  const child = spawn(process.execPath, [main, ...line.split(' '), '--jobs', `${jobs}`], { cwd });
  onTestFinished(() => void child.kill('SIGKILL'));
  let said = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (said += text));
  // Once every worker waits, the result of the first failure has arrived.
  await vi.waitFor(() => expect(globSync('waiting-*', { cwd }), said).toHaveLength(jobs), { timeout: 100_000 });
  child.kill(signal);
  const [code] = await once(child, 'close');
  writeFileSync(join(cwd, 'go'), '');
  return { cwd, code, said };
}

const LINES = ['fuzz --seeds 1..12', 'run app-swarm --seeds 1..12', 'gate --commit a'];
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
  expect(firedrillIn(cwd, 'replay', bundle!).out).toContain('reproduced');
  if (!line.startsWith('fuzz') || sweep(true, false)) return;
  const { summary } = JSON.parse(firedrillIn(cwd, 'fuzz', '--resume', '--jobs', '1', '--json').out);
  const whole = firedrillIn(cwd, ...line.split(' '), '--db', 'whole.db', '--jobs', '1', '--json');
  expect(summary).toEqual(JSON.parse(whole.out).summary);
});
