import { describe, expect, it } from 'vitest';
import { type NodeState, replay } from '../../src/library/firedrill.ts';
import { endOf, type Moment, resultOfSketch, SILENCE, type Sketch, sketched } from './members-store.ts';
import { type Json, REFUSED } from './stores.ts';

/** Schedules actions such as `remove n3`, one after another. */
const acting = (...actions: string[]) => ({
  strikes: actions.map((action, at) => {
    const [name, host] = action.split(' ');
    return { fault: `action.${name}`, host, atMs: 500 + 500 * at };
  }),
  durationMs: 3_000,
});

const isOut = ({ node, store }: Moment): boolean =>
  /^(remove|leave)/.test(store.actions.findLast((each) => each.endsWith(node)) ?? '');
const roles = (moment: Moment): NodeState | false => isOut(moment) && { role: 'removed' };
const commits = (moment: Moment): NodeState => ({ commit_number: isOut(moment) ? 0 : moment.store.log.length });
const FALLING = { properties: { 'commit_number never falls': false } };
const emptyN3 = ({ op }: Json, { node }: Moment) => (node === 'n3' && op === 'read' ? [] : undefined);

/** The answer to the action `remove` is lost, after or before it has taken effect. */
const unanswered = (takesEffect: boolean) => (input: Json, moment: Moment) => {
  if (input.name !== 'remove') return emptyN3(input, moment);
  if (takesEffect) moment.store.perform(input, moment.node);
  return SILENCE;
};

describe('n3 serves an empty log', () => {
  const lists = ({ store }: Moment): NodeState => ({
    voters: ['n1', 'n2', ...(store.actions.length === 1 ? [] : ['n3'])],
  });
  const afterRestart =
    (role: 'removed' | 'spare') =>
    ({ node, hasRestarted }: Moment) =>
      node === 'n3' && hasRestarted && { role };
  const emptyLater = (input: Json, moment: Moment) => (moment.hasRestarted ? emptyN3(input, moment) : undefined);
  it.each<[string, string, Sketch]>([
    ['it was removed', '2 of 2, n3 removed', { more: acting('remove n3') }],
    [
      'and still calls itself a follower',
      '2 of 2, n3 removed',
      { state: () => false, more: acting('remove n3', 'snapshot n3') },
    ],
    ['it was added again', 'lost', { more: acting('remove n3', 'add n3') }],
    ['and removed once more', '2 of 2, n3 removed', { state: roles, more: acting('remove n3', 'add n3', 'remove n3') }],
    ['its role shows that it is back', 'lost', { state: roles, more: acting('remove n3', 'join n3') }],
    ['its commit number does', 'lost', { state: commits, more: { ...FALLING, ...acting('remove n3', 'join n3') } }],
    [
      'it has not noticed that it was added',
      'nodes converge',
      {
        state: ({ node, store }) => node === 'n3' && store.actions.length > 0 && { role: 'removed' },
        more: acting('remove n3', 'add n3'),
      },
    ],
    [
      'its removal was refused',
      'lost',
      { answer: (input, at) => (input.name ? REFUSED : emptyN3(input, at)), more: acting('remove n3') },
    ],
    [
      'an unanswered removal had no effect',
      'lost',
      { answer: unanswered(false), state: roles, more: acting('remove n3') },
    ],
    ['which its commit number shows', 'lost', { answer: unanswered(false), state: commits, more: acting('remove n3') }],
    ['it had an effect', '2 of 2, n3 removed', { answer: unanswered(true), state: roles, more: acting('remove n3') }],
    [
      'which nothing shows',
      '2 of 3, n3 maybe-removed',
      { answer: unanswered(true), state: commits, more: { ...FALLING, ...acting('remove n3') } },
    ],
    ['the leader does not list it', '2 of 2, n3 removed', { state: lists, more: acting('leave n3') }],
    ['the leader lists it again', 'lost', { state: lists, more: acting('leave n3', 'join n3') }],
    ['it is a spare', '2 of 2, n3 spare', { more: { spares: ['n3'] } }],
    ['by its role', '2 of 2, n3 spare', { state: ({ node }) => node === 'n3' && { role: 'spare' } }],
    ['that has joined', 'lost', { more: { spares: ['n3'], ...acting('add n3') } }],
    ['it is a learner', 'lost', { state: ({ node }) => node === 'n3' && { role: 'learner' } }],
    [
      'it says that it is removed after the last restart',
      'lost',
      { answer: emptyLater, state: afterRestart('removed') },
    ],
    [
      'it says that it is a spare after a crash',
      'nodes converge',
      { state: afterRestart('spare'), more: { strikes: [{ fault: 'process.crash', host: 'n3', atMs: 500 }] } },
    ],
    [
      'it has left by itself',
      'node has left',
      { state: ({ node, store }) => node === 'n3' && store.log.length > 3 && { role: 'removed' } },
    ],
    [
      'which the workload allows',
      '2 of 3, n3 says-removed',
      {
        workload: { kind: 'log', allow: ['node has left'] },
        state: ({ node, store }) => node === 'n3' && store.log.length > 3 && { role: 'removed' },
      },
    ],
  ])('%s: %s', async (_, expected, sketch) => {
    expect(await endOf({ answer: emptyN3, ...sketch })).toBe(expected);
  });
});

describe.each([
  ['a removed node', acting('remove n3', 'add n3')],
  ['a spare', { spares: ['n3'], ...acting('add n3') }],
])('the addition of %s gets no answer', (_, more) => {
  const reading = (output: unknown): Sketch => ({
    answer: ({ name, op }, { node }) =>
      name === 'add' ? SILENCE : node === 'n3' && op === 'read' ? output : undefined,
    more,
  });

  it('and the run is inconclusive if it serves an empty log', async () => {
    expect(await resultOfSketch(reading([]))).toMatchObject({
      verdict: 'inconclusive',
      pending: expect.stringContaining('whether the action add has made n3 a member'),
    });
  });

  it.each([
    ['refuses reads', reading(REFUSED), '2 of 3, n3 maybe-added'],
    ['serves all data', reading(undefined), '3 of 3'],
  ])('and the run passes if it %s', async (_what, sketch, end) => {
    expect((await resultOfSketch(sketch)).verdict).toBe('passed');
    expect(await endOf(sketch)).toBe(end);
  });

  it('and the run passes if the leader does not list it', async () => {
    const state = ({ store }: Moment): NodeState => ({
      voters: ['n1', 'n2', ...('spares' in more || store.actions.length > 0 ? [] : ['n3'])],
    });
    expect((await resultOfSketch({ ...reading([]), state })).verdict).toBe('passed');
  });
});

it('a correct node that was added again is read back', async () => {
  expect(await endOf({ state: roles, more: acting('remove n3', 'add n3') })).toBe('3 of 3');
});

it('clients leave a spare alone, which has none of their keys', async () => {
  const answer = (_: Json, { node }: Moment) => (node === 'n3' ? null : undefined);
  const sketch: Sketch = { workload: { kind: 'key-value', cas: false }, answer, more: { spares: ['n3'] } };
  expect(await endOf(sketch)).toBe('2 of 2, n3 spare');
});

it.each([
  [{ spares: ['n4'] }, ['remove n3', 'remove n2', 'remove n1'], ['s1', 's2']],
  [{ learners: ['n4'] }, ['remove n3', 'remove n2', 'remove n1'], ['s1', 's2']],
  [{ spares: ['n4'] }, ['remove n3', 'add n4', 'remove n2', 'remove n1'], ['s1', 's2', 's3', 's4']],
  [{ learners: ['n4'] }, ['remove n3', 'promote n4', 'remove n2', 'remove n1'], ['s1', 's2', 's3', 's4']],
])('with %j, one voter stays after %j', async (more, actions, fired) => {
  const result = await resultOfSketch({ size: 4, more: { ...more, ...acting(...actions) } });
  expect(result).toMatchObject({ verdict: 'passed', faultsFired: fired });
});

it('a spare that joins as a learner gets no vote by calling itself a follower', async () => {
  const more = { spares: ['n4'], learners: ['n4'], ...acting('remove n3', 'remove n2', 'remove n1') };
  const result = await resultOfSketch({ size: 4, state: () => false, more });
  expect(result).toMatchObject({ verdict: 'passed', faultsFired: ['s1', 's2'] });
});

it('no quorum is healed while it is unknown whether a learner was promoted', async () => {
  const answer = ({ name }: Json) => (name === 'promote' ? SILENCE : undefined);
  const more = { healQuorum: true, learners: ['n4'], ...acting('promote n4') };
  expect(await resultOfSketch({ size: 4, answer, more })).toMatchObject({ verdict: 'passed', faultsFired: ['s1'] });
});

it('a quorum is healed among the voters that are left', async () => {
  const { verdict, faultsFired } = await resultOfSketch({
    size: 4,
    more: { healQuorum: true, ...acting('remove n4') },
  });
  expect([verdict, faultsFired]).toEqual(['passed', ['s1', 'lasting-1']]);
});

it.each([
  [{ spares: ['n9'] }, 'spares: n9 is none of the nodes'],
  [{ spares: ['n1'], learners: ['n2', 'n3'] }, 'at least one node must be a voter'],
  [{ groups: { a: { nodes: ['n1'] } } }, 'exactly one group'],
  [{ groups: { a: { nodes: ['n9'], quorum: true } } }, 'groups.a.nodes: n9 is not a service'],
  [{ groups: { a: { nodes: ['n1'], quorum: true, clients: false } } }, 'must serve clients'],
  [{ groups: { a: { nodes: ['n1'], quorum: true } }, nodes: ['n1'] }, 'takes the place of `nodes`'],
  [{ state: () => ({ role: 'leader', voters: ['1'] }) }, 'voters: 1 is not a node'],
])('%j is bad input', async (more, text) => {
  await expect(replay(sketched({ more }), 1)).rejects.toMatchObject({
    code: 'bad-input',
    message: expect.stringContaining(text),
  });
});
