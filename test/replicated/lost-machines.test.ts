import { afterAll, describe, expect, it } from 'vitest';
import { register } from '../../src/cluster/registry/registry.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { prepared } from '../../src/engine/systems/defined.ts';
import type { DefinedSystem } from '../../src/library/node.ts';
import { MAJORITY_LOSS } from '../../src/plan/incident-names.ts';
import type { FaultPlan } from '../../src/plan/plan.ts';
import { ownScenarios } from '../../src/scenarios/selection/own-scenarios.ts';
import { readShelf } from '../../src/scenarios/selection/shelf.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { type Options, storeWith } from '../fixtures/lost-machines/config.ts';
import { planOn, resultOf } from '../support/on-call.ts';
import { REPETITION, sweep } from '../support/sweep.ts';

const timeout = 300_000;
const STORE = storeWith({});
const ALONE = 'RUNBOOK.md#go-on-alone';

afterAll(() => register());

async function shelfOf(defined: DefinedSystem, named: string[]) {
  const system = await prepared(defined);
  register(...(system ? [system] : []));
  return ownScenarios(readShelf({ named, system: 'store' }, () => {}));
}

async function majorityLoss(options: Options, seed = 1) {
  return resultOf((await shelfOf(storeWith(options), [MAJORITY_LOSS])).plan(MAJORITY_LOSS, 'safe', seed));
}

describe('majority-loss', { timeout }, () => {
  it('passes a correct recovery, which loses writes that only the majority had', async () => {
    const { verdict, restsOn = [], course } = await majorityLoss({});
    expect(verdict).toBe('passed');
    expect(restsOn.join()).toMatch(/n1 had committed up to \d+, and so had to keep the [1-9].* The [1-9]\d* from then/);
    expect(course?.faults.find(({ kind }) => kind === 'host.replaced')?.hosts).toEqual([1, 2]);
  });

  const FORGETS = ['forgets-its-last-write', 'lost'];
  it.each(sweep([FORGETS], [FORGETS, ['never-votes', 'cluster grows again']]))(
    'fails a store that %s',
    async (bug, site) => {
      expect((await majorityLoss({ bug })).findings[0]?.site).toBe(site);
    },
  );

  it('fails a recovery that leaves the new machines out, although the survivor serves', async () => {
    const { findings } = await majorityLoss({ operations: { recovery: { alone: ALONE } } });
    expect(findings[0]).toMatchObject({ site: 'cluster grows again', args: { pending: 'n2 is no voter' } });
  });

  it('takes the survivor that has most, of five nodes', REPETITION, async () => {
    const grow =
      'for node in $SURVIVORS; do [ $node = $SURVIVOR ] || LOST="$LOST $node"; done\nRUNBOOK.md#add-the-others';
    const stop =
      'for node in $SURVIVORS; do ssh $node systemctl stop store; [ $node = $SURVIVOR ] || ssh $node rm /app/state; done';
    const operations = { recovery: { stop, alone: ALONE, grow }, tolerates: { recoveryMs: 30_000 } };
    expect((await majorityLoss({ nodes: ['n1', 'n2', 'n3', 'n4', 'n5'], operations })).findings).toEqual([]);
  });

  it('says what it has assumed without commit numbers', REPETITION, async () => {
    const { verdict, restsOn = [] } = await majorityLoss({ state: undefined });
    expect([verdict, restsOn.join()]).toEqual(['passed', expect.stringContaining('No commit numbers show')]);
  });

  it('is not among the scenarios of a config without a recovery, and names the line to add', async () => {
    const defined = storeWith({ operations: { recovery: undefined } });
    const ids = (await shelfOf(defined, [])).list().map(({ id }) => id);
    expect([ids.includes('quorum-loss'), ids.includes(MAJORITY_LOSS)]).toEqual([true, false]);
    await expect(shelfOf(defined, [MAJORITY_LOSS])).rejects.toMatchObject({
      problem: 'majority-loss cannot apply to store, because its config names no recovery',
      remedy: expect.stringContaining('operations: { recovery:'),
    });
  });
});

describe('a search with `rejoin`', { timeout }, () => {
  async function search(options: Options, change = (faults: FaultPlan[]) => faults) {
    const system = await systemOf(storeWith(options));
    const plan = system.generators?.find(({ name }) => name === 'lost-disks')?.draw(1);
    if (plan === undefined) throw new Error('there is no such strategy');
    return (await runOn(system, { ...plan, faults: change([...plan.faults]) }, { recording: false })).result;
  }

  const lose = (label: string, host: number, delayUs: number): FaultPlan => ({
    label,
    kind: 'host.replaced',
    trigger: { kind: 'on', mark: 'write-acknowledged', nth: 1, host: -1, delayUs },
    target: { kind: 'hosts', hosts: [host] },
    durationUs: 0,
    params: {},
  });

  it('replaces a machine in each script, and passes a correct store', REPETITION, async () => {
    const { verdict, reached } = await search({});
    expect([verdict, new Map(reached).get('fault:host.replaced')]).toEqual(['passed', 3]);
  });

  it.each([
    ['votes-at-once', 'set'],
    ['serves-at-once', 'key-value'],
  ] as const)('fails a blank node that %s', async (bug, kind) => {
    const { property, findings } = await search({ bug, kind });
    expect(property, JSON.stringify(findings[0])).toBe('INV-WORKLOAD');
  });

  it('loses no second disk before the first node has shown that it has caught up', async () => {
    const { verdict, faultsFired } = await search({}, () => [lose('first', 0, 0), lose('second', 1, 200_000)]);
    expect([verdict, faultsFired]).toEqual(['passed', ['first']]);
  });

  it.each(sweep(['refused'], ['refused', 'add']))('repeats the action %s until it succeeds', async (action) => {
    const site = action === 'refused' ? 'lost node does not rejoin' : undefined;
    const rejoin = { steps: ['start', action], env: { JOINS: 'all' } };
    expect((await search({ rejoin }, () => [lose('first', 2, 0)])).findings[0]?.site).toBe(site);
  });
});

describe('bad input', { timeout }, () => {
  it.each([
    [{ rejoin: { steps: ['add'] } }, "rejoin: steps must have 'start' exactly once"],
    [{ rejoin: { steps: ['add', 'remove', 'start'] } }, "must have 'add' after 'remove'"],
    [{ rejoin: { steps: ['start', 'action.add'] } }, 'the name of an action such as `add`'],
    [{ finalRestart: false }, 'rejoin needs nodes that keep their data'],
    [{ operations: { recovery: ALONE } }, 'expected steps by their ids'],
    [{ operations: { recovery: {} } }, 'expected at least one step'],
    [{ operations: { recovery: { Go: 'true' } } }, 'expected ids of lower-case letters'],
    [{ operations: { platform: 'docker' } }, 'operations.recovery: it needs a `workload`, and the platform systemd'],
    [
      { operations: { recovery: { go: 'RUNBOOK.md#go' } } },
      /operations\.recovery\.go: .*RUNBOOK\.md has no shell commands/,
    ],
  ])('%j', async (options, text) => {
    await expect(async () => shelfOf(storeWith(options), [MAJORITY_LOSS])).rejects.toThrow(text);
  });

  it.each([
    ['loses_data: unreplicated\ninject: [{label: a, fault: host.down, target: n1}]', 'needs a fault host.replaced'],
    [
      'inject: [{label: lost, fault: host.replaced, target: n1}]\noperator: {after_fault: last}\nresolve: $recovery',
      'did you mean lost?',
    ],
  ])('%s', async (yaml, text) => {
    await expect(planOn(STORE, yaml)).rejects.toThrow(text);
  });
});
