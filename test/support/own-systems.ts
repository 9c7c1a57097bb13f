import { flushCompileCache } from 'node:module';
import { afterAll } from 'vitest';
import { register } from '../../src/cluster/registry/registry.ts';

// Test files share a process, and the registry is the one module with state: what a file has added goes with it.
afterAll(() => {
  register();
  // Node writes its cache at exit, and vitest kills its workers.
  flushCompileCache();
});
