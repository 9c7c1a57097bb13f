import { flushCompileCache } from 'node:module';
import { afterAll } from 'vitest';
import { register } from '../../src/cluster/registry/registry.ts';
import { forgetSecrets } from '../../src/plan/secrets/masking.ts';

// Test files share a process, so the systems and secrets that a file has added go with it.
afterAll(() => {
  register();
  forgetSecrets();
  // Node writes its cache at exit, and vitest kills its workers.
  flushCompileCache();
});
