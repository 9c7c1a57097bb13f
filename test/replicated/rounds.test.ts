import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { strategyOf } from '../../src/campaign/strategy.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { Targets } from '../../src/faults/search/targets.ts';
import { DISK_ERRORS, defineSystem, USUAL_FAULTS } from '../../src/library/node.ts';
import { RoundSum } from '../../src/plan/round-sum.ts';
import { combinationsOf, keysOf, levelsOf, PLAIN, ROUND, roundsIn, storyOf } from '../../src/plan/rounds.ts';
import { WorkloadClients } from '../../src/replicated/clients/clients.ts';
import { CLUSTER_KINDS } from '../../src/replicated/faults/table.ts';
import { kindsOfWay, possibleLevels } from '../../src/replicated/rounds/levels.ts';
import { Round } from '../../src/replicated/rounds/round.ts';
import { CoveringArray } from '../../src/replicated/search/covering-array.ts';
import { KnownFailures } from '../../src/replicated/search/known-failures.ts';
import { stream } from '../../src/sim/random.ts';
import { resolved } from '../../src/system/definition/defaults.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { alone, handOn } from '../campaign/searches.ts';
import { definition } from '../fixtures/incidents/config.ts';
import { sketched } from './members-store.ts';

const ofThree = (keys) => resolved({ services: { n1: {}, n2: {}, n3: {} }, ...keys });
const SEEN = { hasLeader: true, hasCrashPoints: true, hasTransfer: false };
const KINDS = [...USUAL_FAULTS, ...DISK_ERRORS];
const ALL = possibleLevels(
  ofThree({ workload: { kind: 'log' }, faults: [...KINDS, 'action.add', 'action.remove'] }),
  CLUSTER_KINDS,
  SEEN,
);

const once = (levels) => ({ levels: keysOf(levels), count: 1 });
const runWith = (rounds, more = {}) => ({
  verdict: 'passed',
  reached: [],
  facts: { possibleLevels: [once(ALL)], rounds: rounds.map(once) },
  ...more,
});

/** A plan of the strategy, with these rounds in place of its own. */
function planWith(system, ...rounds) {
  const plan = strategyOf('rounds', { system })(1);
  return { ...plan, faults: rounds.map((params, at) => ({ ...plan.faults[at], params })) };
}

const resultOf = async (system, plan) => (await runOn(system, plan, { recording: false })).result;
const kindsIn = ({ reached }) => reached.flatMap(([mark]) => /^fault:(.*)/.exec(mark)?.[1] ?? []);

it('has the strategy rounds for plans of rounds, and activities for plans without any', async () => {
  const system = await systemOf(defineSystem(definition));
  const planOf = (name) => strategyOf(name, { system })(3);
  expect(new Set(planOf('rounds').faults.map(({ kind }) => kind))).toEqual(new Set([ROUND]));
  expect(planOf('activities').faults.map(({ kind }) => kind)).not.toContain(ROUND);
});

function watch(type, method) {
  const spy = vi.spyOn(type.prototype, method);
  onTestFinished(() => spy.mockRestore());
  return spy.mock;
}

describe('the levels', () => {
  it('make each allowed fault a way to be away', () => {
    expect(new Set(ALL.away.flatMap((way) => kindsOfWay(KINDS, CLUSTER_KINDS, way)))).toEqual(new Set(KINDS));
  });

  it('are only those that the config allows', () => {
    const nothing = { hasLeader: false, hasCrashPoints: false, hasTransfer: false };
    const levels = possibleLevels(
      ofThree({ workload: { kind: 'lock', burstMax: 0 }, faults: ['process.pause'] }),
      CLUSTER_KINDS,
      nothing,
    );
    const unusual = keysOf(levels).filter((key) => !keysOf(PLAIN).includes(key));
    expect(unusual).toEqual(['away=pause', 'request=in-flight', 'traffic=usual']);
  });

  it.each([
    ['net.clog', 'messages=on-time messages=forgotten link=no-names'],
    ['net.reset', 'messages=on-time link=no-names'],
    ['net.partition', 'messages=on-time messages=after-return messages=broken link=no-names'],
    [
      'dns.failure',
      levelsOf('messages')
        .map((level) => `messages=${level}`)
        .join(' '),
    ],
  ])('of messages and names need their like among the faults, such as %s', (missing, left) => {
    const faults = KINDS.filter((kind) => kind !== missing);
    const levels = possibleLevels(ofThree({ workload: { kind: 'log' }, faults }), CLUSTER_KINDS, {
      ...SEEN,
      hasSockets: true,
    });
    const keys = keysOf(levels).filter((key) => /^messages=|no-names/.test(key));
    expect(keys.sort()).toEqual(left.split(' ').sort());
  });

  it('give the story in one sentence', () => {
    expect(storyOf({})).toBe('a follower is cut off and comes back');
    expect(storyOf({ who: 'leader', writes: 'many', back: 'kill' })).toBe(
      'the leader is cut off, misses many writes, comes back and is killed as it catches up',
    );
  });

  it('of a run without a verdict do not count', () => {
    const sum = new RoundSum();
    sum.add(runWith([PLAIN], { verdict: 'inconclusive' }));
    sum.add(runWith([{ who: 'leader', away: 'kill', writes: 'many' }]));
    expect(sum.result()).toMatchObject({ rounds: 1, pairs: { tested: 3, possible: 1154 }, triples: { tested: 1 } });
  });

  it('that have no alternative make no pairs', () => {
    const sum = new RoundSum();
    const possible = { who: ['follower'], away: ['cut', 'kill'], writes: ['few', 'many'] };
    const rounds = [once({ who: 'follower', away: 'cut', writes: 'few' })];
    sum.add({ verdict: 'passed', facts: { possibleLevels: [once(possible)], rounds } });
    expect(sum.result().pairs).toEqual({ tested: 1, possible: 4 });
  });

  it('of the failed round alone are left out for a known failure', () => {
    const known = new KnownFailures([]);
    for (const back of ['cut', 'kill']) {
      const run = runWith([{ link: 'slow' }], { verdict: 'failed', signature: 'stall' });
      run.facts.openRounds = [once({ ...PLAIN, who: 'long-tail', back })];
      known.learn(run);
    }
    expect(known.avoided().map(({ words }) => words)).toEqual(['rounds with who=long-tail']);
  });
});

describe('the covering array', () => {
  function roundsOf(count, targets = new Targets()) {
    const [array, draw] = [new CoveringArray(), stream(1, 'test')];
    return Array.from({ length: count }, () => array.next(ALL, draw, targets));
  }

  it('has nine of ten pairs after 37 rounds', () => {
    const sum = new RoundSum();
    sum.add(runWith(roundsOf(37)));
    expect(sum.result().pairs.tested).toBeGreaterThan(0.9 * sum.result().pairs.possible);
  });

  it('gives a shard its own pairs first', () => {
    const targets = new Targets({ index: 1, count: 2 });
    const pairs = roundsOf(3, targets).flatMap((round) => combinationsOf(keysOf(round), 2));
    expect(pairs.filter((pair) => targets.isOwn(pair)).length).toBeGreaterThan(0.6 * pairs.length);
  });

  it('has the three repairs of a log in each plan', async () => {
    const system = await systemOf(sketched({ state: () => ({}), more: { faults: USUAL_FAULTS.slice(0, 9) } }));
    for (const seed of [1, 2, 3]) {
      const rounds = strategyOf('rounds', { system })(seed).faults.map(({ params }) => ({ ...PLAIN, ...params }));
      const repairs = [0, 2, 4].map((at) => `${rounds[at].who} ${rounds[at].writes} ${rounds[at].restart}`);
      expect(repairs.sort()).toEqual(['follower many yes', 'long-tail many yes', 'short-tail few yes']);
    }
  });

  it('goes on from the last night', async () => {
    const system = await systemOf(sketched({ more: { faults: USUAL_FAULTS.slice(0, 9) } }));
    const [first, fresh, second] = [1, 2, 3].map(() => alone(system.derivers().find(({ kind }) => kind === 'round')));
    const levelsIn = (night) => night.derive('round-1').faults.map(({ params }) => ({ ...PLAIN, ...params }));
    const tried = levelsIn(first);
    first.learn(runWith(tried, { derived: 'round-1' }));
    handOn(first.targets, second.targets);
    expect(levelsIn(fresh)).toEqual(tried);
    for (const round of levelsIn(second)) expect(tried).not.toContainEqual(round);
  });
});

describe('a round', () => {
  const faults = ['net.partition', 'process.crash'];

  it('counts no level that has not taken effect, and injects only allowed faults', async () => {
    const system = await systemOf(sketched({ more: { faults } }));
    const result = await resultOf(system, planWith(system, { who: 'leader', link: 'slow', restart: 'yes' }));
    expect(roundsIn(result, 'rounds')).toEqual([expect.arrayContaining(['away=cut', 'restart=yes'])]);
    expect(roundsIn(result, 'rounds').join()).not.toMatch(/who=|link=/);
    expect([result.verdict, kindsIn(result)]).toEqual(['passed', [ROUND, ...faults]]);
  });

  it('that injects nothing proves nothing', async () => {
    const system = await systemOf(sketched({ more: { faults: ['process.crash'] } }));
    expect((await resultOf(system, planWith(system, {}))).reason).toBe('vacuous');
  });

  it('is followed by a comparison of the dumps, before the next one begins', async () => {
    const answer = ({ op }, { hasRestarted }) => (op === 'dump' && hasRestarted ? { entries: 'none' } : undefined);
    const more = { faults, finalRestart: false };
    const system = await systemOf(sketched({ workload: { kind: 'log', dump: true }, answer, more }));
    const result = await resultOf(system, planWith(system, {}, { away: 'kill' }, {}));
    expect(result.findings[0].site).toBe('replicas differ');
    expect(result.faultsFired.filter((label) => !label.includes('/'))).toEqual(['round-1', 'round-2']);
    expect(roundsIn(result, 'openRounds')).toEqual([expect.arrayContaining(['away=kill'])]);
  });

  it('writes to another key once the node is back, so that nothing hides what it has applied', async () => {
    const puts = [];
    const answer = ({ op, key }) => void (op === 'put' && puts.push(key));
    const workload = { kind: 'key-value', cas: false, dump: true, burstMax: 40 };
    const system = await systemOf(sketched({ workload, answer, more: { faults, finalRestart: false } }));
    puts.length = 0;
    await resultOf(system, planWith(system, { writes: 'many', traffic: 'usual' }));
    const ofBurst = puts.slice(0, 32);
    const later = puts.slice(puts.findIndex((key) => !ofBurst.includes(key)));
    expect(later.slice(0, 2)).toEqual([later[0], later[0]]);
    expect(ofBurst).not.toContain(later[0]);
  });

  it('leaves out its restart if that could cure a stall', async () => {
    let stopsAt = Infinity;
    function state({ node, hasRestarted, store }) {
      if (hasRestarted) stopsAt = Infinity;
      return { commit_number: Math.min(store.log.length, node === 'n3' ? stopsAt : Infinity) };
    }
    const system = await systemOf(sketched({ workload: { kind: 'log', burstMax: 60 }, state, more: { faults } }));
    stopsAt = 35;
    const result = await resultOf(
      system,
      planWith(system, { who: 'leader', writes: 'many', restart: 'yes', proof: 'lead' }),
    );
    expect(result.findings.map(({ site }) => site)).toEqual(['nodes converge']);
  });

  it('leaves a learner and a waiting client with a leader that it cuts off', async () => {
    const state = ({ node }) => node === 'n4' && { role: 'learner' };
    const system = await systemOf(sketched({ size: 4, state, more: { faults, learners: ['n4'] } }));
    const [orders, injected] = [watch(WorkloadClients, 'next'), watch(Round, 'inject')];
    await resultOf(system, planWith(system, { who: 'short-tail' }));
    expect(injected.calls[0][1].map(({ name }) => name)).toEqual(['n1', 'n4']);
    const patient = orders.results.map(({ value }) => value).filter(({ timeoutMs }) => timeoutMs === 8_000);
    expect(patient).toMatchObject([{ node: 'n1', input: { op: 'append' } }]);
  });

  it('holds the other voters back when a node with a tail comes back to an election', async () => {
    const system = await systemOf(defineSystem({ ...definition, faults: [...faults, 'process.pause', 'net.reset'] }));
    const params = { who: 'short-tail', link: 'reset', back: 'election' };
    const skews = [];
    const { kill } = Round.prototype;
    const spy = vi.spyOn(Round.prototype, 'kill').mockImplementation(function (node) {
      const before = node.clock.wallUs() - this.nowUs;
      this.engine.appoint(this.nowUs + this.timings.writesUs(1) + 450_000, () =>
        skews.push(node.clock.wallUs() - this.nowUs - before),
      );
      return kill.call(this, node);
    });
    onTestFinished(() => spy.mockRestore());
    const result = await resultOf(system, planWith(system, params));
    expect(skews.map((us) => Math.abs(us) < 10_000)).toEqual([true]);
    expect(roundsIn(result, 'rounds')[0]).toEqual(expect.arrayContaining(keysOf(params)));
    expect(kindsIn(result)).toEqual(expect.arrayContaining(['net.reset', 'process.crash', 'process.pause']));
    expect(result.verdict).toBe('passed');
  });

  it('loses two leaders in a row, and kills their voter where no power may fail', async () => {
    const system = await systemOf(defineSystem({ ...definition, faults: [...faults, 'net.degrade'] }));
    const [cuts, kills] = [watch(Round, 'cut'), watch(Round, 'kill')];
    const params = { who: 'short-tail', back: 'brief-leaders' };
    const result = await resultOf(system, planWith(system, { ...params, writes: 'many' }));
    const [old, first, second] = cuts.calls.map(([{ name }]) => name);
    const voter = ['n1', 'n2', 'n3'].find((name) => name !== old && name !== first);
    // The voter has no entry of the first winner, so the old leader has the better log.
    expect(second).toBe(old);
    expect(kills.calls.map(([{ name }]) => name)).toEqual([voter, voter]);
    expect(roundsIn(result, 'rounds')[0]).toEqual(expect.arrayContaining(keysOf(params)));
    expect(roundsIn(result, 'rounds').join()).not.toContain('writes=');
    expect(result.verdict).toBe('passed');
  });

  it.each([
    ['no node may restart', { faults: ['net.partition', 'net.degrade'] }],
    ['the faults end too early', { faults: [...faults, 'net.degrade'], faultMsMax: 1000 }],
  ])('counts no short-lived leaders if %s', async (_, more) => {
    const system = await systemOf(defineSystem({ ...definition, ...more }));
    const result = await resultOf(system, planWith(system, { who: 'short-tail', back: 'brief-leaders' }));
    expect(roundsIn(result, 'rounds')[0]).toContain('who=short-tail');
    expect(roundsIn(result, 'rounds').join()).not.toContain('back=');
  });

  const groups = {
    voters: { nodes: ['n1', 'n2', 'n3'], quorum: true, clients: false },
    brokers: { nodes: ['n4', 'n5'] },
  };
  it.each([
    ['five voters', {}, 'proof=quorum'],
    ['groups', { groups }, 'proof=quorum'],
    ['a learner', { learners: ['n5'], faults: [...faults, 'action.promote'] }, 'who=newcomer'],
    ['remove without add', { faults: [...faults, 'action.remove'] }, 'who=removed'],
  ])('works with %s', async (_name, more, level) => {
    const workload = { kind: 'key-value', cas: false, burstMax: 12 };
    const system = await systemOf(sketched({ size: 5, workload, more: { faults, ...more } }));
    const results = [];
    for (const seed of [1, 2]) results.push(await resultOf(system, strategyOf('rounds', { system })(seed)));
    expect(results.map(({ verdict }) => verdict)).toEqual(['passed', 'passed']);
    expect(results.flatMap((result) => roundsIn(result, 'rounds').flat())).toContain(level);
  });

  it('replays when its hits lie between those that are written into the plan', async () => {
    const system = await systemOf(defineSystem(definition));
    const plan = planWith(system, { back: 'crash-points', traffic: 'usual' }, { away: 'crash-point' });
    const sweep = { ...plan.faults[0], label: 'points', kind: 'host.crash-points', params: { hits: 12, within: 64 } };
    const result = await resultOf(system, { ...plan, faults: [...plan.faults, sweep] });
    expect((await resultOf(system, result.plan)).traceHash).toBe(result.traceHash);
  });

  it('has all its levels on a real log, and replays with its crash points', async () => {
    const system = await systemOf(defineSystem(definition));
    const params = { who: 'short-tail', away: 'kill', request: 'in-flight', back: 'crash-points', proof: 'quorum' };
    const plan = planWith(system, params);
    const result = await resultOf(system, plan);
    expect(roundsIn(result, 'rounds')[0]).toEqual(expect.arrayContaining(keysOf(params)));
    expect([result.verdict, result.plan]).toEqual(['passed', plan]);
    expect((await resultOf(system, result.plan)).traceHash).toBe(result.traceHash);
  });
});
