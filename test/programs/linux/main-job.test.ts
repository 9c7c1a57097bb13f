// @module-tag always

import { describe, expect, it } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { compiled } from './kit.ts';
import { kvStore } from './kv-store.ts';

describe('a Linux binary', () => {
  const root = compiled({
    adapter: ['kv-adapter.c'],
    sound: ['-g', '-DSKIPS=0', 'kv.c'],
    unsynced: ['-g', '-DSKIPS=8', 'kv.c'],
  });

  it('passes if it syncs, and fails if it does not', async () => {
    expect(await replay(defineSystem(kvStore(root, 'sound')), 1)).toMatchObject({ verdict: 'passed' });
    expect(await replay(defineSystem(kvStore(root, 'unsynced')), 1)).toMatchObject({ verdict: 'failed' });
  });
});
