import { describe, expect, it } from 'vitest';
import type { Slot } from '../../src/campaign/order.ts';
import { systemOf } from '../../src/cluster/registry/registry.ts';
import type { Deriver, RunFeedback } from '../../src/engine/deriver.ts';
import { SEED_WEIGHT } from '../../src/faults/search/weights.ts';
import { searchOf } from './searches.ts';

const system = systemOf('raftkv');
const plan = system.draw(1);
const PASSED = { verdict: 'passed', reason: '', property: '', events: 100, reached: [] };

function source(kind: string, more: Partial<Deriver['share']> = {}, hasPlan = (_index: number) => true): Deriver {
  const derive = (name: string) => (hasPlan(Number(name.split('-')[1])) ? plan : null);
  return { kind, share: { weight: SEED_WEIGHT, from: 1, every: 1, ...more }, derive };
}

/** The sources of all runs of a search of 200 seeds. With `width`, so many are under way, and the newest ends first. */
function sourcesOf(derivers: Deriver[], outcomeOf: (source: string, index: number) => Partial<RunFeedback>, width = 1) {
  const search = searchOf(system, 1, 200, derivers);
  const sources: string[] = [];
  const underWay: Slot[] = [];
  while (!search.isDone) {
    const slot = underWay.length < width ? search.next() : undefined;
    if (slot !== undefined) sources[slot.index] = slot.derived?.kind ?? 'seed';
    if (slot !== undefined) underWay.push(slot);
    const ended = slot === undefined ? underWay.pop() : undefined;
    if (ended !== undefined) search.report(ended, { ...PASSED, ...outcomeOf(sources[ended.index]!, ended.index) });
  }
  return sources;
}

const countOf = (sources: readonly string[], name: string): number => sources.filter((each) => each === name).length;

describe('the scheduler', () => {
  it('shares the cost by weight, whatever a run of each source costs', () => {
    const events: Record<string, number> = { seed: 100, dear: 1_000, cheap: 50, light: 100 };
    const derivers = [source('dear'), source('cheap'), source('light', { weight: SEED_WEIGHT / 4 })];
    const sources = sourcesOf(derivers, (name) => ({ events: events[name]! }));
    const shareOf = (name: string): number => (countOf(sources, name) * events[name]!) / (200 * 100);
    expect(['dear', 'cheap', 'light'].map(shareOf)).toEqual([1, 1, 0.25].map((share) => expect.closeTo(share, 1)));
  });

  it('gives a source that reaches new targets up to twice as much, and starves no other', () => {
    const sources = sourcesOf([source('fruitful'), source('barren')], (name, index) => ({
      reached: [[name === 'fruitful' ? `point-${index}` : 'point', 1]],
    }));
    expect(countOf(sources, 'fruitful') / 200).toBeCloseTo(2, 0);
    expect(countOf(sources, 'barren') / 200).toBeCloseTo(1, 1);
  });

  it('lets no source save up while it has not begun or has no plan', () => {
    for (const late of [source('late', { from: 150 }), source('late', {}, (index) => index >= 150)])
      expect(
        countOf(
          sourcesOf([late], () => ({})),
          'late',
        ) / 50,
      ).toBeCloseTo(1, 0);
  });

  it('ends although the runs of a source cost nothing', () => {
    const sources = sourcesOf([source('lost')], (name) => ({ events: name === 'lost' ? 0 : 100 }));
    expect(countOf(sources, 'lost')).toBeLessThan(5 * 200);
  });

  it('makes the same runs with any number of jobs', () => {
    const outcomeOf = (_source: string, index: number): Partial<RunFeedback> => ({
      events: 20 + ((index * 7_919) % 500),
      reached: [[`point-${(index * index) % 97}`, 1]],
    });
    const [alone, together] = [1, 16].map((width) =>
      sourcesOf([source('a'), source('b', { every: 3 })], outcomeOf, width),
    );
    expect(together).toEqual(alone);
  });
});
