/** The views of a cluster show what its nodes reported, from the moment at which they did. */
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { register } from '../../src/cluster/registry/registry.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../src/library/node.ts';
import { recordRun } from '../../src/report/recording/record.ts';
import { traceRun } from '../../src/report/recording/trace-of-run.ts';
import { replicaLines } from '../../src/report/tui/panes/replicas.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { userProject } from '../support/user-project.ts';

afterAll(() => register());

it('a node that reports only its role gets no term and no status, and leads as soon as the trace says so', async () => {
  const root = userProject({
    'node.cjs': "require('node:http').createServer((_, answer) => answer.end(process.env.ROLE)).listen(80);",
  });
  const node = (ROLE: string) => ({ entry: join(root, 'node.cjs'), env: { ROLE } });
  const system = await systemOf(
    defineSystem({
      root,
      services: { n1: node('follower'), n2: node('leader') },
      state: { port: 80, path: '/', read: ({ text }) => ({ role: text === 'leader' ? 'leader' : 'follower' }) },
      faults: [],
      requireWork: false,
      durationMs: 1_000,
    }),
  );
  register(system);
  const { trace } = await traceRun(system.draw(1), runPlan);
  const names = new Set(trace.spans.filter(({ kind }) => kind === 'view').map(({ name }) => name));
  expect([...names].filter((name) => name !== 'no state').sort()).toEqual(['follower', 'leader']);

  const run = await recordRun(system.draw(1), runPlan, { expectedHash: null });
  const row = run.find(-1, 1, (chunk, at) => chunk.textAt(at).endsWith('leads'));
  const table = replicaLines(run, run.stateAt(row), -1, 120).map((line) => line.map(({ text }) => text).join(''));
  expect(table[2]).toMatch(/n2 +up +leader +- /);
  expect(table.join()).not.toMatch(/normal|term/);
});
