import { describe, expect, it } from 'vitest';
import { Accepted } from '../../src/campaign/known-failures/accepted.ts';
import { widthOf } from '../../src/campaign/known-failures/identity/width.ts';
import { failuresOf, waives } from '../../src/campaign/known-failures/waivers.ts';
import { sparedPlan } from '../../src/campaign/settle/spared-runs.ts';
import type { System } from '../../src/engine/system.ts';
import { type FindingFacts, writeFacts } from '../../src/plan/finding-facts.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { type Finding, shownArgs } from '../../src/plan/result.ts';
import { FindingDetails } from '../../src/replicated/finding-details.ts';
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

  it('is too wide without a cause, and does not cover a failure without its restart', async () => {
    const restarted = await brokenIf(({ hasRestarted }) => hasRestarted);
    const running = await brokenIf(({ upMs }) => upMs > 1_000);
    expect([restarted.key.needs, running.key.needs]).toEqual([['an earlier restart'], undefined]);
    for (const { key } of [restarted, running]) expect(widthOf(key)?.covers).toMatch(/^every bug that breaks/);
    expect(waives(restarted.key, running)).toBe(false);
    expect(shownArgs(restarted.finding.args).flat()).not.toContain('earlierEvents');
  });
});

function isBounded(_: unknown, { nodes }: { nodes: Map<string, { op_number: number }> }): boolean {
  return [...nodes.values()].every(({ op_number }) => op_number === 5);
}

it.each<[string, string, Finding['args'], boolean]>([
  ['INV-ALWAYS', BOUND, { earlierEvents: LOSS, needs: LOSS, files: '*.wal' }, true],
  ['INV-ALWAYS', BOUND, { earlierEvents: LOSS, needs: LOSS }, false],
  ['INV-ALWAYS', BOUND, { earlierEvents: '', needs: 'a crash at the rename of *.tmp' }, true],
  ['INV-ALWAYS', 'in a node', { earlierEvents: '', at: 'node.js:7' }, false],
  ['INV-ALWAYS', 'in a web service', { at: 'shop.js:7' }, true],
  ['INV-RECOVERS', 'holds eventually', { holds: 'never' }, false],
  ['INV-RECOVERS', 'needless-election', {}, false],
  ['INV-QUORUM-SERVES', 'stall', {}, false],
  ['INV-WRITE-NEEDS-QUORUM', 'write', {}, false],
])('%s at %s with %j is specific: %s', (property, site, args, isSpecific) => {
  expect(widthOf(failureOf(property, site, args).key) === undefined).toBe(isSpecific);
});

describe('an entry that has only the name of an invariant', () => {
  const stored = { scenario: 'app-swarm', signature: `INV-ALWAYS @ ${BOUND}`, reason: 'known' };

  it('still covers it, and gets a warning with a remedy', () => {
    const accepted = new Accepted('a.yaml', [stored], '2030-01-01');
    expect(accepted.sift([failureOf('INV-ALWAYS', BOUND, { earlierEvents: LOSS, needs: LOSS })])).toEqual([]);
    expect(accepted.lines(['app-swarm'], true)[1]).toMatch(/is not specific: .*; accept a shrunk bundle/);
  });

  it('has its run repeated without the loss once it names files', () => {
    const run = { isAccepted: true, property: 'INV-ALWAYS', facts: {}, findings: [] };
    const spared = [stored, { ...stored, files: ['*.wal'] }].map((entry) => sparedPlan([entry], run, () => plan));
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
    expect(sparedPlan([{ ...stored, files: ['*.wal'] }], run, () => plan)?.settings).toEqual({ sparesData: '*.wal' });
  });
});

describe('a stall is known by', () => {
  const TRACEBACK = ['ERROR cannot apply', 'Traceback (most recent call last):', '  File "a.py", line 2', 'Torn: 7'];

  function stallAfter(lines: readonly string[], args: FindingFacts = {}) {
    const log = ['WARN no config file'];
    const nodes = [{ id: 0, name: 'n1' } as Machine];
    const details = new FindingDetails({ logs: () => log }, nodes, { ofInvariant: () => ({}) });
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
    expect(lines.map((line) => widthOf(stallAfter([line]).key) === undefined)).toEqual([true, false, false]);
  });

  it('the last line of a traceback, and still by the error that was stored for it', () => {
    const failure = stallAfter([...TRACEBACK, 'INFO tick'], { printed: TRACEBACK[0]! });
    expect([failure.finding.args['printed'], failure.key.lines]).toEqual(['Torn: 7', ['Torn: #']]);
    const stored = { scenario: 'app-swarm', signature: failure.exact, circumstance: 'printing ERROR cannot apply' };
    expect(waives(stored, failure)).toBe(true);
  });
});
