import { expect, it } from 'vitest';
import { strategyOf } from '../../src/campaign/strategy.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { readPlan } from '../../src/plan/plan-file.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { type Moment, sketched } from './members-store.ts';

/** The actions that the nodes get in each of three runs. The action `crown` makes its node the leader. */
async function actionsOf(names: string[], strategy: string, change = (plan: RunPlan) => plan): Promise<string[][]> {
  let actions: string[] = [];
  const state = ({ node, store }: Moment) => {
    actions = store.actions;
    const leader = actions.findLast((each) => each.startsWith('crown')) ?? 'n1';
    return { role: leader.endsWith(node) ? 'leader' : 'follower' } as const;
  };
  const faults = ['net.partition', ...names.map((name) => `action.${name}`)];
  const system = await systemOf(sketched({ state, more: { faults } }));
  const all: string[][] = [];
  for (const seed of [1, 2, 3]) {
    const plan = change(strategyOf(strategy, { system })(seed));
    expect(readPlan(plan).kind).toBe('plan');
    expect((await runOn(system, plan, { recording: false })).result.findings).toEqual([]);
    all.push(actions);
  }
  return all;
}

function shareOfRepeats(runs: string[][]): number {
  const repeats = runs.flatMap((actions) => actions.filter((each, at) => each === actions[at - 1]));
  return repeats.length / runs.flat().length;
}

it('few transfers go to the leader itself, whatever their name', async () => {
  const share = shareOfRepeats(await actionsOf(['crown'], 'maintenance'));
  expect(share).toBeGreaterThan(0);
  expect(share).toBeLessThan(0.25);
});

it('other actions, and those of a plan without the parameter, keep their nodes', async () => {
  const asStored = (plan: RunPlan): RunPlan => ({
    ...plan,
    faults: plan.faults.map(({ params: { ifFutile: _, ...params }, ...fault }) => ({ ...fault, params })),
  });
  expect(shareOfRepeats(await actionsOf(['crown'], 'maintenance', asStored))).toBeGreaterThan(0.5);
  expect(await actionsOf(['tidy'], 'maintenance')).toEqual(await actionsOf(['tidy'], 'maintenance', asStored));
});

it.each(['maintenance', 'activities'])('most additions of the strategy %s are of a removed node', async (strategy) => {
  const wereOutside = (await actionsOf(['remove', 'add'], strategy)).flatMap((actions) =>
    actions.flatMap((each, at) => {
      const [name, node] = each.split(' ');
      const last = actions.slice(0, at).findLast((earlier) => earlier.endsWith(node!));
      return name === 'add' ? last === `remove ${node}` : [];
    }),
  );
  expect(wereOutside.filter(Boolean).length).toBeGreaterThan(wereOutside.length / 2);
});
