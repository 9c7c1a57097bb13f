import { describe, expect, it } from 'vitest';
import { acceptanceOf } from '../../src/campaign/known-failures/acceptance.ts';
import { accepts, failuresOf, withSignatureRead } from '../../src/campaign/known-failures/failure-key.ts';
import { sortOf } from '../../src/campaign/known-failures/identity/sort.ts';
import { sparedPlan } from '../../src/campaign/settle/spared-runs.ts';
import type { System } from '../../src/engine/system.ts';
import { type FindingFacts, writeFacts } from '../../src/plan/finding-facts.ts';
import { wantFormerNames } from '../../src/plan/former-names/wanted.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { type Finding, shownArgs } from '../../src/plan/result.ts';
import { FindingDetails } from '../../src/replicated/findings/finding-details.ts';
import type { Machine } from '../../src/sim/host/machine.ts';
import { type Moment, resultOfSketch } from '../replicated/members-store.ts';

const system = { id: 'app', hosts: () => [] } as unknown as System;
const plan = { scenario: 'app-swarm', system: 'app' } as RunPlan;
const BOUND = 'commit_number <= op_number';
const LOSS = 'the loss of a write to *.wal';

const keyed = (finding: Finding) => failuresOf(system, { plan, property: finding.property, findings: [finding] })[0]!;
const failureOf = (property: string, site: string, args: Finding['args']) => keyed({ property, site, atUs: 0, args });

describe.each([
  ['a built-in invariant', {}],
  ["a user's property", { [BOUND]: false, own: { when: 'always', holds: isBounded } }],
])('the entry of %s', (_, properties) => {
  async function brokenIf(isWrong: (now: Moment) => boolean) {
    const state = (now: Moment) => ({ commit_number: 5, op_number: isWrong(now) ? 4 : 5 });
    return keyed((await resultOfSketch({ state, more: { properties } })).findings[0]!);
  }

  it('names only a symptom, and does not match a failure without its restart', async () => {
    const restarted = await brokenIf(({ hasRestarted }) => hasRestarted);
    const running = await brokenIf(({ upMs }) => upMs > 1_000);
    expect([restarted.key.needs, running.key.needs]).toEqual([['an earlier restart'], undefined]);
    for (const { key } of [restarted, running]) expect(sortOf(withSignatureRead(key))).toBe('symptom');
    expect(accepts(restarted.key, running)).toBe(false);
    expect(shownArgs(restarted.finding.args).flat()).not.toContain('earlierEvents');
  });
});

function isBounded(_: unknown, { nodes }: { nodes: Map<string, { op_number: number }> }): boolean {
  return [...nodes.values()].every(({ op_number }) => op_number === 5);
}

it.each<[string, string, Finding['args'], string]>([
  ['INV-ALWAYS', BOUND, { earlierEvents: LOSS, needs: LOSS, files: '*.wal' }, 'loss'],
  ['INV-ALWAYS', BOUND, { earlierEvents: LOSS, needs: LOSS }, 'symptom'],
  ['INV-ALWAYS', BOUND, { earlierEvents: 'a crash at a rename', needs: 'a crash at a rename' }, 'symptom'],
  ['INV-ALWAYS', 'a rule', { earlierEvents: 'an earlier restart', hookStack: 'report\non_vote' }, 'rule'],
  ['INV-ALWAYS', 'in a node', { earlierEvents: '', at: 'node.js:7' }, 'rule'],
  ['INV-ALWAYS', 'in a web service', { at: 'shop.js:7' }, 'rule'],
  ['INV-ALWAYS', 'at a time', { at: '10:00:07' }, 'symptom'],
  ['INV-RECOVERS', 'holds eventually', { holds: 'never' }, 'symptom'],
  ['INV-QUORUM-SERVES', 'stall', {}, 'symptom'],
  ['INV-WRITE-NEEDS-QUORUM', 'write', {}, 'symptom'],
])('%s at %s with %j is known as a %s', (property, site, args, sort) => {
  const failure = failureOf(property, site, args);
  expect(sortOf(withSignatureRead(failure.key))).toBe(sort);
  const { isAccepted, isIdentified = false } = acceptanceOf([failure.key].map(withSignatureRead), [failure]);
  expect([isAccepted, isIdentified]).toEqual([true, sort !== 'symptom']);
});

it('the entry of a rule matches no breach in another function', () => {
  const [one, other] = ['on_vote', 'on_append'].map((name) =>
    failureOf('INV-ALWAYS', 'a rule', { earlierEvents: '', hookStack: `report\n${name}` }),
  );
  expect(acceptanceOf([one!.key].map(withSignatureRead), [other!]).isAccepted).toBe(false);
});

it('a run is judged only if each of its failures is identified', () => {
  const crash = failureOf('INV-NO-EXCEPTION', 'crash at db', { function: 'compact' });
  const stale = failureOf('INV-WORKLOAD', 'not linearizable', {});
  expect(acceptanceOf([crash.key, stale.key].map(withSignatureRead), [crash])).toEqual({
    isAccepted: true,
    isIdentified: true,
  });
  expect(acceptanceOf([crash.key, stale.key].map(withSignatureRead), [crash, stale])).toEqual({
    isAccepted: true,
    why: expect.stringContaining('not linearizable names only a symptom'),
  });
});

it('a loss that stays when its files are spared is not judged', () => {
  const entry = { scenario: 'app-swarm', signature: 'INV-WORKLOAD @ lost', files: ['*.wal'], reason: 'known' };
  const findings = [{ property: 'INV-WORKLOAD', site: 'lost', atUs: 0, args: {} }];
  const run = { isAccepted: true, property: 'INV-WORKLOAD', facts: {}, findings };
  const ends = [];
  for (let each: RunPlan | undefined = plan; each; each = sparedPlan([entry].map(withSignatureRead), run, () => each!))
    ends.push(acceptanceOf([entry].map(withSignatureRead), failuresOf(system, { ...run, plan: each })).isIdentified);
  expect(ends).toEqual([true, true, undefined]);
});

describe('an entry that has only the name of an invariant', () => {
  const stored = { scenario: 'app-swarm', signature: `INV-ALWAYS @ ${BOUND}`, reason: 'known' };

  it('still matches, and says why the run is not judged', () => {
    const failure = failureOf('INV-ALWAYS', BOUND, { earlierEvents: LOSS, needs: LOSS, files: '*.wal' });
    expect(acceptanceOf([stored].map(withSignatureRead), [failure])).toEqual({
      isAccepted: true,
      why: expect.stringMatching(/symptom.*; fix/),
    });
  });

  it('has its run repeated without the loss once it names files', () => {
    const run = { isAccepted: true, property: 'INV-ALWAYS', facts: {}, findings: [] };
    const spared = [stored, { ...stored, files: ['*.wal'] }].map((entry) =>
      sparedPlan([entry].map(withSignatureRead), run, () => plan),
    );
    expect(spared.map((each) => each?.settings)).toEqual([undefined, { sparesData: '*.wal' }]);
  });

  it('has that run also if an accepted crash came first', () => {
    const findings = ['INV-NO-EXCEPTION', 'INV-ALWAYS'].map((property) => ({
      property,
      site: BOUND,
      atUs: 0,
      args: {},
    }));
    const run = { isAccepted: true, property: 'INV-NO-EXCEPTION', facts: { hasFinishedAtEnd: true }, findings };
    expect(sparedPlan([{ ...stored, files: ['*.wal'] }].map(withSignatureRead), run, () => plan)?.settings).toEqual({
      sparesData: '*.wal',
    });
  });
});

describe('a stall is known by', () => {
  const TRACEBACK = ['ERROR cannot apply', 'Traceback (most recent call last):', '  File "a.py", line 2', 'Torn: 7'];

  function stallAfter(lines: readonly string[], args: FindingFacts = {}) {
    const log = ['WARN no config file'];
    const nodes = [{ id: 0, name: 'n1' } as Machine];
    const details = new FindingDetails({ logs: () => log }, nodes, {
      ofInvariant: () => ({}),
      signs: { ofMoment: () => ({}), ofStall: () => ({}) } as never,
    });
    details.onAcknowledgement();
    log.push(...lines);
    return failureOf(
      'INV-RECOVERS',
      'no-progress',
      writeFacts({ ...args, ...details.of('INV-RECOVERS', 'no-progress', args) }),
    );
  }

  it('a warning that is neither routine nor about peers', () => {
    const lines = ['WARN fsync failed', 'WARN no config file', 'WARN cannot connect to n2'];
    expect(lines.map((line) => stallAfter([line]).key.lines !== undefined)).toEqual([true, false, false]);
  });

  it('the last line of a traceback, and still by the error that was stored for it', () => {
    wantFormerNames();
    const failure = stallAfter([...TRACEBACK, 'INFO tick'], { printed: TRACEBACK[0]! });
    expect([failure.finding.args['printed'], failure.key.lines]).toEqual(['Torn: 7', ['Torn: #']]);
    const stored = { scenario: 'app-swarm', signature: failure.exact, circumstance: 'printing ERROR cannot apply' };
    expect(accepts(stored, failure)).toBe(true);
  });
});
