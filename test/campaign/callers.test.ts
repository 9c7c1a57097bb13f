import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { setActiveConfig } from '../../src/campaign/active-config.ts';
import { acceptanceOf } from '../../src/campaign/known-failures/acceptance.ts';
import { failuresOf, withSignatureRead } from '../../src/campaign/known-failures/failure-key.ts';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../src/library/node.ts';
import { compiled } from '../programs/linux/kit.ts';
import { userProject } from '../support/user-project.ts';

const SERVER = `const bug = process.env.BUG;
function invariant(holds) {
  if (!holds) throw new Error('Invariant failed');
}
class Index {
  async check() {
    await null;
    invariant(bug !== 'method');
    invariant(bug !== 'next-line');
  }
}
setTimeout(() => invariant(bug !== 'callback'), 10);
setTimeout(() => invariant(bug !== 'next-callback'), 20);
setTimeout(() => new Index().check(), 30);
`;

type Service = Parameters<typeof defineSystem>[0]['services'][string];

async function failureOf(root: string, db: Service) {
  const definition = { root, services: { db }, faults: [], durationMs: 300, requireWork: false } as const;
  const system = await systemOf(defineSystem(definition));
  return failuresOf(system, (await runSeed(system, 1, false)).result)[0]!;
}

/** For each failure, the indexes of those that its entry identifies. */
function coverage(failures: readonly Awaited<ReturnType<typeof failureOf>>[]): number[][] {
  return failures.map(({ key }) =>
    failures.flatMap((each, at) => (acceptanceOf([withSignatureRead(key)], [each]).isIdentified ? at : [])),
  );
}

describe('an accepted crash in a helper covers only its own call', () => {
  it('in a Node program, also after an edit', async () => {
    const failures = [];
    const root = userProject({ 'server.js': SERVER, 'moved/server.js': `// Moved.\n${SERVER}` });
    for (const BUG of ['method', 'next-line', 'callback', 'next-callback'])
      failures.push(await failureOf(root, { entry: join(root, 'server.js'), env: { BUG } }));
    const moved = join(root, 'moved');
    failures.push(await failureOf(moved, { entry: join(moved, 'server.js'), env: { BUG: 'method' } }));
    expect(failures[0]!.key.stack).toBe('invariant < Index.check');
    expect(coverage(failures)).toEqual([[0, 4], [1], [2], [3], [0, 4]]);
  });

  describe('in a binary', () => {
    const root = compiled({ checks: ['-g', 'two-checks.c'] });

    it.each(['abort', 'exit'])('whose sources are beside the config, and which calls %s', async (way) => {
      onTestFinished(() => setActiveConfig(undefined));
      setActiveConfig({ file: join(import.meta.dirname, '../fixtures/linux/c/firedrill.config.mjs') } as never);
      const failures = [];
      for (const bug of ['first', 'second']) failures.push(await failureOf(root, { command: ['./checks', bug, way] }));
      expect(coverage(failures)).toEqual([[0], [1]]);
    });
  });
});
