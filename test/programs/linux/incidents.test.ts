// @module-tag always

/** The main job: three Linux nodes of a replicated log go through the four incidents, under a workload. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { inProcess } from '../../support/in-process.ts';
import { needs } from './kit.ts';
import { raftProject } from './raft-store.ts';

/** The load is light, because a run costs in proportion to its system calls. */
function storeWith(bug: string): string {
  const cwd = raftProject();
  const config = `import { DISK_ERRORS, defineSystem, USUAL_FAULTS } from 'firedrill/node';
    import { definitionOf } from './definition.mjs';
    const store = definitionOf({ bug: '${bug}', faults: [...USUAL_FAULTS, ...DISK_ERRORS] });
    export default defineSystem({ ...store, workload: { ...store.workload, clients: 2, everyMs: 600, burstMax: 5 } });`;
  writeFileSync(join(cwd, 'firedrill.config.mjs'), config);
  return cwd;
}

async function screenOf(cwd: string, line: string, exitCode: number): Promise<string> {
  const { code, out, err } = await inProcess(cwd, ...line.split(' '));
  expect(code, err + out).toBe(exitCode);
  return out.replace(/\s+/g, ' ');
}

const run = (incidents: string): string => `run ${incidents} --seed 1 --jobs 1`;

describe('the Raft store in C', () => {
  needs();

  it('passes the four incidents, and each member returns its data', async () => {
    const screen = await screenOf(storeWith(''), run('quorum-loss clock-skew torn-writes disk-full'), 0);
    expect(screen).toContain('4 runs passed');
    expect(screen).toMatch(/read back from 3 of 3 members in 4 runs/);
    // The store ends itself when its disk fails, so these show that the errors have reached it.
    expect(screen).toMatch(/FATAL write: No space left on device.*FATAL sync of the log: Input\/output error/);
  });

  it('loses a write in torn-writes if a follower answers before it syncs, and the replay is exact', async () => {
    const cwd = storeWith('ack-before-sync');
    const cause = /acknowledged write was lost.*store\/raft\.c:\d+ <- before the sync.*on 1 of 3 disks.*power loss/;
    expect(await screenOf(cwd, run('torn-writes'), 1)).toMatch(cause);
    const replayed = await screenOf(cwd, 'replay --rerun', 1);
    expect(replayed).toMatch(cause);
    expect(replayed).toContain('exactly reproduced');
  });

  it('serves an old value in clock-skew if its lease rests on the wall clock', async () => {
    const screen = await screenOf(storeWith('lease-on-wall-clock'), run('clock-skew'), 1);
    expect(screen).toMatch(/had been acknowledged before.*cut off.*the wall clock is wrong/);
  });
});
