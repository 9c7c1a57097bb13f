import { describe, expect, it } from 'vitest';
import { ruleLines, ruleListing } from '../../src/replicated/rules/listing.ts';
import { logOf } from '../../src/replicated/rules/log.ts';
import { LogRules } from '../../src/replicated/rules/rules.ts';
import { logsAround } from '../../src/replicated/rules/side-by-side.ts';
import { logsAroundLines } from '../../src/report/logs-around.ts';
import { type NodeState, READY } from '../../src/system/definition/cluster.ts';
import { STATE_RULES } from '../../src/system/definition/state-rules.ts';
import { CASES, candidate, counting, follower, leader, type Step, VOTERS, voter, voting } from './rule-cases.ts';

function breaches(steps: readonly Step[], { isPolled = false, isRaft = true, compared = new Set<string>() } = {}) {
  const rules = new LogRules(isRaft ? 'raft' : 'other', (_, rule) => compared.add(rule));
  const [lives, dead] = [new Map<string, number>(), new Set<string>()];
  return steps.flatMap(([node, state, poll], at) => {
    if (state === 'dies') {
      lives.set(node, at);
      dead.add(node);
      return [];
    }
    dead.delete(node);
    const askedUs = isPolled ? 10 * at - (poll ? 15 : 5) : undefined;
    const report = { node, life: lives.get(node) ?? -1, atUs: 10 * at, askedUs, state, log: logOf(state) };
    return rules.take(report, (name) => !dead.has(name));
  });
}

const broken = (...given: Parameters<typeof breaches>) => [...new Set(breaches(...given).map(({ rule }) => rule))];

describe.each(Object.entries(CASES))('%s', (name, { breaks, keeps }) => {
  const { isOfRaft, needsEachChange } = STATE_RULES.find((rule) => rule.name === name)!;

  it('is broken, on the states and systems for which its table says so', () => {
    expect(broken(breaks)).toEqual([name]);
    expect(broken(breaks, { isPolled: true })).toEqual(needsEachChange ? [] : [name]);
    expect(broken(breaks, { isRaft: false })).toEqual(isOfRaft ? [] : [name]);
  });

  it('counts the comparison that breaks it', () => {
    const compared = new Set<string>();
    broken(breaks, { compared });
    expect(compared).toContain(name);
  });

  it.each(Object.entries(keeps))('holds if %s', (_, steps) => {
    expect([broken(steps), broken(steps, { isPolled: true })]).toEqual([[], []]);
  });
});

it('a leader that was elected after its restart decides anew what it commits', () => {
  const restart: Step[] = [
    ['a', leader(1, '11', 2)],
    ['a', 'dies'],
    ['a', follower(1, '11')],
  ];
  expect(broken([...restart, ['a', leader(2, '112')], ['a', leader(2, '112', 2)]])).toEqual([READY.ownTerm]);
});

it.each([
  ['its matches show that it has counted', 2, counting(2, 0, { voters: VOTERS })],
  ['it reports no matches', 2, {}],
  ['no node had committed the entry', 1, counting(0, 0, { voters: VOTERS })],
])('a leader has not merely learnt the commit of an older entry if %s', (_, committed, more) => {
  const steps: Step[] = [
    ['c', leader(1, '11', committed)],
    ['a', leader(2, '112', 1, more)],
    ['a', leader(2, '112', 2, more)],
  ];
  expect(broken(steps)).toEqual([READY.ownTerm]);
});

it('says whether a voter of a leader has never voted for it, or has forgotten its vote', () => {
  const steps: Step[] = [
    ['b', voter(2, 'a')],
    ['a', leader(2, '', 0, voting('a'))],
    ['c', voter(2, null)],
    ['b', voter(2, null)],
  ];
  expect(breaches(steps).find(({ rule }) => rule === READY.elected).sentence).toBe(
    'a has led term 2 among 3 voters, but c showed no vote for it, and b voted for it and later forgot that vote',
  );
});

it('each rule on logs and votes has its case', () => {
  const older = [READY.bounded, READY.commit_number, READY.term, READY.oneLeader, READY.digest];
  expect([...Object.keys(CASES), ...older].sort()).toEqual(STATE_RULES.map(({ name }) => name).sort());
});

it('a polled state is compared only with what had arrived before it was asked for', () => {
  const [claim, behind] = [leader(1, '11', 0, { ...counting(2), ...voting('a') }), follower(1, '1', 0, voting(null))];
  const polled = (...steps: Step[]): string[] => broken(steps, { isPolled: true });
  expect(polled(['b', behind], ['c', behind], ['a', claim])).toEqual([]);
  expect(polled(['c', behind], ['a', claim], ['b', behind, 'overlaps'])).toEqual([]);
  expect(polled(['a', claim], ['c', behind], ['b', behind])).toEqual([READY.matchHeld, READY.elected]);
  expect(
    broken([
      ['b', behind],
      ['c', behind],
      ['a', claim],
    ]),
  ).toEqual([READY.matchHeld, READY.elected]);
});

it.each<[string, readonly Step[]]>([
  [READY.matchHeld, [['a', leader(2, '12', 0, counting(3))]]],
  [
    READY.matchHeld,
    [
      ['b', follower(1, '1')],
      ['a', leader(2, '12', 0, counting(1))],
    ],
  ],
  [READY.logsMatch, [['a', follower(3, '21')]]],
  [
    READY.keepsCommitted,
    [
      ['b', follower(1, '11', 0, { synced_number: 2 })],
      ['a', follower(1, '11', 2)],
      ['b', follower(1, '1', 0, { synced_number: 1 })],
    ],
  ],
  [
    READY.majority,
    [
      ['a', leader(1, '..', 1, counting(1, 1, { voters: VOTERS }))],
      ['a', leader(1, '..', 2, counting(1, 1, { voters: VOTERS }))],
    ],
  ],
  [
    READY.committedAgree,
    [
      ['a', follower(2, '12', 2)],
      ['b', follower(2, '.2', 2)],
      ['b', follower(2, '22', 2)],
    ],
  ],
  [
    READY.matchHeld,
    [
      ['a', leader(1, '11', 2, counting(2))],
      ['b', follower(2, '..')],
      ['b', follower(2, '.')],
    ],
  ],
  [
    READY.leaderComplete,
    [
      ['a', follower(1, '11', 2)],
      ['b', leader(2, '1')],
    ],
  ],
])('"%s" has a further way to break (%#)', (name, steps) => {
  expect(broken(steps)).toEqual([name]);
});

it('positions may be far apart, as byte offsets are', () => {
  const at = (term: number): NodeState => ({
    log_terms: [
      [1, 1],
      [2 ** 40, term],
    ],
    op_number: 2 ** 50,
    commit_number: 2 ** 50,
  });
  expect(
    broken(
      [
        ['a', at(2)],
        ['b', at(3)],
      ],
      { isRaft: false },
    ),
  ).toEqual([READY.committedAgree]);
});

it('a narrow drawing of the logs keeps the entry and the whole states', () => {
  const state = leader(2, '..1111222', 5, counting(5, 4, { synced_number: 8 }));
  const logs = logsAround(
    [{ node: 'a', life: 0, atUs: 0, askedUs: undefined, state, log: logOf(state) }],
    5,
    () => true,
  )!;
  const words = 'leader in term 2, commit 5, synced 8, match b=5 c=4';
  expect(logsAroundLines(logs)[1]).toBe(`a      ? 1 1 [1] 1 2 2  ${words}`);
  expect(logsAroundLines(logs, 60)[1]).toBe(`a      1 [1] 1  ${words}`);
});

describe('what boot says', () => {
  const BASIC = ['role', 'term', 'commit_number', 'op_number', 'digest'];
  const listing = (more: object, reported: string[]) =>
    ruleListing({ services: {}, state: 'adapter', ...more }, reported);

  it('names the rules that are on, and what would turn on the next', () => {
    expect(ruleLines(listing({ properties: { [READY.term]: false } }, BASIC))).toEqual([
      'The states are checked for "commit_number <= op_number", "commit_number never falls", "one leader in a term", "equal commits have equal digests".',
      'With log_terms, they would also be checked for "committed entries agree".',
    ]);
    expect(listing({}, [...BASIC, 'log_terms']).on).toContain(READY.logsMatch);
    expect(listing({ consensus: 'other' }, [...BASIC, 'log_terms']).on).not.toContain(READY.logsMatch);
    expect(listing({}, [...BASIC, 'log_terms', 'vote']).next?.needs).toEqual(["state: 'hook'"]);
  });

  it('counts the votes that are read from memory', () => {
    const on = (memory: string) => listing({ state: { memory } }, BASIC).on;
    expect(on('etcd/raft')).toEqual(expect.arrayContaining([READY.keepsVote, READY.keepsTerm]));
    expect([READY.keepsVote, READY.keepsTerm].filter((name) => on('hashicorp/raft').includes(name))).toEqual([
      READY.keepsTerm,
    ]);
  });
});

it.each([
  [[1], 'in a restart'],
  [[2, 1], 'after a restart that had kept it'],
])('the loss of a term says whether the restart has caused it: %j', (terms, when) => {
  const rules = new LogRules('raft', () => {});
  const before = [['a', 0, candidate(2, 'a')] as const, ['b', 0, voter(2, null)] as const];
  const after = terms.map((term) => ['a', 1, voter(term, term === 2 ? 'a' : null)] as const);
  const breaches = [...before, ...after].flatMap(([node, life, state], atUs) =>
    rules.take({ node, life, atUs, askedUs: undefined, state, log: logOf(state) }, () => true),
  );
  expect(breaches.find(({ rule }) => rule === READY.keepsTerm)!.sentence).toContain(`back to term 1 ${when}`);
});
