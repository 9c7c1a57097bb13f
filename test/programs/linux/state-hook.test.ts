import { expect, it } from 'vitest';
import { systemOf } from '../../../src/commands/explore/seeds.ts';
import { defineSystem, type SystemDefinition } from '../../../src/library/node.ts';
import { READY } from '../../../src/system/definition/cluster.ts';
import { runOn } from '../../../src/system/prepare/system.ts';
import { endings } from '../../replicated/runs.ts';
import { compiled } from './kit.ts';

const root = compiled({ reports: ['reports.c'] });
const SHORT = { root, faults: [], durationMs: 100, timeoutMs: 1_000, finalRestart: false, state: 'hook' } as const;

async function runOf(more: Pick<SystemDefinition, 'services'> & Partial<SystemDefinition>) {
  const system = await systemOf(defineSystem({ ...SHORT, ...more }));
  return runOn(system, system.draw(1), { recording: false });
}

it('the lines of a Linux program take no time and touch no disk, also through stdio', async () => {
  const { subject } = await runOf({ services: { a: { command: ['./reports'] } } });
  expect(subject.evidence.logs(0)).toEqual(['0 ns']);
  expect(subject.evidence.nodes.get('a')).toEqual({ role: 'follower', term: 100 });
  expect(subject.world.machines[0]!.disk.counters.writes).toBe(0);
});

it('a program that spins through the hook does not stop the world', async () => {
  const { subject } = await runOf({ durationMs: 2_000, services: { a: { command: ['./reports', 'spins'] } } });
  expect(subject.evidence.logs(0)).toEqual(['0 ns', 'time passes']);
});

it('a script can write them, and is told which line is wrong', async () => {
  const script = (line: string) => ({
    command: [
      'sh',
      '-c',
      `for line in '{"term":2}' '${line}'; do echo "$line" >> "$FIREDRILL_STATE"; done; exec sleep 9`,
    ],
    tools: ['sleep'],
  });
  expect(await endings(defineSystem({ ...SHORT, services: { a: script('{"term":1}') } }), 1)).toEqual([READY.term]);
  await expect(runOf({ services: { a: script('{"role":"boss"}') } })).rejects.toThrow(/state of a, line 2 .*: role: /);
});
