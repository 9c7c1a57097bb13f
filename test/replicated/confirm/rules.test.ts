import { describe, expect, it } from 'vitest';
import type { Attempt, WorkloadInput } from '../../../src/engine/histories/workloads/attempt.ts';
import * as protocols from '../../../src/library/firedrill.ts';
import * as programs from '../../../src/library/node.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { expectedOf, hasMessage, isCheckable, isSame } from '../../../src/replicated/confirm/expected.ts';
import * as standIn from '../../../src/replicated/confirm/folder/library.ts';
import { brokenRun, type Outcome } from '../../../src/replicated/confirm/outcome.ts';
import { Requests } from '../../../src/replicated/confirm/play/requests.ts';
import { requireSupported } from '../../../src/replicated/confirm/recording/support.ts';
import type { Schedule } from '../../../src/replicated/confirm/schedule.ts';
import { exitCodeOf, summaryLines, verdictOf } from '../../../src/replicated/confirm/verdict.ts';
import type { SystemDefinition } from '../../../src/system/definition/programs.ts';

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
  const passed: Outcome = { isSame: false, failures: [], added: [], missed: [], log: [] };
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
});

describe('the same failure', () => {
  const of = (property: string, site: string, args = {}) => expectedOf({ property, site, args, atUs: 0 }, ['n1', 'n2']);

  it('is that of the same check', () => {
    expect(isSame(of('INV-WORKLOAD', 'lost'), ['lost'], false)).toBe(true);
    expect(isSame(of('INV-WORKLOAD', 'lost'), ['duplicate'], false)).toBe(false);
    expect(isSame(of('INV-RECOVERS', 'nodes converge'), ['no-progress'], false)).toBe(false);
  });

  it('of a node that stays down needs its message too, whatever the numbers and the host in it are', () => {
    const expected = of('INV-RECOVERS', 'service-stays-down', { lastWords: 'n1 has a gap after entry 17' });
    expect(hasMessage(expected, ['n2 has a gap after entry 230'], ['n1', 'n2'])).toBe(true);
    expect(hasMessage(expected, ['n2 has a bad checksum in entry 17'], ['n1', 'n2'])).toBe(false);
    expect([true, false].map((hasEnded) => isSame(expected, ['service-stays-down'], hasEnded))).toEqual([true, false]);
    expect(isSame(expected, [], true)).toBe(false);
  });

  it('cannot be shown by a run that reads no states', () => {
    const [expected, definition] = [of('INV-ALWAYS', 'term never falls'), { services: {}, workload: WORKLOAD }];
    expect(isCheckable(expected, { ...definition, state: 'adapter' })).toBe(true);
    expect(isCheckable(expected, { ...definition, state: { memory: 'etcd/raft' } })).toBe(false);
  });
});

it('recorded requests are fitted to the real answers', () => {
  const append = { op: 'append', value: 'v105' } as const;
  const requests = new Requests(
    WORKLOAD,
    [],
    [{ atUs: 0, do: 'send', id: 0, client: 'c', node: 'n1', input: append, isAnswered: true }],
  );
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
