/** What screens call scenarios, hosts, faults and checks. Nothing is simulated. */
import { expect, it } from 'vitest';
import { wholeLines } from '../../src/report/exercised.ts';
import { faultsLine } from '../../src/report/exercised-faults.ts';
import { junitReport } from '../../src/report/export/junit.ts';
import { painter } from '../../src/report/paint.ts';
import { stepLines } from '../../src/report/screen/block.ts';
import { enterRecords, storedGate } from './screens/records.ts';

it('JUnit names its suites and tests in words', () => {
  enterRecords();
  const names = junitReport(storedGate('gate-passed').model).match(/<test(suite|case) [^>]*/g);
  expect(names.join()).toContain('classname="kv with random faults" name="kv with random faults"');
  expect(names.join()).not.toMatch(/swarm|intended/);
});

it('a step has the whole name of its host', () => {
  const [line] = stepLines([{ atUs: 0, actor: 'workload-admin', kind: 'event', text: 'connects' }], painter(false));
  expect(line).toContain(' workload-admin  connects');
});

it('--verbose names a fault that never met any work, and each check', () => {
  const faults = [...'abcd'].map((kind) => ({ kind, tookEffect: 3, metWork: 2 }));
  faults.push({ kind: 'new-fault', tookEffect: 1, metWork: 0 });
  const counts = ['n1', 'n2'].map((member) => ({ kind: 'member', name: 'new-check', member, count: 2 }));
  expect(wholeLines({ lines: [faultsLine(faults, 3)], faults, checks: { counts } } as never)).toEqual([
    'Faults: 13 took effect, and 8 met work in progress: 2 a, 2 b, 2 c, 2 d; these kinds met none: 1 new-fault',
    'Comparisons by check: "new-check" 4',
  ]);
});
