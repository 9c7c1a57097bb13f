import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { prebuildGuest } from '../../src/programs/node/realm/guest-script.ts';

/** The compiled fixtures go with the run, so a changed source or compiler cannot leave a stale one. */
export async function setup(project: TestProject): Promise<() => void> {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-fixtures-'));
  project.provide('builtFixtures', folder);
  // Each project of a run comes here. In watch mode the guest's sources may change afterwards.
  if (process.env['FIREDRILL_PREBUILT_GUEST'] === undefined && !project.globalConfig.watch) {
    const guest = join(folder, 'guest.txt');
    await prebuildGuest(guest);
    process.env['FIREDRILL_PREBUILT_GUEST'] = guest;
  }
  return () => rmSync(folder, { recursive: true, force: true });
}
