import { expect, it } from 'vitest';
import { upgraded, upgradedAttestation } from '../../src/plan/older-files/documents.ts';
import { readPlan } from '../../src/plan/plan-file.ts';
import { recordingBeside } from '../../src/report/recording/load.ts';
import { samplePlan } from '../support/sample-plan.ts';

it('two lists of steps become one, which counts its own hidden faults and knows its operations', () => {
  const cut = { atUs: 1_000, actor: 'n2', kind: 'fault', text: 'is cut off' };
  const read = { atUs: 5_000, actor: 'c1', kind: 'violation', text: '#2 get k on n3 gives nothing' };
  const sync = { atUs: 2_000, actor: 'n1', kind: 'event', text: 'syncs', details: ['wal'] };
  const ofLongForm = 'Not shown: 3 other faults, the last being net.partition.';
  const brief = { steps: [cut, read], otherFaults: 2, unfitNotes: [ofLongForm] };
  const once = upgraded({ account: { explanation: { steps: [sync], notes: [ofLongForm, 'It had ext4.'], brief } } });
  expect(once.account.explanation).toMatchObject({
    steps: [
      { ...cut, details: ['at 0.002 s, n1: syncs', '  wal'] },
      { ...read, operation: { number: 2, node: 'n3' } },
    ],
    notes: ['Not shown: 2 other faults.', 'It had ext4.'],
  });
  expect(upgraded(once)).toEqual(once);
});

it('operations and statements get the fields that their sentences stood for, and keep those that they have', () => {
  const operations = [{ text: 'put k on n1 is reported as done' }, { text: 'get k on n1 fails', label: ['own'] }];
  const statements = [{ outcome: 'waits for a lock' }, { outcome: '1 row' }, { outcome: 'lost', isTrouble: false }];
  const { detail } = upgraded({ detail: { history: { operations }, statements } });
  expect(detail.history.operations.map(({ label }) => label)).toEqual([['put k on n1', 'done'], ['own']]);
  expect(detail.statements.map(({ isTrouble }) => isTrouble)).toEqual([true, false, false]);
});

it('a recording of version 1 opens with a heading for each number', () => {
  const bundle = `${import.meta.dirname}/../fixtures/released/ee4f22b/bundle.json`;
  const text = expect.any(String);
  expect(recordingBeside(bundle)!.view().layout.parts.heads).toEqual({
    term: text,
    opNumber: text,
    commitNumber: text,
  });
});

it('the failures of a bundle and of an attestation get the present wording of their circumstance', () => {
  const worded = (circumstance: string) => {
    const failure = { signature: `INV-RECOVERS @ nodes converge: ${circumstance}`, circumstance };
    return { failure, waived: [failure], baseline: { failures: [failure] } };
  };
  for (const upgrade of [upgraded, upgradedAttestation])
    expect(upgrade(worded('without a printed error'))).toEqual(worded('without an identifying error'));
});

it('a plan that waits for a function on one host waits for its call, and one that waits for a line is kept', () => {
  const planWith = (mark: string) => {
    const trigger = { kind: 'on', mark, nth: 1, host: -1, delayUs: 0 } as const;
    return samplePlan({ faults: [{ ...samplePlan().faults[0]!, trigger }], mustReach: [mark] });
  };
  expect(readPlan(planWith('code:n1 enters log_append'))).toEqual({ kind: 'plan', plan: planWith('call:log_append') });
  expect(readPlan(planWith('code:n1 enters here.ts:7'))).toMatchObject({ plan: planWith('code:n1 enters here.ts:7') });
});
