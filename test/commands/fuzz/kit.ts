import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { CampaignStore } from '../../../src/campaign/storage/database/campaign-store.ts';
import type { FuzzReport } from '../../../src/commands/fuzz/report.ts';
import { lightKvStore } from '../../programs/linux/kv-store.ts';
import { firedrill } from '../../support/firedrill.ts';
import { userProject } from '../../support/user-project.ts';

/** A project with its own copy of a build of kv.c. In a command line, `@/` stands for its folder. */
export function storeProject(root: string, binary: string, changes: object = {}, command = firedrill) {
  const definition = JSON.stringify({ ...lightKvStore(root, 'kv'), ...changes });
  const folder = userProject({
    'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
      export default defineSystem({ ...${definition}, root: import.meta.dirname });`,
  });
  copyFileSync(join(root, binary), join(folder, 'kv'));
  copyFileSync(join(root, 'adapter'), join(folder, 'adapter'));
  const run = (line: string) =>
    command(...`${line} --config @/firedrill.config.js`.split(' ').map((word) => word.replace(/^@/, folder)));
  const fuzz = async (line: string, jobs = 1): Promise<FuzzReport & { readonly err: string }> => {
    const { out, err } = await run(`fuzz ${line} --jobs ${jobs} --json`);
    if (out === '') throw new Error(err);
    return { ...JSON.parse(out), err };
  };
  return { folder, run, fuzz };
}

export function storedOf({ campaign: { db, id } }: FuzzReport) {
  const store = CampaignStore.read(db);
  try {
    return { rows: store.runs(id, -1_024, 1_000).map((row) => ({ ...row, wallMs: 0 })), memory: store.memoryOf(id)! };
  } finally {
    store.close();
  }
}
