// @module-tag always

import { describe, expect, it } from 'vitest';
import { readSignature } from '../../src/campaign/known-failures/signature.ts';
import { CheckMade } from '../../src/campaign/reduce/retest/check-made.ts';
import { withChecks } from '../../src/campaign/reduce/retest/sought.ts';
import type { NodeState } from '../../src/library/firedrill.ts';
import { fromStoredMarks, toStoredMarks } from '../../src/plan/facts/stored.ts';
import type { RunResult } from '../../src/plan/result.ts';
import { CheckSum } from '../../src/report/checked.ts';
import { READY } from '../../src/system/definition/cluster.ts';
import { type Moment, resultOfSketch, resultWith, type Sketch } from './members-store.ts';

const SHORT = { durationMs: 1_000, timeoutMs: 2_000 };
const run = (sketch: Sketch) => resultOfSketch({ ...sketch, more: { ...SHORT, ...sketch.more } });
const summaryOf = (...results: RunResult[]) => results.reduce((sum, each) => sum.add(each), new CheckSum()).result();
const positions = ({ store }: Moment): NodeState => ({
  term: 1,
  commit_number: store.log.length,
  op_number: store.log.length,
});

describe('the evidence of a run', () => {
  it('counts by member and operation, and survives a database', async () => {
    const result = await run({ state: positions });
    const { checked, leftOut, lacking, counts } = summaryOf(result);
    expect([result.verdict, lacking]).toEqual(['passed', []]);
    expect(checked.join('; ')).toMatch(
      /^the answers to append and read; \d+ answers in calm .*; 6 rules on the nodes' states; each member/,
    );
    const membersOf = (name: string) => counts.filter((each) => each.name === name).map(({ member }) => member);
    for (const name of ['read', READY.commit_number]) expect(membersOf(name)).toEqual(['n1', 'n2', 'n3']);
    expect(leftOut).toContain('the rule "equal commits have equal digests", because no node reports digest');
    expect(leftOut.join('\n')).toMatch(/ and 9 more, because the config has no consensus: 'raft'/);
    expect(leftOut).toContain('large values, because the workload has no valueBytesMax');
    expect(fromStoredMarks(toStoredMarks(result)).facts).toEqual(result.facts);
  });

  it('lists what is switched off, or had no occasion, and never calls that checked', async () => {
    const more = { properties: { [READY.term]: false }, promises: { stableLeader: true }, finalRestart: false };
    const { leftOut, counts } = summaryOf(await run({ state: positions, more }));
    expect(leftOut).toEqual(
      expect.arrayContaining([
        'the rule "term never falls", because the config has false under "properties"',
        'the promises "idleCatchUp", "outageMs", "slowdownMax" and "stableLeader", because no run had an occasion',
        'the last restart, because finalRestart is false',
      ]),
    );
    expect(counts.map(({ name }) => name)).not.toContain(READY.term);
  });

  it('lacks a rule on the one member that never reports its field, unless another run has it', async () => {
    const state = (now: Moment): NodeState => ({
      ...positions(now),
      ...(now.node === 'n3' && { op_number: undefined }),
    });
    const partial = await run({ state });
    expect(summaryOf(partial).lacking).toEqual([
      expect.stringMatching(/^no run could check the rule "commit_number <= op_number" on n3: /),
    ]);
    expect(summaryOf(partial, await run({ state: positions })).lacking).toEqual([]);
  });

  it('lacks the rule of a majority if the list of voters is always empty', async () => {
    const state = (now: Moment): NodeState => ({ ...positions(now), voters: [], matches: {} });
    const { lacking } = summaryOf(await run({ size: 1, state }));
    expect(lacking).toEqual([expect.stringContaining(READY.majority)]);
  });

  it('names large values until a run has had one acknowledged', async () => {
    const sketch = { workload: { kind: 'log', valueBytesMax: 100 } as Sketch['workload'], more: SHORT };
    const [small, large] = [await resultWith(sketch, { valueBytes: 0 }), await resultWith(sketch, { valueBytes: 100 })];
    expect(summaryOf(small).leftOut).toContain('large values, because no run had one acknowledged');
    expect(summaryOf(small, large).leftOut.join()).not.toContain('large values');
  });

  it('names the allowed faults that never took effect', async () => {
    const result = await run({ more: { faults: ['process.pause', 'net.clog'] } });
    expect(new CheckSum().add(result).result(['net.clog']).leftOut).toContain(
      'the faults that took effect in no run: process.pause',
    );
  });
});

describe('a position that stands still while writes are acknowledged', () => {
  /** From `stops` on, these nodes report a field as it was then. */
  function freezing(field: keyof NodeState, nodes: string[], stops: (now: Moment) => boolean) {
    const frozen = new WeakMap<object, number>();
    return (now: Moment): NodeState => {
      const { length } = now.store.log;
      if (stops(now) && !frozen.has(now.store)) frozen.set(now.store, length);
      const value = nodes.includes(now.node) && stops(now) ? frozen.get(now.store) : length;
      return { [field]: value, ...(field === 'digest' && { commit_number: length }) };
    };
  }
  const ALL = ['n1', 'n2', 'n3'];
  const afterRestart = ({ hasRestarted }: Moment): boolean => hasRestarted;

  it.each<[keyof NodeState, string[], string, (now: Moment) => boolean]>([
    ['commit_number', ALL, 'from the start', () => true],
    ['commit_number', ALL, 'after a restart', afterRestart],
    ['op_number', ['n2'], 'until a restart', (now) => now.upMs > 500 && !now.hasRestarted],
    ['synced_number', ['n3'], 'after a restart', afterRestart],
    ['applied_number', ALL, 'from the start', () => true],
    ['digest', ALL, 'after a restart', afterRestart],
  ])('leaves a doubt: %s on %j %s', async (field, nodes, _, stops) => {
    const { verdict, pending } = await run({ state: freezing(field, nodes, stops) });
    expect([verdict, pending]).toEqual([
      'inconclusive',
      expect.stringContaining(`the ${field} of ${nodes[0]} stays at`),
    ]);
  });

  it('leaves a doubt if the terms of a log stay empty', async () => {
    const { pending } = await run({ state: (now) => ({ ...positions(now), log_terms: [] }) });
    expect(pending).toContain('the log_terms of n1 stay empty');
  });

  it('passes if it moves in batches, or if the config allows it', async () => {
    const batched = ({ store: { log } }: Moment): NodeState => ({ synced_number: log.length - (log.length % 8) });
    expect((await run({ state: batched })).verdict).toBe('passed');
    const more = { properties: { 'positions move': false } };
    expect((await run({ state: freezing('op_number', ALL, () => true), more })).verdict).toBe('passed');
  });
});

describe('a retest', () => {
  const whyNot = (result: RunResult, signature: string, more = {}): string => {
    const made = new CheckMade();
    made.add(result);
    return made.whyNot({ ...readSignature(signature), ...more });
  };
  const OPTIONAL = [
    'INV-WORKLOAD @ lost commit',
    'INV-WORKLOAD @ replicas differ',
    'INV-WORKLOAD @ lost in a watch',
    'INV-ALWAYS @ commit_number <= op_number',
    'INV-ALWAYS @ mine',
    'INV-RECOVERS @ mine later',
    'INV-RECOVERS @ nodes converge',
    'INV-AT-END @ too few',
  ];
  const USUAL = ['INV-WORKLOAD @ lost', 'INV-RECOVERS @ no-progress', 'INV-RECOVERS @ node-does-not-answer'];

  it('needs a count for the check that had failed', async () => {
    const holds = () => true;
    const properties = { mine: { when: 'always', holds }, 'mine later': { when: 'eventually', holds } };
    const workload = { kind: 'log', commit: true, dump: true, watch: true } as const;
    const whole = await run({ workload, state: positions, more: { properties, atEnd() {}, durationMs: 3_000 } });
    const bare = await run({});
    const unmade = (result: RunResult) => [...OPTIONAL, ...USUAL].filter((each) => whyNot(result, each) !== '');
    expect([unmade(whole), unmade(bare)]).toEqual([[], OPTIONAL]);
    expect(whyNot(bare, OPTIONAL[3]!)).toBe('the config has no "state"');
    for (const gone of ['INV-RECOVERS @ needless-election', 'INV-NO-EXCEPTION @ fatal-line: mismatch'])
      expect(whyNot(whole, gone)).toContain('no run has compared anything');

    const inMemory = await run({ workload, more: { finalRestart: false, durationMs: 3_000 } });
    expect(whyNot(inMemory, USUAL[0]!, { circumstance: 'across a restart' })).toBe('finalRestart is false');
    expect(whyNot(bare, 'INV-WORKLOAD @ revision falls')).toContain('"revisions"');

    const { checks } = withChecks({ property: 'INV-WORKLOAD' }, [whole]);
    expect(whyNot(whole, USUAL[0]!, { checks })).toBe('');
    expect(whyNot(bare, USUAL[0]!, { checks })).toContain('the config no longer has "answers: commit"');
    expect(whyNot(inMemory, USUAL[0]!, { checks })).toContain('the last restart');
  });
});
