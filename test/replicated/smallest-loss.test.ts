import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { FaultSurface } from '../../src/faults/surface.ts';
import { resolveTargets } from '../../src/faults/targets.ts';
import type { FaultPlan } from '../../src/plan/plan.ts';
import { inProcess } from '../support/in-process.ts';
import { sweep } from '../support/sweep.ts';
import { userProject } from '../support/user-project.ts';

it.each([2, 3, 4, 5, 6, 7])('of %i voters, `half 1` is the fewest followers that break the quorum', (count) => {
  const voters = [...Array(count).keys()];
  const fault = { target: { kind: 'role', role: 'half', index: 1 } } as FaultPlan;
  for (const leader of voters) {
    const surface = { roleHosts: voters, primaryHost: () => leader } as unknown as FaultSurface;
    const down = new Set(resolveTargets(surface, fault));
    expect([down.has(leader), count - down.size]).toEqual([false, Math.floor(count / 2)]);
  }
});

const configOf = (names: readonly string[]): string => `import { defineSystem } from 'firedrill/node';
const node = { entry: new URL('./raft/server.ts', import.meta.url), env: { NODES: '${names}' } };
export default defineSystem({
  services: { ${names.map((name) => `${name}: node`)} },
  workload: { kind: 'key-value', adapter: new URL('./raft/adapter.ts', import.meta.url) },
  state: { port: 8080, path: '/status', read: ({ json }) => ({ role: json.role, term: json.term }) },
  ready: 'first-write',
  durationMs: 1_000,
  http: 'portable',
});`;

it.each(sweep([4], [2, 3, 4, 5, 6, 7]))(
  'quorum-loss finds a leader of %i that commits with a vote too few',
  async (count) => {
    const names = Array.from({ length: count }, (_, at) => `n${at + 1}`);
    const cwd = userProject({ 'firedrill.config.ts': configOf(names) });
    for (const example of ['log', 'raft'])
      cpSync(join(import.meta.dirname, '../../examples', example), join(cwd, example), { recursive: true });
    const run = () => inProcess(cwd, 'run', '--verbose', 'quorum-loss', '--seeds', '2', '--jobs', '1');
    if (sweep(false, true)) expect((await run()).code).toBe(0);
    const raft = join(cwd, 'log/raft.ts');
    const tooFew = `peers + (this.role === 'leader' ? 2 : 1)`;
    // With up to three nodes such a leader needs no answer at all, so it must also commit when none comes.
    const alone = 'if (this.isQuorum(0)) this.commitUpTo(this.log.length);\n$&';
    const buggy = readFileSync(raft, 'utf8')
      .replace('2 * (peers + 1) >', `2 * (${tooFew}) >`)
      .replace('if (this.ticks % ', alone);
    writeFileSync(raft, buggy);
    expect((await run()).out).toContain('INV-WRITE-NEEDS-QUORUM: ');
  },
);
