// @module-tag always

import { describe, expect, it } from 'vitest';
import type { NodeState } from '../../src/library/firedrill.ts';
import { type Moment, resultOfSketch, SILENCE, type Sketch } from './members-store.ts';

const NAME = 'committed entries are applied';

/** How many of the committed entries a node has applied. */
type Applied = (committed: number, moment: Moment) => number;

const FORMS = {
  'a digest': (applied: number): NodeState => ({ digest: `d${applied}` }),
  applied_number: (applied: number): NodeState => ({ applied_number: applied }),
  both: (applied: number): NodeState => ({ applied_number: applied, digest: `d${applied}` }),
};

function applying(form: (applied: number) => NodeState, applied: Applied, more = {}): Sketch {
  const state = (now: Moment): NodeState => {
    const committed = now.store.log.length;
    return { commit_number: committed, ...form(applied(committed, now)) };
  };
  return { state, more: { timeoutMs: 6_000, ...more } };
}

async function endingOf(sketch: Sketch): Promise<string> {
  const { findings, verdict } = await resultOfSketch(sketch);
  return findings[0]?.site ?? verdict;
}

/** These nodes apply nothing beyond what they had when `stops` first held. */
function stopping(nodes: string[], stops: (now: Moment) => boolean): Applied {
  const reached = new WeakMap<object, number>();
  return (committed, now) => {
    if (!nodes.includes(now.node) || !stops(now)) return committed;
    if (!reached.has(now.store)) reached.set(now.store, committed);
    return reached.get(now.store)!;
  };
}

const afterASecond = ({ upMs, hasRestarted }: Moment): boolean => upMs > 1_000 && !hasRestarted;

describe.each(Object.entries(FORMS))('with %s', (_, form) => {
  it.each<[string, string[], (now: Moment) => boolean]>([
    ['a follower that stops applying until its next restart', ['n2'], afterASecond],
    ['two followers that stop at the same entry', ['n2', 'n3'], afterASecond],
    ['a follower that applies nothing new after the last restart', ['n3'], ({ hasRestarted }) => hasRestarted],
  ])('%s fails', async (_, nodes, stops) => {
    const { findings } = await resultOfSketch(applying(form, stopping(nodes, stops)));
    expect(findings).toMatchObject([{ site: NAME, args: { on: nodes[0] } }]);
  });

  it.each([{ passive: ['n2'] }, { properties: { [NAME]: false } }])('%j allows that', async (more) => {
    expect(await endingOf(applying(form, stopping(['n2'], afterASecond), more))).toBe('passed');
  });

  it('a follower that applies only once in three seconds passes', async () => {
    const applied = new WeakMap<object, number>();
    const late: Applied = (committed, { node, upMs, store }) => {
      if (node !== 'n2') return committed;
      if (upMs % 3_000 < 150) applied.set(store, committed);
      return applied.get(store) ?? 0;
    };
    const known = (count: number): NodeState => (count > 0 ? form(count) : {});
    expect(await endingOf(applying(known, late))).toBe('passed');
  });
});

it.each<[string, Applied, string]>([
  ['a follower applies batches of 16', (all, { node }) => (node === 'n2' ? all - (all % 16) : all), 'passed'],
  ['the last entry never counts as applied', (all) => Math.max(0, all - 1), 'passed'],
  ['all nodes stop applying', stopping(['n1', 'n2', 'n3'], afterASecond), NAME],
])('further writes decide if %s', async (_, applied, ending) => {
  expect(await endingOf(applying(FORMS.both, applied))).toBe(ending);
});

it.each<[string, Applied, string]>([
  ['one node claims entries that nobody has committed', (all, { node }) => (node === 'n3' ? 65_536 : all), NAME],
  ['all nodes count in other units', (all) => all * 100, 'passed'],
])('an applied_number above the commit number is checked if %s', async (_, applied, ending) => {
  expect(await endingOf(applying(FORMS.both, applied))).toBe(ending);
});

it('a digest of data that comes back is no lag', async () => {
  const cyclic = (applied: number): NodeState => ({ digest: applied % 2 });
  expect(await endingOf(applying(cyclic, (committed) => committed))).toBe('passed');
});

it.each(['digest', 'commit_number', 'term', 'role'])(
  'a node that stops reporting its %s leaves a doubt',
  async (field) => {
    const state = (now: Moment): NodeState => {
      const { length } = now.store.log;
      const whole = { term: 1, commit_number: length, applied_number: length, digest: length };
      return now.node === 'n2' && now.hasRestarted ? { ...whole, [field]: undefined } : whole;
    };
    const result = await resultOfSketch({ state, more: { timeoutMs: 2_000 } });
    expect(result.verdict).toBe('inconclusive');
    expect(JSON.stringify(result)).toContain(`n2 no longer reports its ${field}`);
  },
);

it('the last checks wait for an action that outlasts the timeout of the system', async () => {
  const { virtualUs } = await resultOfSketch({
    answer: (input) => (input.op === 'action' ? SILENCE : undefined),
    more: { timeoutMs: 2_000, strikes: [{ fault: 'action.tidy', host: 'n2', atMs: 500 }] },
  });
  expect(virtualUs).toBeGreaterThan(20e6);
});
