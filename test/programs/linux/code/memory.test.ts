import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runSeed, systemOf } from '../../../../src/commands/explore/seeds.ts';
import { defineSystem, type NodeState } from '../../../../src/library/node.ts';
import { loggedOf } from '../../../../src/plan/facts/facts.ts';
import { compiled } from '../kit.ts';

const root = compiled({ voter: ['-g', '-O2', 'voter.c'], bare: ['voter.c'], stripped: ['-s', 'voter.c'] });
const roles = ['follower', 'candidate', 'leader'];
const memory = { role: 'role', roles, term: 'term', vote: 'vote', commit_number: 'commit', op_number: 'op' };
const properties = { 'nodes converge': false };
const WINS = 'role=1 term=3 vote=2 poll=300 role=2';

/** Two nodes take the steps that voter.c describes. */
async function run(first: string, second = '', more: object = {}, binary = './voter') {
  const node = (peer: string, steps: string) => ({ command: [binary, `{ip:${peer}}`, ...steps.split(' ')] });
  const services = { n1: node('n2', first), n2: node('n1', second) };
  const calm = { faults: [], durationMs: 1_500, failOnCrash: 'none' };
  const defined = defineSystem({ root, services, state: { memory }, properties, ...calm, ...more } as never);
  return (await runSeed(await systemOf(defined), 1, false)).result;
}

it.each([
  ['term never falls', 'term=9 send term=8 send term=9', '', { was: 9, is: 8 }],
  ['commit_number never falls', 'op=2 commit=2 poll=1 commit=1 poll=1 commit=2', '', { was: 2, is: 1 }],
  ['commit_number <= op_number', 'commit=1 poll=1 op=1', '', { commit_number: 1, op_number: 0 }],
  ['commit_number <= op_number', 'thread commit=1 sleep=150 op=1', '', { commit_number: 1 }],
  ['one leader in a term', 'poll=300 term=1 role=2 poll=1 role=0', 'term=1 role=2', { term: 1, other: 'n2' }],
  ['one vote in a term', 'term=1 vote=1 poll=1 vote=0 poll=1 vote=2', '', { term: 1, was: '1', is: '2' }],
  // Its candidate has voted for 0, and -1 is no vote, so 0 is an id.
  ['one vote in a term', 'vote=-1 poll=300 term=1 vote=0 poll=1 vote=2', 'role=1 term=1', { was: '0', is: '2' }],
  // The state of the peer shows that the message had the term, the request, or the vote.
  ['a restart keeps the term', 'role=1 term=3 send exit term=2', 'poll=300 term=3', { was: 3, is: 2 }],
  ['a restart keeps the vote', 'term=3 vote=2 send exit term=3', WINS, { term: 3, was: '2', is: 'none' }],
  ['a restart keeps the term', 'role=1 term=3 vote=1 send exit term=2', 'poll=300 term=3 vote=1', { was: 3 }],
  ['a restart keeps the term', 'term=3 vote=2 send exit term=2', WINS, { was: 3 }],
])('"%s" fails after %s', async (site, first, second, args) => {
  expect((await run(first, second)).findings[0]).toMatchObject({ site, args: { on: 'n1', ...args } });
});

it('the rules of a log see the settled states, with the fields that `read` makes', async () => {
  const read = (state: NodeState): NodeState => ({ ...state, log_terms: [[1, state.term!]] });
  const more = { state: { memory: { ...memory, synced_number: 'op' }, read }, finalRestart: false };
  const first = 'term=1 op=1 commit=1';
  expect((await run(first, 'term=2 op=1 commit=1', more)).findings[0]?.site).toBe('committed entries agree');
  expect((await run(first, 'term=0 op=1 commit=1 send term=1', more)).verdict).toBe('passed');
});

describe('there is no verdict', () => {
  const once = { finalRestart: false };
  const holds = (_: unknown, { nodes }: { nodes: Map<string, NodeState> }) =>
    [...nodes.values()].every((state) => state.commit_number === state.op_number);
  const own = { ...once, properties: { ...properties, equal: { when: 'always', holds } } };
  const slow = { ...once, state: { memory: { ...memory, updateMsMax: 400 } } };
  const paused = { ...once, strikes: [{ fault: 'process.pause', host: 'n1', atMs: 100, forMs: 500 }] };
  const reading = (change: object) => ({ ...once, state: { memory: { ...memory, ...change } } });
  const updates = [1, 2, 3, 4, 5, 6].map((count) => `commit=${count} sleep=50 op=${count}`).join(' ');

  it.each([
    ['a message or a sync within an update', 'commit=1 send sync send op=1', '', own],
    ['the messages of another thread within updates', `thread ${updates}`, '', own],
    ['a pause within an update', `thread ${updates}`, '', paused],
    ['an update within updateMsMax', 'thread commit=1 sleep=300 op=1', '', slow],
    [
      'a leader that steps down slowly',
      'thread term=1 vote=1 role=2 sleep=300 term=2 sleep=50 role=0 vote=2',
      'term=2 role=2',
      once,
    ],
    ['a ballot that was never sent', 'term=3 vote=2 poll=1 exit term=2', '', {}],
    ['an older message during the sync of a ballot', 'term=3 vote=2 send sync exit term=2', '', {}],
    ['a keep-alive while a ballot waits for its batch', 'term=3 vote=2 poll=80 send exit term=2', '', {}],
    ['a state that is loaded late', 'term=3 vote=2 send exit poll=1 send term=3 vote=2', WINS, {}],
    ['a store that promises no durability', 'term=3 vote=2 send exit term=2', WINS, once],
    ['an unsigned -1 of 8 bits', 'term=1 vote=-1 poll=1 vote=2', '', reading({ vote: 'vote8' })],
    ['an unsigned -1 of 32 bits', 'term=1 vote=-1 poll=1 vote=2', '', reading({ vote: 'vote32' })],
    ['both 0 and -1 as no vote', 'vote=-1 poll=1 term=1 vote=0 poll=1 vote=2', '', once],
  ])('for %s', async (_, first, second, more) => {
    expect(await run(first, second, more)).toMatchObject({ verdict: 'passed', findings: [] });
  });

  it("but the user's property fails once the values have settled", async () => {
    expect((await run('thread op=1', '', own)).findings[0]?.site).toBe('equal');
  });
});

it('a ballot that was lost after a second, and that no peer shows, is listed', async () => {
  const { verdict, facts } = await run('term=3 poll=1 send poll=1100 send exit term=2');
  expect(verdict).toBe('passed');
  expect(
    loggedOf({ facts })
      .map(({ line }) => line)
      .join(),
  ).toContain('"a restart keeps the term" is in doubt');
});

it.each([
  ['one', 'term=3 vote=2', 'passed'],
  ['both', 'term=3', 'failed'],
])('a leader needs only one of two voters: if %s of them lose the vote', async (_, after, verdict) => {
  const node = (steps: string) => ({ command: ['./voter', '{ip:n3}', ...steps.split(' ')] });
  const leader = { command: ['./voter', '{ip:n1}', ...WINS.split(' ')] };
  const [n1, n2] = ['term=3', after].map((steps) => node(`term=3 vote=2 send exit ${steps}`));
  expect((await run('', '', { services: { n1, n2, n3: leader } })).verdict).toBe(verdict);
});

it.each([
  ['vote=2', undefined],
  ['vote=1', { ballot: '(1, 1)', other: 'n2' }],
])('a second leader with the same number of a ballot and %s', async (node, args) => {
  const state = { memory: { role: 'role', roles, ballot: { number: 'term', node: 'vote' } } };
  const more = { state, finalRestart: false };
  const { findings } = await run(`poll=300 term=1 ${node} role=2`, 'term=1 vote=1 role=2', more);
  expect(findings).toMatchObject(args ? [{ site: 'one leader in a term', args }] : []);
});

it.each(['node', 'python3', 'tini'])('a binary of the user is read although it is called %s', async (name) => {
  copyFileSync(join(root, 'voter'), join(root, name));
  expect((await run('term=9 send term=8 send', '', {}, `./${name}`)).findings[0]?.site).toBe('term never falls');
});

it('reading changes no hash', async () => {
  const steps = 'thread term=1 role=2 sync op=1 sleep=20 commit=1';
  const [read, unread] = [await run(steps), await run(steps, '', { state: undefined, properties: {} })];
  expect([read.verdict, read.traceHash]).toEqual(['passed', unread.traceHash]);
});

it.each([
  ['./bare', {}, /bare: it has no debug information.*with -g/s],
  ['./stripped', {}, /stripped: it has no debug information.*do not strip/s],
  ['./voter', { term: 'trem' }, /trem does not begin with a global variable.*try term/s],
  ['./voter', { term: 'peer.sin_prot' }, /there is no field sin_prot.*try sin_port/s],
  ['./voter', { term: 'peer' }, /its type is sockaddr_in/],
  ['./voter', { of: 'serve' }, /it has no function serve/],
  ['./voter', { roles: { 1: 'leader' } }, /role is 0.*under `roles`/s],
  ['./voter', { term: 'node->term' }, /state.memory.term.*dots also for pointers/s],
])('%s with %j is bad input', async (binary, change, message) => {
  await expect(run('', '', { state: { memory: { ...memory, ...change } } }, binary)).rejects.toThrow(message);
});
