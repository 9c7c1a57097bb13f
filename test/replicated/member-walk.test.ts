// @module-tag always
import { describe, expect, it } from 'vitest';
import { cut } from '../../src/campaign/reduce/shrink/cut.ts';
import { strategyOf } from '../../src/campaign/strategy.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { register } from '../../src/engine/systems/known.ts';
import { EVERYBODY, FaultScript } from '../../src/faults/script.ts';
import type { FaultPlan, RunPlan } from '../../src/plan/plan.ts';
import { readPlan } from '../../src/plan/plan-file.ts';
import { storyOf } from '../../src/plan/rounds.ts';
import { ExerciseSum } from '../../src/report/exercised.ts';
import { explainRun, failedRun } from '../../src/report/explain/explain.ts';
import { stream } from '../../src/sim/random.ts';
import { onHost, type Script } from '../../src/system/planner/moves.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { unfoundedSteps } from '../support/true-steps.ts';
import { type Moment, SILENCE, type Sketch, sketched } from './members-store.ts';

const NODES = ['n1', 'n2', 'n3'];
const at = (seconds: number) => ({ kind: 'at', atUs: seconds * 1e6 }) as const;

/** The voters after these actions, the leader first. */
function votersAfter(actions: readonly string[]): string[] {
  let voters = NODES;
  for (const [name, node = ''] of actions.map((each) => each.split(' '))) {
    const others = voters.filter((each) => each !== node);
    if (name === 'crown' && voters.includes(node)) voters = [node, ...others];
    if (name === 'add' && !voters.includes(node)) voters = [...voters, node];
    if (name === 'remove') voters = others;
  }
  return voters;
}

/** A removed node goes on standing for election, which the members ignore. */
function state({ node, store }: Moment) {
  const voters = votersAfter(store.actions);
  if (node === voters[0]) return { role: 'leader', voters } as const;
  return { role: voters.includes(node) ? 'follower' : 'candidate' } as const;
}

async function storeWith(names: readonly string[], { answer, more }: Pick<Sketch, 'answer' | 'more'> = {}) {
  let actions: string[] = [];
  const faults = ['net.partition', ...names.map((name) => `action.${name}`)];
  const sketch: Sketch = {
    ...(answer && { answer }),
    state(moment) {
      actions = moment.store.actions;
      return state(moment);
    },
    more: { faults, timeoutMs: 5_000, faultMsMax: 3_000, finalRestart: false, ...more },
  };
  const system = await systemOf(sketched(sketch));
  async function run(plan: RunPlan) {
    const { result } = await runOn(system, plan, { recording: false });
    const sizes = actions.map((_, index) => votersAfter(actions.slice(0, index + 1)).length);
    const compared = (result.facts?.comparisons ?? []).map(({ name }) => name);
    return { ending: result.findings[0]?.site ?? result.verdict, actions, sizes, compared, result };
  }
  function play(write: (script: Script) => void) {
    const script = new FaultScript<string>(stream(1, 'test'));
    write(script);
    return run({ ...system.draw(1), faults: script.faults, faultPhaseUs: 20e6, settings: { calmUs: 3e6 } });
  }
  const round = (params: FaultPlan['params']) =>
    play((script) => script.add('cluster.round', at(1), EVERYBODY, params));
  async function stepsOf(plan: RunPlan): Promise<string[]> {
    const recorded = await runOn(system, plan, { recording: true });
    const [explanation, [finding]] = [explainRun(system, recorded), recorded.result.findings];
    if (explanation === null || finding === undefined) return [];
    expect(unfoundedSteps(explanation, { ...failedRun(system, recorded, finding), records: recorded.records })).toEqual(
      [],
    );
    return explanation.steps.map(({ text }) => text);
  }
  register(system);
  return { run, play, round, stepsOf, planOf: (seed: number) => strategyOf('members', { system })(seed) };
}

describe('the walk through memberships', () => {
  it('goes down to one voter and back, and hands the lead over on its way', async () => {
    const { run, planOf } = await storeWith(['add', 'remove', 'crown']);
    expect(readPlan(planOf(1)).kind).toBe('plan');
    const { ending, actions, sizes } = await run(planOf(1));
    expect(ending).toBe('passed');
    expect(sizes.join('')).toMatch(/1.*3/);
    expect(Math.min(...sizes)).toBe(1);
    expect(new Set(actions.map((each) => each.split(' ')[0]))).toEqual(new Set(['add', 'remove', 'crown']));
  });

  it('ends with one voter where none can be added', async () => {
    const { run, play, planOf } = await storeWith(['remove']);
    expect(await run(planOf(1))).toMatchObject({ ending: 'passed', sizes: [2, 1] });
    const ofAll = await play((script) => {
      for (const host of NODES.keys()) script.add('action.remove', at(1 + host), onHost(host), {});
    });
    expect(ofAll).toMatchObject({ ending: 'passed', sizes: [2, 1] });
  });

  it('has rounds that reach their size by themselves, so that shrinking can drop the earlier ones', async () => {
    const params = { change: 'add', fromVoters: 1, meets: 'absent-node', proof: 'quorum' };
    expect(await (await storeWith(['add', 'remove'])).round(params)).toMatchObject({
      ending: 'passed',
      sizes: [2, 1, 2],
    });
    expect(storyOf(params)).toBe(
      'with one voter, a node is added while that node is away, and then a node is needed for the quorum',
    );
  });

  it('asks a node to lead as it comes back from its addition', async () => {
    const { round } = await storeWith(['add', 'remove', 'crown']);
    const { actions } = await round({ change: 'add', fromVoters: 2, meets: 'early-transfer', transfer: 'crown' });
    expect(actions.slice(0, 3).join()).toMatch(/^remove (n.),add \1,crown \1$/);
  });

  it('is cut down to the round that fails', async () => {
    const answer: Sketch['answer'] = ({ op }, { store }) =>
      op === 'append' && votersAfter(store.actions).length === 1 ? SILENCE : undefined;
    const { run, planOf } = await storeWith(['add', 'remove'], { answer });
    const whole = planOf(1);
    const faults = whole.faults.map((round) => ({ ...round, params: { ...round.params, steps: 1 } }));
    const { result: failed, ending } = await run({ ...whole, faults });
    const { plan } = await cut(failed, async (shorter) => {
      const tried = await run(shorter);
      return tried.ending === ending ? tried.result : undefined;
    });
    expect(plan.faults.map(({ params }) => params)).toMatchObject([{ change: 'remove', fromVoters: 2 }]);
  });

  it('keeps a majority of the first voters if nodes are wiped', async () => {
    const { planOf } = await storeWith(['add', 'remove']);
    const wiping = await storeWith(['add', 'remove'], { more: { wipeBeforeAdd: true } });
    const sizesOf = ({ faults }: RunPlan) => new Set(faults.map(({ params }) => params['fromVoters']));
    expect([sizesOf(planOf(1)), sizesOf(wiping.planOf(1))]).toEqual([new Set([1, 2, 3]), new Set([2, 3])]);
  });

  it('does not count the addition of a member as a fault that took effect', async () => {
    const { play } = await storeWith(['add', 'remove']);
    const { result } = await play((script) => {
      for (const [seconds, name] of ['add', 'remove', 'add'].entries())
        script.add(`action.${name}`, at(seconds + 1), onHost(2), {});
    });
    const { faults } = new ExerciseSum().add(result).result();
    expect(faults.find(({ kind }) => kind === 'action.add')?.tookEffect).toBe(1);
  });

  it('rejects a level that its rounds do not have', async () => {
    const { round } = await storeWith(['remove']);
    await expect(round({ change: 'remove', away: 'kill' })).rejects.toThrow(
      'change cannot be combined with away: kill',
    );
  });
});

describe('a round', () => {
  it('measures the outage that the removal of an absent voter causes', async () => {
    const endingAfter = async (outageMs: number): Promise<string> => {
      let removedMs = -Infinity;
      const answer: Sketch['answer'] = ({ op, name }, { upMs }) => {
        if (name === 'remove') removedMs = upMs;
        return op === 'append' && upMs < removedMs + outageMs ? SILENCE : undefined;
      };
      const { round } = await storeWith(['remove'], { answer, more: { faultMsMax: 8_000, timeoutMs: 20_000 } });
      return (await round({ who: 'removed' })).ending;
    };
    expect([await endingAfter(6_000), await endingAfter(1_000)]).toEqual(['quorum-makes-no-progress', 'passed']);
  });

  it('lets a new leader tidy up last if no write follows', async () => {
    const { round } = await storeWith(['crown', 'tidy']);
    const actionsWith = async (traffic: string): Promise<string> =>
      (await round({ leader: 'changed', traffic, transfer: 'crown' })).actions.slice(0, 2).join();
    expect(await actionsWith('idle')).toMatch(/^crown (n.),tidy \1$/);
    expect(await actionsWith('usual')).not.toContain('tidy');
  });
});

describe('an action that has failed', () => {
  const act = (script: Script, name: string, seconds: number, node: number) =>
    script.add(`action.${name}`, at(seconds), onHost(node), {});
  /** No removal is answered while this holds. */
  const ignoring = (isIgnored: (moment: Moment) => boolean): Pick<Sketch, 'answer'> => ({
    answer: ({ name }, moment) => (name === 'remove' && isIgnored(moment) ? SILENCE : undefined),
  });
  const secondRemoval = (script: Script): void => {
    act(script, 'remove', 1, 2);
    act(script, 'add', 2, 2);
    act(script, 'remove', 3, 1);
  };

  it.each([
    [8_000, 'passed', ['remove n3', 'add n3', 'remove n2']],
    [Infinity, 'actions work again', ['remove n3', 'add n3']],
  ])('is repeated after the faults, and with no answer for %d ms the run ends as %s', async (ms, ending, actions) => {
    const stuck = ignoring(({ upMs }) => upMs > 2_500 && upMs < ms);
    expect(await (await storeWith(['add', 'remove'], stuck)).play(secondRemoval)).toMatchObject({ ending, actions });
  });

  it('is explained by its last success and its failures', async () => {
    const { play, stepsOf } = await storeWith(
      ['add', 'remove'],
      ignoring(({ upMs }) => upMs > 2_500),
    );
    const steps = await stepsOf((await play(secondRemoval)).result.plan);
    expect(steps.join('\n')).toMatch(/remove on n3: acknowledged.*remove on n2: .*unknown/s);
  });

  it('may be refused at a size at which it has never worked', async () => {
    const { play } = await storeWith(
      ['remove'],
      ignoring(({ store }) => votersAfter(store.actions).length === 2),
    );
    const { ending, sizes, compared } = await play((script) => {
      act(script, 'remove', 1, 2);
      act(script, 'remove', 2, 1);
    });
    expect([ending, sizes]).toEqual(['passed', [2]]);
    expect(compared).not.toContain('actions work again');
    expect(compared).toContain('removed nodes do not disturb');
  });
});

it('a transfer that has had no effect is repeated, and passes if it has one then', async () => {
  const answer: Sketch['answer'] = ({ name }, { upMs }) =>
    name === 'crown' && upMs > 900 && upMs < 1_500 ? null : undefined;
  const { play } = await storeWith(['crown'], {
    answer,
    more: { properties: { 'transfers work under writes': false } },
  });
  const { ending, actions } = await play((script) => script.add('action.crown', at(1), onHost(2), {}));
  expect([ending, actions]).toEqual(['passed', ['crown n3']]);
});
