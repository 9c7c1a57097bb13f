import { describe, expect, it } from 'vitest';
import { isAllowance } from '../../src/engine/histories/workloads/allowances.ts';
import { hintOf } from '../../src/replicated/checks/switches.ts';
import { FAILURES, failureOf, isOn, MEMBER_CHECKS } from '../../src/replicated/checks/table.ts';
import { VOTERS } from '../../src/replicated/checks/voters.ts';
import { isCheckable } from '../../src/replicated/confirm/expected.ts';
import type { SystemDefinition } from '../../src/system/definition/programs.ts';

const SITES = [...new Set(FAILURES.map(({ site }) => site))];
const OF_CLIENTS = [
  ...['no-progress', 'not-healthy', 'no-final-read', 'node-does-not-answer'],
  ...['operation-makes-no-progress', 'node rejects writes'],
];
const OF_STATES = ['nodes converge', 'voters agree'];
const ONLY_SIMULATED = [
  ...['node has left', 'committed entries are applied', 'positions move', 'quorum-makes-no-progress'],
  ...['catch-up-needs-a-write', 'needless-election', 'writes-stay-slow', 'member-catches-up-late'],
  ...['connected-node-makes-no-progress', 'healthy-node-does-not-serve'],
];

describe('the table of checks', () => {
  it('keeps the names by which users have accepted failures', () => {
    expect(SITES).toEqual(expect.arrayContaining([...OF_CLIENTS, ...OF_STATES, ...ONLY_SIMULATED]));
  });

  it('describes a site in one way, whichever check reports it', () => {
    for (const { switch: _, ...failure } of FAILURES)
      expect(failureOf({ property: 'INV-RECOVERS', site: failure.site })).toMatchObject(failure);
    expect(failureOf({ property: 'INV-ALWAYS', site: VOTERS.name })).toBeUndefined();
  });

  it('offers only switches that a config takes', () => {
    expect(FAILURES.filter((each) => each.switch === 'allow' && !isAllowance(each.site))).toEqual([]);
  });

  it.each([
    ['voters agree', "set properties: { 'voters agree': false }"],
    ['node has left', "set allow: ['node has left'] in the workload"],
    ['needless-election', 'remove promises.stableLeader'],
    ['writes-stay-slow', 'set promises: { slowdownMax: false }, or a higher bound there'],
    ['healthy-node-does-not-serve', 'raise or remove promises.nodeOutageMs'],
  ])('%s names its switch', (site, edit) => {
    expect(hintOf(failureOf({ property: 'INV-RECOVERS', site })!).hint).toBe(`if your design allows this, ${edit}`);
  });

  it('leaves a check out only if all of its failures are off', () => {
    const config = { properties: { 'voters agree': false }, workload: { allow: ['node rejects writes'] as const } };
    expect(MEMBER_CHECKS.filter((check) => !isOn(check, config))).toEqual([VOTERS]);
  });

  it.each([
    ['hook', [...OF_CLIENTS, ...OF_STATES]],
    [undefined, OF_CLIENTS],
  ])('tells confirm what it can check with the state %s', (state, sites) => {
    const made = [...OF_CLIENTS, ...OF_STATES, ...ONLY_SIMULATED].filter((site) =>
      isCheckable({ property: 'INV-RECOVERS', site }, { state } as SystemDefinition),
    );
    expect(made).toEqual(sites);
  });
});
