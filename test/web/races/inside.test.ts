// @module-tag rare

import { expect, it } from 'vitest';
import { explore } from '../../../src/library/node.ts';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { systemOf } from '../../fixtures/races/firedrill.config.ts';
import { skipWithout } from '../../support/servers.ts';

skipWithout(POSTGRES);

it('finds a race between two statements of a function', async () => {
  const found = explore(systemOf('inside'), { only: 'races', reports: false, corpus: false });
  await expect(found).rejects.toThrow(/total = 101.*stood still in its middle/s);
});
