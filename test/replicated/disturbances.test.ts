// @module-tag always
import { describe, expect, it } from 'vitest';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { EVERYBODY, FaultScript } from '../../src/faults/script.ts';
import type { FaultPlan } from '../../src/plan/plan.ts';
import { stream } from '../../src/sim/random.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { type Moment, type Sketch, sketched } from './members-store.ts';

/** The end of a run with one round of the walk, and the names of the checks that it has made. */
async function afterRound(sketch: Sketch, faults: readonly string[], params: FaultPlan['params'], seed = 1, keys = {}) {
  const more = { faults, timeoutMs: 5_000, faultMsMax: 2_000, finalRestart: false, ...sketch.more };
  const system = await systemOf(sketched({ ...sketch, more }));
  const script = new FaultScript<string>(stream(1, 'test'));
  script.add('cluster.round', { kind: 'at', atUs: 1e6 }, EVERYBODY, params);
  const plan = { ...system.draw(seed), faults: script.faults, faultPhaseUs: 20e6, settings: {}, ...keys };
  const { result } = await runOn(system, plan, { recording: false });
  const compared = (result.facts?.comparisons ?? []).map(({ name }) => name);
  return { ending: result.findings[0]?.site ?? result.verdict, compared };
}

/** One value for each run of a sketch. */
function perRun<Value>(first: () => Value): (moment: Moment) => Value {
  const values = new WeakMap<object, Value>();
  return ({ store }) => values.getOrInsertComputed(store, first);
}

describe('the restarts of followers', () => {
  /** `termAfter` gives the term of the members after so many restarts. A removed node stands in `removedTerm`. */
  function restarting(termAfter: (restarts: number) => number, removedTerm = termAfter, more = {}) {
    const runOf = perRun(() => ({ restarts: 0, upMs: new Map<string, number>() }));
    const state: Sketch['state'] = (moment) => {
      const { node, upMs, store } = moment;
      const run = runOf(moment);
      const isRemoved = store.actions.includes(`remove ${node}`);
      if (!isRemoved && upMs < (run.upMs.get(node) ?? 0)) run.restarts++;
      run.upMs.set(node, upMs);
      if (isRemoved) return { role: 'candidate', term: removedTerm(run.restarts) };
      return { term: termAfter(run.restarts), commit_number: store.log.length };
    };
    const faults = ['process.crash', 'process.pause', 'action.remove'];
    // No node can be added, so the round removes one, without stopping it. A node of a sketch answers its own removal.
    return afterRound({ size: 4, state, more }, faults, { change: 'add', meets: 'restarts' });
  }
  const unheard = (): number => 1_000;

  it('pass if they bring no election, or not every time', async () => {
    const calm = await restarting(() => 1, unheard);
    expect(calm).toMatchObject({ ending: 'passed', compared: expect.arrayContaining(['restarts do not disturb']) });
    expect((await restarting((restarts) => 1 + Math.min(restarts, 2), unheard)).ending).toBe('passed');
  });

  it('fail if each deposes the leader, unless the config allows that', async () => {
    const each = (restarts: number): number => 1 + restarts;
    expect((await restarting(each, unheard)).ending).toBe('restarts do not disturb');
    const properties = { 'restarts do not disturb': false };
    expect((await restarting(each, unheard, { properties })).ending).toBe('passed');
  });

  it('blame a removed node if the members take its term', async () => {
    const taken = (restarts: number): number => 1 + 10 * restarts;
    expect((await restarting(taken, (restarts) => taken(restarts) + 1)).ending).toBe('removed nodes do not disturb');
  });
});

describe('a transfer under writes', () => {
  /** This seed is among those that make the check. */
  const SEED = 2;

  /** The old leader is elected again if `misses` holds. `meetsWrite` says whether many writes have come just after the transfer. */
  function transferring(misses: (meetsWrite: boolean, nth: number) => boolean, keys = {}) {
    const runOf = perRun(() => ({ leader: 'n1', term: 1, pending: { node: '', entries: 0, dueMs: Infinity } }));
    const answer: Sketch['answer'] = ({ op }, moment) => {
      const { node, upMs, store } = moment;
      if (op === 'action') runOf(moment).pending = { node, entries: store.log.length, dueMs: upMs + 20 };
      return undefined;
    };
    const state: Sketch['state'] = (moment) => {
      const run = runOf(moment);
      const { node, entries, dueMs } = run.pending;
      if (moment.upMs >= dueMs) {
        const { log, actions } = moment.store;
        if (!misses(log.length > entries + 5, actions.length)) run.leader = node;
        run.term++;
        run.pending.dueMs = Infinity;
      }
      return { role: moment.node === run.leader ? 'leader' : 'follower', term: run.term };
    };
    return afterRound({ answer, state }, ['action.lead'], { change: 'transfer', transfer: 'lead' }, SEED, keys);
  }

  it('passes if it takes effect', async () => {
    const { ending, compared } = await transferring(() => false);
    expect([ending, compared]).toEqual(['passed', expect.arrayContaining(['transfers work under writes'])]);
  });

  it('fails if writes keep it from that', async () => {
    expect((await transferring((meetsWrite) => meetsWrite)).ending).toBe('transfers work under writes');
  });

  it('is known as a transfer by the plan alone, because a worker makes no run without faults', async () => {
    expect((await transferring((meetsWrite) => meetsWrite, { transfers: [] })).ending).toBe('passed');
  });

  it('is not blamed on the writes if it also misses without them', async () => {
    expect((await transferring((meetsWrite, nth) => meetsWrite || nth === 7)).ending).toBe('passed');
  });
});
