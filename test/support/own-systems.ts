import { flushCompileCache } from 'node:module';
import { afterAll, afterEach } from 'vitest';
import { setActiveConfig } from '../../src/campaign/active-config.ts';
import { register } from '../../src/cluster/registry/registry.ts';
import { wantFormerNames } from '../../src/plan/former-names/wanted.ts';
import { forgetTexts } from '../../src/plan/publishing/knowledge.ts';
import { forgetSecrets } from '../../src/plan/secrets/masking.ts';
import { passRealmsOn } from './warm-realms.ts';

afterEach(passRealmsOn);

// Test files share a process, so the config, systems and secrets that a file has added go with it.
afterAll(() => {
  setActiveConfig(undefined);
  register();
  forgetSecrets();
  forgetTexts();
  wantFormerNames(false);
  // Node writes its cache at exit, and vitest kills its workers.
  flushCompileCache();
});
