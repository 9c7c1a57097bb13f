import { expect, it } from 'vitest';
import { strategyOf } from '../../src/campaign/strategy.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import type { System } from '../../src/engine/system.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { readPlan } from '../../src/plan/plan-file.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { sweep } from '../support/sweep.ts';
import { sketched } from './members-store.ts';

const FAULT_MS_MAX = 600;
const seeds = (length: number): number[] => Array.from({ length }, (_, at) => at + 1);
const walks = ({ faults }: RunPlan): boolean =>
  faults.some(({ target }) => target.kind === 'role' && target.role === 'in-turn');

function cluster(size: number, more: object = {}): Promise<System> {
  return systemOf(sketched({ size, more: { faults: ['net.partition'], faultMsMax: FAULT_MS_MAX, ...more } }));
}

async function absencesOf(system: System, plan: RunPlan): Promise<{ host: number; fromUs: number; untilUs: number }[]> {
  const { records, result } = await runOn(system, plan, { recording: true });
  expect(result.verdict).toBe('passed');
  return records.flatMap(({ text, atUs, host }) => {
    const start = /^\S+ \(net.partition\) (?=takes effect)/.exec(text)?.[0];
    const end = start && records.find((each) => each.text.startsWith(`${start}ends`));
    return end ? { host, fromUs: atUs, untilUs: end.atUs } : [];
  });
}

it.each([3, 4, 5])('%i voters leave in turn, and no link is down for longer than faultMsMax', async (size) => {
  const system = await cluster(size);
  for (const plan of seeds(sweep(6, 100)).map(strategyOf('walk', { system }))) {
    expect(readPlan(plan).kind).toBe('plan');
    const absences = await absencesOf(system, plan);
    const hosts = absences.map(({ host }) => host);
    expect(new Set(hosts).size).toBe(size);
    expect(hosts.slice(size)).toEqual(hosts.slice(0, -size));
    for (const link of hosts.flatMap((one) => hosts.map((other) => [one, other]))) {
      let outage = { fromUs: 0, untilUs: 0 };
      for (const { fromUs, untilUs } of absences.filter(({ host }) => link.includes(host))) {
        outage = fromUs > outage.untilUs ? { fromUs, untilUs } : { ...outage, untilUs };
        expect(outage.untilUs - outage.fromUs).toBeLessThanOrEqual(FAULT_MS_MAX * 1_000);
      }
    }
  }
});

it('the walk takes in a spare once it has been added, and leaves out a node that was removed', async () => {
  const system = await cluster(4, { faults: ['net.partition', 'action.add', 'action.remove'], spares: ['n4'] });
  const plan = strategyOf('walk', { system })(1);
  const action = (kind: string, host: number, atUs: number) => {
    const place = { trigger: { kind: 'at', atUs }, target: { kind: 'hosts', hosts: [host] } } as const;
    return { ...place, label: kind, kind, durationUs: 0, params: {} };
  };
  const hostsWith = async (...actions: RunPlan['faults']) => {
    const later = { ...plan.faults[0]!, trigger: { kind: 'at', atUs: 1_500_000 } } as const;
    const absences = await absencesOf(system, { ...plan, faults: [later, ...plan.faults.slice(1), ...actions] });
    return new Set(absences.map(({ host }) => host));
  };
  expect(await hostsWith()).toEqual(new Set([0, 1, 2]));
  expect(await hostsWith(action('action.add', 3, 300_000), action('action.remove', 1, 800_000))).toEqual(
    new Set([0, 2, 3]),
  );
});

it('a learner does not count among the three voters that a walk needs', async () => {
  const namesOf = async (size: number) =>
    (await cluster(size, { learners: ['n3'] })).generators!.map(({ name }) => name);
  expect(await namesOf(3)).not.toContain('walk');
  expect(await namesOf(4)).toContain('walk');
});

it('some plans of every default strategy walk, but none of two nodes', async () => {
  const [three, two] = [await cluster(3), await cluster(2)];
  for (const name of ['swarm', 'maintenance', 'storm', 'activities', 'ordeal'])
    expect(
      new Set(
        seeds(60)
          .map(strategyOf(name, { system: three }))
          .map(walks),
      ).size,
    ).toBe(2);
  expect(seeds(60).map(two.draw).some(walks)).toBe(false);
});
