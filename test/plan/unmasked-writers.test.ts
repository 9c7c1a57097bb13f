import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const SOURCES = join(import.meta.dirname, '../../src');

/** These write without the conversion to published text. Each has its reason, and test/cli/published searches what they write. */
const WRITERS = {
  'plan/input/write-file.ts': 'the conversion itself',
  'campaign/code-coverage/collector.ts': 'counts of probes',
  'campaign/code-coverage/reached.ts': 'counts of probes',
  'campaign/known-failures/accepted-file.ts': "digests, beside the user's own comments",
  'campaign/known-failures/corpus.ts': 'plans and digests',
  'campaign/storage/bundles/known-runs.ts': 'the private place',
  'campaign/storage/bundles/recording-file.ts': 'the private place',
  'campaign/storage/pack/pack.ts': 'compiled programs',
  'cli/shrink/shrink.ts': 'a plan',
  'commands/fuzz/shard-bundles.ts': 'copies of published files',
  'commands/totals/shard-file.ts': 'published data under a checksum',
  'replicated/confirm/folder/write.ts': "a plan's schedule, and firedrill's own code",
  'system/project/files.ts': "the user's own project",
  'web/record/record.ts': "the user's own project",
};

it('no further file writes around the conversion to published text', () => {
  const callers = globSync('**/*.{ts,tsx}', { cwd: SOURCES }).filter((file) =>
    /\bwriteUnmasked\b/.test(readFileSync(join(SOURCES, file), 'utf8')),
  );
  expect(callers.toSorted()).toEqual(Object.keys(WRITERS).toSorted());
});
