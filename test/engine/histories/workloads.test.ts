import { expect, it } from 'vitest';
import type { Attempt, WorkloadInput } from '../../../src/engine/histories/workloads/attempt.ts';
import { checkWorkload, type WorkloadKind } from '../../../src/engine/histories/workloads/check.ts';

type Line = [input: WorkloadInput, output: unknown, more?: Partial<Attempt>];

const FINAL = { isFinal: true };
const UNANSWERED = { outcome: 'unknown', returnSeq: Infinity, returnUs: null } as const;
const KEYS = { kind: 'key-value', delete: true, revisions: true, watch: true, leaseMs: 5_000 } as const;

/** The operations follow each other, and each takes a millisecond. */
function finding(workload: WorkloadKind, lines: readonly Line[]): string | null {
  const history = lines.map(
    ([input, output, more], at): Attempt => ({
      client: 0,
      node: 'n1',
      input,
      output,
      outcome: 'ok',
      callSeq: 10 * at,
      returnSeq: 10 * at + 5,
      callUs: 1_000 * at,
      returnUs: 1_000 * (at + 1),
      ...more,
    }),
  );
  const found = checkWorkload(workload, history);
  return found === null || found === 'too-large' ? found : found.name;
}

const put = (value: string, revision?: number, more = {}): Line => [
  { op: 'put', key: 'k', value },
  revision,
  revision ? more : UNANSWERED,
];
const get = (value: string | null, more = {}): Line => [{ op: 'get', key: 'k' }, value, more];
const poll = (output: unknown, more = {}): Line => [{ op: 'poll', watcher: 'w', from: 1 }, output, more];
const event = (value: string, revision: number) => ({ revision, key: 'k', value });
const LEASE: Line = [{ op: 'lease', key: 'k', value: 'a' }, null];
const IDLE_DELETE: Line = [{ op: 'delete', key: 'k' }, false];

it.each<[string, string | null, Line[]]>([
  ['a delete finds nothing', 'not linearizable', [put('a', 1), IDLE_DELETE, get(null)]],
  ['an older revision wins', 'revisions disagree', [put('a', 1, { returnSeq: 12 }), put('b', 2), get('a')]],
  [
    'a watched write vanishes',
    'revisions disagree',
    [put('a', 1), put('b'), poll([event('a', 1), event('b', 2)]), get('a')],
  ],
  ['a watch skips a put that was read', 'revisions disagree', [put('a'), get('a'), put('b', 2), poll([event('b', 2)])]],
  ['a watch ends before a put that was read', 'watch stalls', [put('a'), get('a'), poll([], FINAL)]],
  ['a compaction is in the future', 'revision falls', [poll({ compacted: 1_000_000 }), put('a', 1)]],
  ['a compaction leaves nothing', null, [put('a', 1), poll({ compacted: 2 }, FINAL), put('b', 2)]],
  ['a final read finds a live lease', null, [LEASE, get('a', FINAL)]],
  ['a final read finds an old lease', 'lease never ends', [LEASE, get('a', { ...FINAL, callUs: 6e6, returnUs: 7e6 })]],
])('keys: %s', (_, name, lines) => {
  expect(finding(KEYS, lines)).toBe(name);
});

it('a commit without an answer has taken effect once it was read, and only once', () => {
  const log = { kind: 'log', commit: true } as const;
  const commit = (offset: number, more = {}): Line => [{ op: 'commit', offset }, null, more];
  const read = (offset: number, more = {}): Line => [{ op: 'committed' }, offset, more];
  expect(finding(log, [commit(3), commit(7, UNANSWERED), read(7), read(3, FINAL)])).toBe('lost commit');
  expect(finding(log, [commit(3, UNANSWERED), read(3), commit(9), read(3, FINAL)])).toBe('lost commit');
  expect(finding(log, [commit(3, UNANSWERED), commit(9), read(3, FINAL)])).toBeNull();
});

it('a renewal after a release without an answer says that the owner has kept the lock', () => {
  const lock = { kind: 'lock', leaseMs: 5_000, renew: true } as const;
  const acquire = (owner: string): Line => [{ op: 'acquire', owner }, true];
  const release: Line = [{ op: 'release', owner: 'a' }, null, UNANSWERED];
  const renew: Line = [{ op: 'renew', owner: 'a' }, true];
  expect(finding(lock, [acquire('a'), release, acquire('b'), renew])).toBe('two holders');
  expect(finding(lock, [acquire('a'), release, renew, acquire('b')])).toBeNull();
});

it('20,000 overlapping operations with revisions get a verdict, although many have no answer', () => {
  const lines = Array.from({ length: 10_000 }, (_, at): Line[] => {
    const late = { returnSeq: 20 * at + 85 };
    return [put(`v${at}`, at % 50 === 0 ? undefined : at + 1, late), get(`v${at}`, late)];
  }).flat();
  expect(finding(KEYS, lines)).toBeNull();
  expect(finding(KEYS, [...lines, get('v9998', { callSeq: 1e6, returnSeq: 2e6 })])).toBe('revisions disagree');
});
