import { describe, expect, it } from 'vitest';
import { viewOf } from '../../../src/commands/report/of-runs.ts';
import type { Drill } from '../../../src/plan/drilled.ts';
import { inChromium, soon } from './browser.ts';
import { gateModel } from './page-model.ts';

const SCRIPT = 'rm -rf log # <img src=x onerror=alert(1)>';
const counterexample = {
  seed: 1,
  faults: ['crash'],
  steps: [{ id: 'wipe', on: 'node2', script: SCRIPT }],
  isSmallest: true,
  bundle: 'reports/runs/b.json',
};
const danger = {
  mistake: 'misdirected',
  how: 'on node2 instead of node3',
  property: 'INV-RECOVERS',
  harm: true,
  noticedBy: '',
  counterexample,
} as const;
const DRILL: Drill = {
  scenario: 'small',
  system: 'raftkv',
  title: 'A follower is wiped',
  seeds: [1],
  runs: 9,
  isComplete: true,
  problem: '',
  lost: [],
  steps: [
    {
      id: 'wipe',
      script: SCRIPT,
      role: 'no effect seen',
      property: '',
      against: [],
      runs: 8,
      runsWithout: 2,
      dangers: [danger],
    },
  ],
};

// skipped: there is no Chromium on this machine (said in browser.ts).
describe('the page of a drill', () => {
  const opened = inChromium();

  it("shows each step and each counterexample, and a step's script as text", async () => {
    const { page, heard } = await opened({ ...gateModel(), drills: [viewOf(DRILL)] }, '#/drills');
    await soon(() => page.locator('tbody td').allTextContents()).toEqual([
      'wipe',
      'no effect seen in 2 runs',
      '8',
      'misdirected',
    ]);
    const details = await page.locator('details').textContent();
    expect(details).toContain(`node2$ ${SCRIPT}`);
    expect(details).toContain('npx firedrill replay reports/runs/b.json');
    expect(heard).toEqual([]);
  });
});
