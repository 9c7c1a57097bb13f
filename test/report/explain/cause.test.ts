import { describe, expect, it } from 'vitest';
import { runEnding } from '../../../src/cli/run/ending.ts';
import { type Cause, RANK } from '../../../src/engine/chain.ts';
import { causeOf } from '../../../src/replicated/explain/cause.ts';
import { Scene } from '../../../src/replicated/explain/scene.ts';
import { groupedByCause } from '../../../src/report/causes.ts';
import { withSymptom } from '../../../src/report/explain/cause-symptom.ts';
import { samplePlan } from '../../support/sample-plan.ts';

type Row = [ms: number, event: object, link?: object];

/** The cause of a failure on one node. A row with a link is among the steps. */
function cause(property: string, rows: Row[], { host = 0, args = {}, firstWrong = undefined as unknown } = {}) {
  const records = rows.map(([ms, event], index) => ({ index, atUs: ms * 1_000, host, event }));
  const run = {
    records,
    plan: { cluster: { replicaCount: 3 } },
    finding: { property, args },
    nameOf: (each: number) => `n${each + 1}`,
  };
  const links = rows.flatMap(([ms, , link], place) =>
    link ? [{ atUs: ms * 1_000, place, host, rank: RANK.evidence, ...link }] : [],
  );
  return causeOf(new Scene(run as never, []), { links, firstWrong } as never);
}

const frame = (name: string) => ({ name, source: 'store.c:1' });
const fails = (ms: number, name: string, errno = 'EIO'): Row => [
  ms,
  { type: 'failure', call: 'write', path: `/data/wal-${ms}`, errno, stack: [frame(name)] },
];
const goesOn = (ms: number): Row => [
  ms,
  { type: 'write', path: '/data/wal-1' },
  { mark: 'after the error', frame: frame('append') },
];
const says = (ms: number, line: string): Row => [ms, { type: 'print', line }, { isWhole: true }];

describe('the cause of a failure', () => {
  it('is the same for other symptoms, nodes, times and errors of one call', () => {
    const lost = cause('INV-WORKLOAD', [fails(100, 'append'), goesOn(200)]);
    const rows = [says(5, 'INFO compacted'), fails(7_000, 'append', 'ENOSPC'), goesOn(7_100)];
    const down = cause('INV-RECOVERS', rows, { host: 2, args: { lastWords: 'record 7 skips 6' } });
    expect(lost?.beginning).toBe('a failed write of wal-# in append, and then write after the error in append');
    expect(down).toEqual({ beginning: lost?.beginning, isDiskError: true, exit: 'record # skips #' });
  });

  it('is a blamed error, whether or not the node writes to that file again', () => {
    const blamed = (mark?: string): Row => [100, fails(100, 'append')[1], { blame: {}, mark }];
    const both = [cause('INV-WORKLOAD', [blamed('disk error')]), cause('INV-RECOVERS', [blamed(), goesOn(200)])];
    const beginning = 'a failed write of wal-# in append, and then the node went on';
    expect(both).toEqual(Array(2).fill({ beginning, isDiskError: true }));
  });

  it('differs with the place of the fault, and with the first wrong thing', () => {
    const beginnings = [
      [fails(100, 'append'), goesOn(200)],
      [fails(100, 'save_vote'), goesOn(200)],
      [fails(100, 'append'), says(101, 'WARN entering failure mode')],
      [fails(100, 'append'), says(101, 'apply: Assertion failed')],
    ].map((rows) => cause('INV-RECOVERS', rows)?.beginning);
    expect(new Set(beginnings.filter(Boolean)).size).toBe(4);
  });

  it.each<[string, Row[]]>([
    ['a routine line', [fails(100, 'append'), says(101, 'INFO took a snapshot')]],
    ['a line about a peer', [fails(100, 'append'), says(101, 'WARN connection refused')]],
    ['a warning without a fault at a call', [says(101, 'WARN entering failure mode')]],
    ['a warning long after the fault', [fails(100, 'append'), says(9_000, 'WARN entering failure mode')]],
  ])('is not named by %s', (_, rows) => {
    expect(cause('INV-RECOVERS', rows)).toBeUndefined();
  });

  it('is named by a snapshot after which a node differs, but not by an ordinary write', () => {
    const causeAfter = (kind: string) =>
      cause('INV-WORKLOAD', [], { firstWrong: { kind, node: 'n1', atUs: 5, place: frame('store') } });
    expect([causeAfter('snapshot'), causeAfter('write')]).toEqual([{ beginning: 'snapshot in store' }, undefined]);
  });
});

describe('entries', () => {
  const sizes = (...causes: (Cause | undefined)[]): number[] =>
    groupedByCause(causes, (each) => each).map(({ length }) => length);

  it('join failures with one beginning or one exit, and none without a cause', () => {
    expect(sizes({ beginning: 'a' }, undefined, { beginning: 'a', exit: 'x' }, { exit: 'x' }, undefined)).toEqual([
      3, 1, 1,
    ]);
  });

  it('join failures that look alike, unless a disk error is the cause of one', () => {
    const stall = (site: string, cause?: Cause): Cause =>
      withSymptom(cause, {
        plan: { ...samplePlan(), system: 'app' },
        finding: { property: 'INV-RECOVERS', site, atUs: 0, args: {} },
      });
    const alike = [undefined, { beginning: 'a crash' }, { beginning: 'an error', isDiskError: true } as const];
    expect(sizes(...alike.map((cause) => stall('no-progress', cause)), stall('not-healthy'))).toEqual([2, 1, 1]);
  });

  it('never have two stacks, even if a third failure has the cause of both', () => {
    const crash = (stack: string): Cause => ({ beginning: 'a', exit: 'SIGSEGV', stack });
    expect(sizes({ beginning: 'a' }, crash('load'), crash('save'), crash('load'))).toEqual([3, 1]);
  });

  it('list their other symptoms, each with its hash', () => {
    const runs = ['lost', 'stalls', 'other'].map((site, index) => {
      const findings = [{ property: 'INV-WORKLOAD', site, atUs: 0, args: {} }];
      const plan = { ...samplePlan(), system: 'app' };
      const result = { plan, verdict: 'failed', property: 'INV-WORKLOAD', findings, traceHash: `0000000${index}` };
      const explanation = { headline: `it ${site}`, steps: [], notes: [], cause: { beginning: index < 2 ? 'a' : 'b' } };
      return [{ result, expected: false, bundle: null, again: 'again' }, explanation] as const;
    });
    const ending = { exitCode: 1, isOnlyBlock: false };
    const text = runEnding(runs.map(([run]) => run) as never, new Map(runs) as never, ending, { colour: false });
    expect(text.match(/^(FAILED|Also as) .*/gm)).toEqual([
      'FAILED    it lost',
      'Also as   00000001 (seen in 1 of 3 runs): it stalls',
      'FAILED    it other',
    ]);
  });
});
