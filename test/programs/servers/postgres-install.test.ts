import { chmodSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { install, POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { findBinary } from '../../../src/programs/toolchain/binaries.ts';
import { skipWithout } from '../../support/servers.ts';
import { folder } from '../node/programs.ts';

skipWithout(POSTGRES);
afterEach(() => vi.unstubAllEnvs());

it('runs initdb without shared memory that kill -9 would leave behind', () => {
  const [real, bin] = [dirname(realpathSync(findBinary(POSTGRES))), folder()];
  // After the real initdb, one more backend runs as those of initdb do. It lists its mappings and its System V segment.
  const look = 'cat /proc/$PPID/maps > ../maps; grep -w $PPID /proc/sysvipc/shm > ../segments';
  const scripts = {
    postgres: `exec "${real}/postgres" "$@"`,
    initdb: `"${real}/initdb" "$@" && "${real}/postgres" --single -D data postgres <<'END'\nCOPY (SELECT WHERE false) TO PROGRAM '${look}'\nEND`,
  };
  for (const [name, text] of Object.entries(scripts))
    writeFileSync(join(bin, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  chmodSync(bin, 0o755);
  vi.stubEnv('FIREDRILL_CACHE', folder());
  const { daemon, wipe } = install(bin, {});
  wipe();
  const read = (name: string) => readFileSync(join(daemon.options.folder, name), 'utf8');
  expect(read('maps')).toContain(`${daemon.options.folder}/data/PostgreSQL.`);
  expect(readdirSync(join(daemon.options.folder, 'data')).join()).not.toContain('PostgreSQL.');
  // The 1 before the permissions marks a segment that is removed with its last process. Its key is then 0.
  expect(read('segments')).toMatch(/^\s*0\s+\d+\s+1600\s/m);
}, 120_000);
