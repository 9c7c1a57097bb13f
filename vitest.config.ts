import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';

export default defineConfig({
  test: {
    include: ['test/**/*.test.ts', 'test/**/*.test.tsx'],
    // These end a test that hangs. They are no measure of speed, so they leave room for a slow and busy machine.
    testTimeout: 180_000,
    hookTimeout: 180_000,
    // A process for each file would load and warm up the simulator again each time.
    isolate: false,
    setupFiles: ['test/support/own-systems.ts'],
    pool: 'forks',
    // The default leaves one core to vitest itself, which is idle while tests run.
    maxWorkers: availableParallelism(),
  },
});
