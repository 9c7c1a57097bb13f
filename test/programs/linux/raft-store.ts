import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { systemOf } from '../../../src/commands/explore/seeds.ts';
import { register } from '../../../src/engine/systems/known.ts';
import { DISK_ERRORS, defineSystem, USUAL_FAULTS } from '../../../src/library/node.ts';
import { ownScenarios } from '../../../src/scenarios/selection/own-scenarios.ts';
import { readShelf } from '../../../src/scenarios/selection/shelf.ts';
// @ts-expect-error The fixture has no types.
import { definitionOf } from '../../fixtures/linux/regressions/definition.mjs';
import { builtOnce } from '../../support/built-once.ts';
import { userProject } from '../../support/user-project.ts';

export const RAFT_STORE = join(import.meta.dirname, '../../fixtures/linux/regressions');

/**
 * A project with the Raft store of the benchmark, which is built. Its config takes the name of a bug from `BUG`.
 * Only scenarios keep their length: the run without faults and those of seeds have one second of work.
 */
export function raftProject(): string {
  const folder = userProject();
  cpSync(RAFT_STORE, folder, { recursive: true });
  mkdirSync(join(folder, 'bin'), { recursive: true });
  builtOnce('the Raft store', join(folder, 'bin/store'), (output) => {
    execFileSync('sh', ['firedrill.build.sh'], { cwd: folder });
    cpSync(join(folder, 'bin/store'), output);
  });
  const path = join(folder, 'definition.mjs');
  writeFileSync(path, readFileSync(path, 'utf8').replace('timeoutMs:', 'durationMs: 1_000, $&'));
  return folder;
}

/** The same store as a system of this process, with disk errors. `choices` are those of its definition.mjs. */
export async function raftSystem(choices: { bug: string; workload?: string; state?: string }) {
  const definition = definitionOf({ ...choices, root: raftProject(), faults: [...USUAL_FAULTS, ...DISK_ERRORS] });
  const system = await systemOf(defineSystem({ ...definition, durationMs: 1_000 }));
  register(system);
  const incident = (id: string, seed: number) =>
    ownScenarios(readShelf({ named: [id], only: true }, () => {})).plan(id, 'safe', seed);
  return { system, incident };
}
