import { expect, it } from 'vitest';
import { accepts, FAILURE_KEY, failuresOf } from '../../src/campaign/known-failures/failure-key.ts';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import { defineProtocol, type Host } from '../../src/library/firedrill.ts';
import { wantFormerNames } from '../../src/plan/former-names/wanted.ts';
import { shownArgs } from '../../src/plan/result.ts';

// Some cases match the names that earlier releases have stored.
wantFormerNames();

const [PEER, DISK] = ['ERROR peer is gone', 'ERROR disk is full'];

/** The node `behind` never reaches the commit number of the other. */
async function failureWith(ofBehind: string[], ofHealthy: string[]) {
  const node = (lines: string[]) => (host: Host, context: { print(line: string): void }) => ({
    id: host.id,
    onStart() {
      for (const line of lines) context.print(line);
    },
  });
  const services = { behind: node(ofBehind), healthy: node(ofHealthy) };
  const system = await systemOf(defineProtocol({ services, state: ({ id }) => ({ commit_number: id }), faults: [] }));
  return failuresOf(system, (await runSeed(system, 1, false)).result)[0]!;
}

it.each([
  [[], [PEER], 'without an identifying error'],
  [[PEER], [PEER], 'without an identifying error'],
  [[DISK, PEER, PEER], [PEER], `printing ${DISK}`],
])('a node that stays behind after %j, beside one that printed %j, fails %s', async (own, other, circumstance) => {
  const failure = await failureWith(own, other);
  expect(failure.key.circumstance).toBe(circumstance);
  expect(failure.finding.args['on']).toBe('behind');
  expect(shownArgs(failure.finding.args).join()).not.toContain(PEER);
  // Earlier versions stored this circumstance.
  expect(accepts({ ...failure.key, circumstance: `printing ${PEER}` }, failure)).toBe(true);
  expect(accepts({ ...failure.key, circumstance: 'printing ERROR other' }, failure)).toBe(false);
});

it('a stall that was accepted "without a printed error" is still covered, unless an error identifies it', async () => {
  const [shared, identified] = [await failureWith([PEER], [PEER]), await failureWith([DISK], [])];
  const { scenario, signature } = shared.key;
  for (const stored of [
    { scenario, signature, circumstance: 'without a printed error' },
    { scenario, signature: `${signature}: without a printed error` },
  ])
    expect([shared, identified].map((each) => accepts(FAILURE_KEY.parse(stored), each))).toEqual([true, false]);
});
