import { expect, it } from 'vitest';
import type { CampaignStore } from '../../src/campaign/storage/database/campaign-store.ts';
import { resumable } from '../../src/campaign/storage/resume.ts';

it.each([
  ['0.2.0+aa.22', '24', 'store has changed since campaign 1'],
  ['0.2.0+bb.11', '24', 'was begun with firedrill 0.2.0+aa.11'],
  ['0.2.0+aa.11', '22', 'was begun with node 24'],
])('says what has changed when a campaign is resumed with %s on Node %s', (firedrill, node, message) => {
  const spec = { system: 'store', firedrill: '0.2.0+aa.11', node: '24' };
  const store = { path: 'runs.db', campaigns: () => [{ id: 1, state: 'interrupted', spec }] } as CampaignStore;
  expect(() => resumable(store, {}, () => ({ firedrill, node }), false)).toThrow(message);
});
