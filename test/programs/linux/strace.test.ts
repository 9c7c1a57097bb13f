import { expect, it } from 'vitest';
import { systemOf } from '../../../src/commands/explore/seeds.ts';
import { runSystem } from '../../../src/engine/run.ts';
import { defineSystem } from '../../../src/library/node.ts';
import type { FaultPlan } from '../../../src/plan/plan.ts';
import { compiled } from './kit.ts';

const root = compiled({ killed: ['killed.c'] });
const KILLED = ['[1000] +++ killed by SIGKILL +++', '[1001] read(3) = ?', '[1001] +++ killed by SIGKILL +++'];

/** Each line has only the first argument of its call. */
async function linesOf(command: string[], faults: Pick<FaultPlan, 'kind' | 'params'>[]): Promise<string[]> {
  const strikes = [{ fault: 'process.crash', host: 'n1', atMs: 105 }] as const;
  const services = { n1: { command } };
  const system = await systemOf(
    defineSystem({ root, services, faults: [], strikes, finalRestart: false, durationMs: 300 }),
  );
  const plan = system.draw(1);
  const lines: string[] = [];
  const onSystemCall = (line: string): number => lines.push(line.replace(/^\S+ n1 /, '').replace(/[<,].*\)/, ')'));
  runSystem(
    system,
    { ...plan, faults: faults.map((fault) => ({ ...plan.faults[0]!, durationUs: 0, ...fault })) },
    { onSystemCall },
  );
  return lines;
}

function firstEnding(lines: string[]): string[] {
  const at = lines.findIndex((line) => line.includes('+++'));
  return lines.slice(at - 1, at + 3);
}

it.each([
  ['process.crash-in-call', 'fsync', 'before'],
  ['process.crash-in-call', 'write', 'after'],
  ['host.power-loss-in-call', 'fsync', 'before'],
  ['host.power-loss-in-call', 'fsync', 'after'],
])('%s at %s (%s) leaves each call without a result', async (kind, call, when) => {
  const lines = await linesOf(['./killed'], [{ kind, params: { call, when } }]);
  expect(firstEnding(lines)).toEqual([`[1000] ${call}(5) = ?`, ...KILLED]);
  expect(lines.slice(lines.indexOf(KILLED[2]!)).filter((line) => line.startsWith('[1000]'))).toEqual([]);
});

it.each(['process.crash', 'host.power-loss'])('%s cuts the calls that wait', async (kind) => {
  const lines = await linesOf(['./killed'], [{ kind, params: {} }]);
  expect(firstEnding(lines)).toEqual(['[1000] clock_nanosleep(0) = ?', ...KILLED]);
});

it('a process that ends itself has the lines of the real strace', async () => {
  const [exited, killed] = [await linesOf(['./killed', 'exit'], []), await linesOf(['./killed', '9'], [])];
  expect(firstEnding(exited)).toEqual([
    '[1000] exit_group(3) = ?',
    ...KILLED.map((line) => line.replace('killed by SIGKILL', 'exited with 3')),
  ]);
  expect(firstEnding(killed)).toEqual(['[1000] kill(1000) = ?', ...KILLED]);
});

it('the end of a run is no kill', async () => {
  const lines = await linesOf(['./killed'], []);
  expect(lines).toContain('[1000] fsync(5) = 0');
  expect(lines.filter((line) => /\+\+\+|= \?/.test(line))).toEqual([]);
});
