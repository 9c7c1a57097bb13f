import { describe, expect, it } from 'vitest';
import { otherRunText } from '../../../src/cli/confirm/schedule.ts';
import type { Attempt, WorkloadInput } from '../../../src/engine/histories/workloads/attempt.ts';
import * as protocols from '../../../src/library/firedrill.ts';
import * as programs from '../../../src/library/node.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { expectedOf, isCheckable, isSame, type RealFinding } from '../../../src/replicated/confirm/expected.ts';
import * as standIn from '../../../src/replicated/confirm/folder/library.ts';
import { brokenRun, type Outcome } from '../../../src/replicated/confirm/outcome.ts';
import { Losses } from '../../../src/replicated/confirm/play/losses.ts';
import { Requests } from '../../../src/replicated/confirm/play/requests.ts';
import { requireSupported } from '../../../src/replicated/confirm/recording/support.ts';
import type { Loss, Schedule } from '../../../src/replicated/confirm/schedule.ts';
import { exitCodeOf, summaryLines, verdictOf } from '../../../src/replicated/confirm/verdict.ts';
import type { SystemDefinition } from '../../../src/system/definition/programs.ts';
import { powerLoss } from './kit.ts';

const WORKLOAD = { kind: 'log', adapter: 'adapter.mjs' } as const;

it('the stand-in for firedrill has every export that a config may import', () => {
  expect(Object.keys(standIn).sort()).toEqual(Object.keys({ ...protocols, ...programs }).sort());
});

it.for([
  ['container images are not supported', { services: { n1: { image: 'store.tar' } } }],
  ['container images are not supported', { workload: { ...WORKLOAD, adapter: { image: 'adapter.tar' } } }],
  ['Kubernetes is not supported', { services: { n1: { image: 'store.tar', pod: {} } } }],
  ['a system without a `workload` is not supported', { workload: undefined }],
] as const)('%s', ([message, keys]) => {
  const definition = { services: { n1: { command: ['store'] } }, workload: WORKLOAD, ...keys } as SystemDefinition;
  expect(() => requireSupported(definition, {} as RunPlan)).toThrow(
    expect.objectContaining({ code: 'bad-input', problem: `confirm: ${message}` }),
  );
});

describe('the verdict', () => {
  const schedule = {
    expected: { site: 'lost' },
    steps: [{ do: 'pause' }],
    notPlayed: ['clock.step'],
  } as unknown as Schedule;
  const passed: Outcome = { isSame: false, failures: [], hasPowerLoss: false, added: [], missed: [], log: [] };
  const OUTCOMES = { passed, same: { ...passed, isSame: true }, broken: brokenRun('no boot') };

  it.for([
    ['same', 'passed', 1],
    ['same', 'same', 2],
    ['same', 'broken', 2],
    ['passed', 'passed', 2],
    ['broken', 'passed', 2],
  ] as const)('of a run that is %s and a control that is %s has the exit code %i', ([run, control, code]) => {
    const runs = [run, control].map((name, at) => ({ name, isControl: at === 1, seconds: 1, outcome: OUTCOMES[name] }));
    const verdict = verdictOf(schedule, 'ext4', runs);
    expect(exitCodeOf(verdict)).toBe(code);
    expect(summaryLines(verdict).join('\n')).toContain('Not played:\n  - clock.step');
    expect(summaryLines(verdict).join('\n')).not.toMatch(/refuted|fixed/i);
  });

  it.for([
    ['has played one', true, { ...passed, hasPowerLoss: true }],
    ['has ended before it', false, OUTCOMES.same],
    ['could not be made', false, OUTCOMES.broken],
  ] as const)('tells of a power loss if the run %s: %s', ([, isTold, outcome]) => {
    const verdict = verdictOf({ ...schedule, steps: powerLoss(0) }, 'ext4', [
      { name: 'run-1', isControl: false, seconds: 1, outcome },
    ]);
    expect(summaryLines(verdict).includes('Each power loss shut down a real ext4.')).toBe(isTold);
  });

  it('does not say that a failure needs no fault, if its faults are not played', () => {
    expect(summaryLines(verdictOf({ ...schedule, steps: [] }, 'ext4', []))).toContain(
      'No fault is played, so there are no controls.',
    );
  });
});

it('a plan that now violates another property is not said to fail as before', () => {
  expect(otherRunText('INV-RECOVERS', { property: 'INV-WORKLOAD', site: 'lost' })).toContain(
    'It now violates INV-WORKLOAD, unlike the bundle\'s run, and fails the check "lost".',
  );
});

describe('the same failure', () => {
  const HOSTS = ['n1', 'n2'];
  const finding = (property: string, site: string, args = {}): RealFinding => ({ property, site, args });
  const lost = (circumstance: string, more = {}) => finding('INV-WORKLOAD', 'lost', { circumstance, ...more });
  const stall = (pending: string, site = 'nodes converge') => finding('INV-RECOVERS', site, { pending });
  const down = (lastWords: string, more = {}) => finding('INV-RECOVERS', 'service-stays-down', { lastWords, ...more });
  const exiting = (...linesAround: string[]) => down('ERROR Exiting JVM with code 1', { linesAround });
  const thrown = (...crashStack: string[]) => down('Caused by: java.io.EOFException', { crashStack });
  const [KILL, POWER] = ['across a restart', 'across a power loss'];

  it.for([
    ['another check', false, lost(POWER), finding('INV-WORKLOAD', 'duplicate', { circumstance: POWER })],
    ['the same restart', true, lost(POWER), lost(POWER)],
    ['another restart', false, lost(KILL), lost(POWER)],
    ['no restart', false, lost(POWER), lost('without a restart')],
    ['the last kill, which is played as a power loss', true, lost(KILL, { acrossLastKill: 1 }), lost(POWER)],
    ['other numbers in the reason', true, stall('n1 has committed 3 of 9'), stall('n2 has committed 10 of 70')],
    ['another reason', false, stall('n1 has committed 3 of 9'), stall('no node leads')],
    ['another reason in a scenario', false, stall('no node leads', 'not-healthy'), stall('n1 is down', 'not-healthy')],
    [
      "a client's other words",
      true,
      stall('no write: ETIMEDOUT', 'not-healthy'),
      stall('no write: EPIPE', 'not-healthy'),
    ],
    ['other numbers in the last words', true, down('n1 has a gap after 17'), down('n2 has a gap after 230')],
    ['other last words', false, down('n1 has a gap after 17'), down('n1 has a bad checksum in 17')],
    ['last words that only begin alike', false, down('cannot load'), down('cannot load the snapshot')],
    [
      'the same cause among more lines',
      true,
      exiting('no snapshot found'),
      exiting('no snapshot found', 'closing failed'),
    ],
    ['another cause before the same last words', false, exiting('no snapshot found'), exiting('java.io.EOFException')],
    ['another function', false, thrown('FileHeader.deserialize'), thrown('FileSnap.deserialize', 'ZKDatabase.load')],
    [
      'a function that only the simulation can know',
      true,
      down('bad entry', { crashStack: ['die'] }),
      down('bad entry'),
    ],
    [
      'an exit from which the node recovers',
      false,
      down('bad entry'),
      finding('INV-NO-EXCEPTION', 'exit', { error: 'bad entry' }),
    ],
  ] as const)('with %s is the same: %s', ([, expected, simulated, real]) => {
    expect(isSame(expectedOf(simulated, HOSTS), real, HOSTS)).toBe(expected);
  });

  it('of a rule of states needs states that a real run can read', () => {
    const expected = expectedOf(finding('INV-ALWAYS', 'a match is synced'), HOSTS);
    const definition = { services: {}, workload: WORKLOAD };
    expect(isCheckable(expected, { ...definition, state: 'hook' })).toBe(true);
    expect(isCheckable(expected, { ...definition, state: { memory: 'etcd/raft' } })).toBe(false);
  });
});

it('recorded requests are fitted to the real answers', () => {
  const append = { op: 'append', value: 'v105' } as const;
  const requests = new Requests(WORKLOAD, [
    { atUs: 0, do: 'send', id: 0, client: 'c', node: 'n1', input: append, isAnswered: true },
  ]);
  const answer = (input: WorkloadInput, output: unknown): void =>
    requests.onOutcome({ input, output, outcome: 'ok' } as Attempt);
  expect(requests.repeated(append)).toEqual({ op: 'append', value: 'v106' });
  expect(requests.originalOf('v106')).toBe('v105');

  expect(requests.fitted({ op: 'trim', before: 9 })).toBeUndefined();
  answer({ op: 'read', from: 0 }, [{ offset: 3, value: 'v105' }]);
  expect(requests.fitted({ op: 'trim', before: 9 })).toEqual({ op: 'trim', before: 4 });

  const poll = { op: 'poll', watcher: 'w1', from: 7 } as const;
  expect(requests.fitted(poll)).toBeUndefined();
  answer({ ...poll, op: 'watch', from: 2 }, null);
  expect(requests.fitted(poll)).toEqual({ ...poll, from: 2 });
});

it.for([
  ['k3', {}, 'k4', false],
  ['k8', {}, 'k1', true],
  ['k8', { dump: true }, 'k9', false],
] as const)(
  'after a put of %s with %o, a further write has a key that the simulation may use too',
  ([key, options, spare, overwrites]) => {
    const input = { op: 'put', key, value: 'v105' } as const;
    const step = { atUs: 0, do: 'send', id: 0, client: 'c', node: 'n1', input, isAnswered: true } as const;
    const requests = new Requests({ kind: 'key-value', ...options }, [step]);
    expect([requests.write(), requests.overwrites]).toEqual([{ op: 'put', key: spare, value: 'v106' }, overwrites]);
  },
);

it('a node that was killed in one part loses what that part loses, also after a swap', () => {
  const stop = (node: string, loss?: Loss) =>
    ({ atUs: 0, do: 'stop', node, unsynced: [], ...(loss && { loss }) }) as const;
  const [whole, withoutLog] = [
    { keeps: 'all', files: [] },
    { keeps: 'names', files: ['log'] },
  ] as const;
  const together = [stop('n1', whole), stop('n3', withoutLog)];
  const losses = new Losses();
  expect(losses.of('n2', stop('n3'), [stop('n3')])).toBeUndefined();
  expect(losses.of('n2', together[0]!, together)).toEqual(withoutLog);
  expect(losses.of('n2', together[0]!, together)).toEqual(whole);
});
