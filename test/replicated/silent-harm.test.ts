// @module-tag always

import { describe, expect, it } from 'vitest';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { FaultScript } from '../../src/faults/script.ts';
import { loggedOf } from '../../src/plan/facts/facts.ts';
import type { RunResult } from '../../src/plan/result.ts';
import { stream } from '../../src/sim/random.ts';
import { onHost, type Script } from '../../src/system/planner/moves.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { type Moment, resultOfSketch, SILENCE, type Sketch, sketched } from './members-store.ts';
import { type Json, REFUSED } from './stores.ts';

const ALL = ['n1', 'n2', 'n3'];
const at = (seconds: number) => ({ kind: 'at', atUs: seconds * 1e6 }) as const;
const endingOf = ({ findings, verdict }: RunResult): string => findings[0]?.site ?? verdict;

/** The sketches misbehave only from their tenth second on, which the run without faults does not reach. */
async function resultOf(sketch: Sketch, write: (script: Script) => void): Promise<RunResult> {
  const system = await systemOf(sketched(sketch));
  const script = new FaultScript<string>(stream(1, 'test'));
  write(script);
  const plan = { ...system.draw(1), faults: script.faults, faultPhaseUs: 25e6, settings: { calmUs: 12e6 } };
  return (await runOn(system, plan, { recording: false })).result;
}

describe('the lists of voters', () => {
  type Lists = (moment: Moment) => string[];
  const right: Lists = ({ store }) =>
    ALL.filter((node) => store.actions.findLast((each) => each.endsWith(node)) !== `remove ${node}`);
  const withoutAdditions: Lists = ({ store }) => ALL.filter((node) => !store.actions.includes(`remove ${node}`));
  const wrongOnN2: Lists = (now) => (now.node === 'n2' ? withoutAdditions(now) : right(now));
  const REJOIN = ['remove n3', 'add n3'];
  const resultAfter = (actions: string[], lists: Lists, { answer, more }: Sketch = {}) => {
    const strikes = actions
      .map((each) => each.split(' '))
      .map(([name, host], place) => ({ fault: `action.${name}`, host, atMs: 500 + 500 * place }));
    return resultOfSketch({
      answer,
      state: (now) => ({ voters: lists(now) }),
      more: { strikes, timeoutMs: 6_000, ...more },
    });
  };
  const answering = (reply: unknown, takesEffect: boolean): Sketch => ({
    answer(input: Json, { store, node }: Moment) {
      if (input.name !== 'remove') return undefined;
      if (takesEffect) store.perform(input, node);
      return reply;
    },
  });

  it.each<[string, string[], Lists, Sketch?]>([
    ['but n2 reports n1, n2', REJOIN, wrongOnN2],
    ['n3 is no voter, although its addition', REJOIN, withoutAdditions],
    ['n3 is a voter, although its removal', ['remove n3'], () => ALL],
    ['n3 is a voter, although its removal', ['remove n3'], (now) => (now.hasRestarted ? ALL : right(now))],
    ['n1 is a voter, although its removal', ['remove n1'], ({ node }) => (node === 'n1' ? ALL : [])],
    ['but n2 reports none', ['tidy n1'], (now) => (now.hasRestarted && now.node === 'n2' ? [] : ALL)],
    ['no action has removed it', ['remove n3'], right, answering(REFUSED, true)],
    ['it voted before the last restart', ['tidy n1'], (now) => (now.hasRestarted ? ['n1', 'n2'] : ALL)],
  ])('fail with "%s"', async (words, actions, lists, sketch) => {
    expect((await resultAfter(actions, lists, sketch)).findings[0]).toMatchObject({
      site: 'voters agree',
      args: { pending: expect.stringContaining(words), hint: expect.stringContaining("'voters agree': false") },
    });
  });

  it('fail if a member keeps a learner that the others lack', async () => {
    const state = ({ node }: Moment) => ({ voters: ['n1', 'n2'], learners: node === 'n2' ? [] : ['n3'] });
    const { findings } = await resultOfSketch({ state, more: { learners: ['n3'], timeoutMs: 6_000 } });
    expect(findings[0]).toMatchObject({
      site: 'voters agree',
      args: { pending: 'n1 reports the learners n3, but n2 reports none' },
    });
  });

  it.each<[string, string[], Lists, Sketch?]>([
    ['their order differs', REJOIN, (now) => (now.node === 'n2' ? right(now).reverse() : right(now))],
    ['a removed node keeps its list', ['remove n3'], (now) => (now.node === 'n3' ? ALL : right(now))],
    ['an unanswered removal takes effect', ['remove n3'], right, answering(SILENCE, true)],
    ['it has no effect', ['remove n3'], right, answering(SILENCE, false)],
    ['another action brings the node back', ['remove n3', 'join n3'], right],
    ['the check is off', REJOIN, wrongOnN2, { more: { properties: { 'voters agree': false } } }],
  ])('pass if %s', async (_, actions, lists, sketch) => {
    expect(endingOf(await resultAfter(actions, lists, sketch))).toBe('passed');
  });
});

describe('a promised outage', () => {
  const faults = ['net.partition', 'action.tidy', 'action.remove', 'action.add'];
  const more = { faults, promises: { outageMs: 2_000 } };
  const stalling = (forMs: number): Sketch => ({
    answer: ({ name }, { upMs }) => (!name && upMs > 10_000 && upMs < 10_000 + forMs ? REFUSED : undefined),
    more,
  });
  const act = (script: Script, name: string, host: number) => script.add(`action.${name}`, at(10), onHost(host), {});
  const cut = (script: Script, host: number, from = 9) => script.cut(at(from), onHost(host), 6e6);
  const BROKEN = 'quorum-makes-no-progress';

  it.each<[string, string, (script: Script) => void]>([
    ['an action', BROKEN, (script) => act(script, 'tidy', 2)],
    ['an action on an absent node', BROKEN, (script) => [cut(script, 2), act(script, 'tidy', 2)]],
    ['the removal of an absent node', BROKEN, (script) => [cut(script, 2), act(script, 'remove', 2)]],
    ['an absence after another has ended', BROKEN, (script) => [cut(script, 1, 0.5), cut(script, 2, 10)]],
    ['a removal that leaves no quorum', 'passed', (script) => [cut(script, 2), act(script, 'remove', 1)]],
    ['an absence before the last node has recovered', 'passed', (script) => [cut(script, 1, 4), cut(script, 2, 10)]],
  ])('a longer one during %s ends as %s', async (_, ending, write) => {
    expect(endingOf(await resultOf(stalling(4_000), write))).toBe(ending);
  });

  it('is not broken by followers that reject writes while one node would accept them', async () => {
    const { answer } = stalling(1_900);
    const result = await resultOf(
      {
        workload: { kind: 'log', clients: 1, everyMs: 1_500 },
        answer: (input, now) => (input.op === 'append' && now.node !== 'n2' ? REFUSED : answer!(input, now)),
        more: { ...more, faults: ['net.partition'] },
      },
      (script) => cut(script, 2),
    );
    expect(endingOf(result)).toBe('passed');
  });
});

describe('writes that become slow in a fault', () => {
  async function outcomeOf(untilMs: number, promises?: object): Promise<string[]> {
    const isLate = ({ upMs }: Moment): boolean => upMs > 10_000 && upMs < untilMs;
    const more = { faults: ['net.partition'], ...(promises && { promises }) };
    const result = await resultOf({ isLate, more }, (script) => script.cut(at(9), onHost(2), 2e6));
    return [endingOf(result), ...loggedOf(result).map(({ line }) => line)];
  }

  it('are listed if they stay so, and fail only a promise', async () => {
    expect(await outcomeOf(Infinity, { slowdownMax: false })).toEqual([
      'passed',
      expect.stringMatching(/as slow as before.*slowdownMax/),
    ]);
    expect(await outcomeOf(Infinity, { slowdownMax: 10 })).toEqual(['writes-stay-slow']);
    expect(await outcomeOf(Infinity, { slowdownMax: 10_000 })).toEqual(['passed']);
  });

  it('fail in a quiet stretch, although they are fast again at the end', async () => {
    const sketch = {
      isLate: ({ upMs }: Moment) => upMs > 10_000 && upMs < 38_000,
      more: { faults: ['net.partition'] },
    };
    const endingWith = async (hasStretch: boolean): Promise<string> => {
      const result = await resultOf(sketch, (script) => {
        script.cut(at(9), onHost(2), 2e6);
        if (hasStretch) script.setting('load.quiet', at(12), onHost(0), {});
      });
      return endingOf(result);
    };
    expect([await endingWith(true), await endingWith(false)]).toEqual(['writes-stay-slow', 'passed']);
  });

  it('get time to recover', async () => {
    expect(await outcomeOf(30_000)).toEqual(['passed']);
    expect(await outcomeOf(30_000, { slowdownMax: 10 })).toEqual(['passed']);
  });
});
