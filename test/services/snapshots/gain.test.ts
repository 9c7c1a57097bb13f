import { expect, it } from 'vitest';
import { Gain } from '../../../src/services/snapshots/gain.ts';

function isLoss(bootMs: number, ...kernelMs: number[]): boolean {
  const gain = new Gain(bootMs);
  for (const each of kernelMs) gain.add(each);
  return gain.isLoss;
}

it('a snapshot is given up when several copies have cost more than its boot', () => {
  expect(isLoss(150, 140, 140, 140)).toBe(true);
  expect(isLoss(150, 900, 900)).toBe(false);
  expect(isLoss(600, 500, 100, 100)).toBe(false);
});
