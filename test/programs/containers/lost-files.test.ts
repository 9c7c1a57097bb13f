import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runSeed, systemOf } from '../../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../../src/library/node.ts';
import { explainRun } from '../../../src/report/explain/explain.ts';
import { explanationLines } from '../../../src/report/explanation.ts';
import { needs } from '../linux/kit.ts';
import { busyboxImage, workFolder, writeLayout } from './kit.ts';
import { claim, mount, read, shell, statefulSet } from './manifests.ts';

needs('busybox');
const root = workFolder();

it('an explanation names the data that was in no volume, and no scratch file', async () => {
  const script = `[ -e /data/started ] && { echo FATAL the log is gone; exit 1; }
    echo 1 >/pid; echo v101 >/store.log; echo v101 >/data/started; sleep 9999`;
  const containers = [shell('store', script, { volumeMounts: [mount('data', '/data')] })];
  const image = join(root, 'busybox');
  writeLayout(image, busyboxImage());
  const system = await systemOf(
    defineSystem({
      ...read([statefulSet({ containers }, { volumeClaimTemplates: [claim('data')] })], { images: { store: image } }),
      root,
      faults: [],
      strikes: [{ fault: 'process.crash', host: 'log-0', atMs: 500 }],
      finalRestart: false,
      durationMs: 1_000,
    }),
  );
  const lines = explanationLines(explainRun(system, await runSeed(system, 1, true))!);
  expect(lines.join('\n')).toContain('loses /store.log with its container, because it is in no volume');
});
