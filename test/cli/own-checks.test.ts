/** The screens of a system that has its own client and its own check, and no workload. */
import { expect, it } from 'vitest';
import { hasDiverged } from '../../src/cli/replay/stopped.ts';
import { inProcess } from '../support/in-process.ts';
import { userProject } from '../support/user-project.ts';

const FILES = {
  'firedrill.config.mjs': `import { defineSystem } from 'firedrill/node';
    export default defineSystem({
      services: { n1: new URL('./server.mjs', import.meta.url) },
      requireWork: false,
      durationMs: 100,
      atEnd: ({ fail }) => fail('wrong reply', { got: 'x'.repeat(300) + ' seen', want: 'x'.repeat(300) + ' wanted' }),
    });`,
  'server.mjs': `import { writeFileSync } from 'node:fs';
    setInterval(() => writeFileSync('data', String(Date.now())), 50);`,
};

it('a failed check shows where its details differ, and does not blame the last power loss', async () => {
  const { code, out, err } = await inProcess(userProject(FILES), 'run', '--seed', '1', '--jobs', '1');
  expect([code, out]).toEqual([1, expect.stringMatching(/got: \.{3}x+ seen,?\s+want: \.{3}x+ wanted/)]);
  expect(err + out).not.toMatch(/after the power loss/i);
});

it('list says why it has no scenarios, and shows none of the models', async () => {
  const { out } = await inProcess(userProject(FILES), 'list');
  expect(out).toMatch(/^Your system has no scenario files.*need a defineSystem with a workload/);
  expect(out).not.toContain('quorum-loss');
});

it('a replay that stops early is compared only with checkpoints that its bundle has', () => {
  const diverges = (checkpoints: number[]) =>
    hasDiverged(
      { expected: { events: 9, checkpoints } } as never,
      { result: { events: 5, traceCheckpoints: [7] } } as never,
    );
  expect([[], [7, 8], [6, 8]].map(diverges)).toEqual([false, false, true]);
});
