// @module-tag rare

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { CampaignStore } from '../../src/campaign/storage/database/campaign-store.ts';
import { isInstalled } from '../support/programs.ts';
import { userProject } from '../support/user-project.ts';
import { PrivateRedis } from './redis-kit.ts';
import { testFolder } from './store/kit.ts';
import { passedRow, SPEC } from './store/rows.ts';

const MAIN = join(import.meta.dirname, '../../src/cli/main.ts');

async function firedrill(cwd: string, line: string) {
  const child = spawn(process.execPath, [MAIN, ...line.split(' ')], { cwd });
  onTestFinished(() => void child.kill());
  let text = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (part) => (text += part));
  const [code] = await once(child, 'close');
  return { code, text };
}

// skipped: where there is no redis-server
it.skipIf(!isInstalled('redis-server'))(
  "a worker runs the user's system from another folder, unless its code differs",
  async () => {
    const redis = await PrivateRedis.start();
    onTestFinished(() => redis.end());
    const [here, same, changed] = [1, 2, 3].map(() => userProject({}, 'shop')) as [string, string, string];
    appendFileSync(join(changed, 'ledger.ts'), '// changed\n');
    const campaign = firedrill(here, `fuzz --verbose --seeds 1..40 --engine bullmq --redis ${redis.url}`);
    const refused = await firedrill(changed, `worker --jobs 1 --redis ${redis.url}`);
    expect(refused).toMatchObject({ code: 64, text: expect.stringContaining('this worker has shop with the digest') });
    void firedrill(same, `worker --jobs 1 --redis ${redis.url}`);
    expect(await campaign).toMatchObject({ code: 1, text: expect.stringContaining('charged twice') });
  },
);

it('the database file of a campaign that was never closed has all runs without its -wal file', () => {
  const [path, copy] = ['a.db', 'b.db'].map((name) => join(testFolder(), name)) as [string, string];
  const store = CampaignStore.open(path);
  onTestFinished(() => store.close());
  store.putRuns(store.create(SPEC), [passedRow(0), passedRow(1)]);
  copyFileSync(path, copy);
  const cached = CampaignStore.read(copy);
  expect(cached.totals(1).runs).toBe(2);
  cached.close();
});
