import { readdirSync, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { workerFlags } from './src/campaign/workers/worker-flags.ts';
import { reporter } from './test/support/reporter.ts';
import { sweep } from './test/support/sweep.ts';
import { type TestFile, testFiles } from './test/support/tiers.ts';

// Hundreds of processes load the same sources: their types are stripped once.
process.env['NODE_COMPILE_CACHE'] ??= join(import.meta.dirname, 'node_modules/.cache/compiled');

// `explore` writes a bundle for each failure, and many tests expect one.
process.env['FIREDRILL_REPORTS'] ??= join(import.meta.dirname, 'node_modules/.cache/reports');

// Most tests read what programs have printed, also in stored files. Those of published output take these two back.
const env = { CI: 'false', FIREDRILL_PUBLISH_TEXT: '1' };

// Checking all scenario files costs a command seconds. The build's check holds while no source is newer than it.
const prebuilt = join(import.meta.dirname, 'dist/scenarios/selection/prebuilt.json');
const builtMs = statSync(prebuilt, { throwIfNoEntry: false })?.mtimeMs ?? 0;
const sources = readdirSync(join(import.meta.dirname, 'src'), { recursive: true, withFileTypes: true });
if (sources.every(({ parentPath, name }) => statSync(join(parentPath, name)).mtimeMs < builtMs)) {
  process.env['FIREDRILL_PREBUILT'] = prebuilt;
}

/** The files of one project share their processes. */
function projectOf({ tier, tags, mostlyStartsPrograms }: TestFile): string {
  if (tags.includes('own-process')) return `${tier}-alone`;
  // Starting a program costs much more from a process that has grown by all the other tests.
  return mostlyStartsPrograms ? `${tier}-programs` : `${tier}-sources`;
}

export default defineConfig({
  test: {
    projects: Array.from(Map.groupBy(testFiles(), projectOf), ([name, files]) => ({
      extends: true,
      test: { name, include: files.map(({ path }) => path), isolate: name.endsWith('-alone') },
    })),
    tags: [
      { name: 'always', description: 'The file is in `npm test`, whatever it costs.' },
      { name: 'rare', description: 'A replicated log hardly needs this. CI runs only its cases with `end-to-end`.' },
      { name: 'own-process', description: 'The file leaves a busy server or a large heap in its process.' },
      { name: 'end-to-end', description: 'The one case of a rare file that CI runs.' },
      { name: 'repetition', description: 'The case runs only in whole sweeps.' },
    ],
    env,
    runner: 'test/support/runner.ts',
    reporters: ['default', reporter()],
    globalSetup: 'test/support/global-setup.ts',
    // These end a test that hangs. They are no measure of speed, so they leave room for a slow and busy machine.
    testTimeout: sweep(180_000, 1_800_000),
    hookTimeout: 180_000,
    expect: { poll: { timeout: 120_000 } },
    // A process for each file would load and warm up the simulator again each time.
    isolate: false,
    // Node loads the sources itself. Vite turns each use of an import into the call of a getter, which slows every run.
    server: {
      deps: { external: [new RegExp(`^${join(import.meta.dirname, 'src').replace(/\W/g, '\\$&')}/(?!report/page/)`)] },
    },
    setupFiles: ['test/support/own-systems.ts'],
    pool: 'forks',
    // Each test takes other paths than the one before, so code that is optimised early is soon thrown away.
    execArgv: [...workerFlags(), '--invocation-count-for-turbofan=30000'],
    // The default leaves one core to vitest itself, which is idle while tests run.
    maxWorkers: availableParallelism(),
  },
});
