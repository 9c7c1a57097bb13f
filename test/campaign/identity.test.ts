import { describe, expect, it, onTestFinished } from 'vitest';
import { setActiveConfig } from '../../src/campaign/active-config.ts';
import { acceptanceOf } from '../../src/campaign/known-failures/acceptance.ts';
import {
  accepts,
  type FailureKey,
  failuresOf,
  withSignatureRead,
} from '../../src/campaign/known-failures/failure-key.ts';
import { sortOf } from '../../src/campaign/known-failures/identity/sort.ts';
import { comparisonLines } from '../../src/cli/accept/others.ts';
import type { System } from '../../src/engine/system.ts';
import { wantFormerNames } from '../../src/plan/former-names/wanted.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import type { Finding } from '../../src/plan/result.ts';
import { firedrill } from '../support/firedrill.ts';
import { userProject } from '../support/user-project.ts';

const system = { id: 'app', hosts: () => [] } as unknown as System;
const plan = { scenario: 'app-swarm' } as RunPlan;

function failureOf(property: string, site: string, args: Finding['args']) {
  return failuresOf(system, { plan, property, findings: [{ property, site, atUs: 0, args }] })[0]!;
}

const STYLES: Record<string, (second: number, message: string) => string> = {
  plain: (_, message) => message,
  timestamped: (second, message) => `2026-02-06T10:00:${second}.000Z [FATAL] store: ${message}`,
  logfmt: (second, message) =>
    `time="2026-02-06T10:00:${second}Z" level=fatal caller=a/b/c.go:1 part=store msg="${message}"`,
  JSON: (second, message) => JSON.stringify({ level: 'fatal', ts: second, text: message }),
  klog: (second, message) => `F0206 10:00:${second}.123456 ${second} store.go:${second}] "${message}"`,
  log4j: (second, message) => `2026-02-06 10:00:${second},000 FATAL [pool-${second}] [o.a.Store] - ${message}`,
};

describe.each(Object.entries(STYLES))('with %s lines', (_, style) => {
  it.each([
    ['an exit', 'INV-NO-EXCEPTION', 'fatal-exit: db', 'error'],
    ['a fatal line', 'INV-NO-EXCEPTION', 'fatal-line: .', 'line'],
    ['a service that stays down', 'INV-RECOVERS', 'service-stays-down', 'lastWords'],
  ])('%s is known by its message, and not by its numbers', (_, property, site, name) => {
    const failure = (second: number, message: string) => failureOf(property, site, { [name]: style(second, message) });
    const { key } = failure(10, 'cannot register metric 7');
    const others = [failure(42, 'cannot register metric 815'), failure(10, 'entry 7 is missing')];
    expect([sortOf(withSignatureRead(key)), ...others.map((each) => accepts(key, each))]).toEqual([
      'symptom',
      true,
      false,
    ]);
  });
});

it.each([
  ['throw new TypeError(text);', 'TypeError: missing field "owner"', 'TypeError: missing field "checksum"', false],
  [
    'assert(ok, "missing field " + name);',
    'AssertionError: missing field "a"',
    'AssertionError: missing field "b"',
    false,
  ],
  [
    'rows[id].name;',
    "TypeError: Cannot read properties (reading 'a')",
    "TypeError: Cannot read properties (reading 'b')",
    true,
  ],
])('at `%s`, an entry for %s covers %s: %s', (code, one, other, isCovered) => {
  const withSource = { ...system, narrator: { source: () => code } } as unknown as System;
  const [first, second] = [one, other].map((error) => {
    const findings = [{ property: 'INV-NO-EXCEPTION', site: 'crash at a.js:1', atUs: 0, args: { error } }];
    return failuresOf(withSource, { plan, property: 'INV-NO-EXCEPTION', findings })[0]!;
  });
  expect([accepts(first!.key, first!), accepts(first!.key, second!)]).toEqual([true, isCovered]);
});

it('a stored entry still matches, but only as a symptom', () => {
  const stored = { scenario: 'app-swarm', signature: 'INV-NO-EXCEPTION @ fatal-exit: db', detail: '#:#:#' };
  const error = STYLES['timestamped']!(10, 'anything');
  expect(accepts(stored, failureOf('INV-NO-EXCEPTION', 'fatal-exit: db', { error }))).toBe(true);
  expect(sortOf(withSignatureRead(stored))).toBe('symptom');
});

it.each<[string, Partial<FailureKey>, string]>([
  ['INV-NO-EXCEPTION @ crash at db', { message: 'SIGABRT' }, 'symptom'],
  ['INV-NO-EXCEPTION @ crash at db', { function: 'log_line' }, 'symptom'],
  ['INV-NO-EXCEPTION @ crash at db', { function: 'log_line', stack: 'log_line < compact' }, 'crash'],
  ['INV-NO-EXCEPTION @ crash at bbolt/tx.go:101', {}, 'symptom'],
  ['INV-NO-EXCEPTION @ crash at a.js', { code: 'throw error;' }, 'symptom'],
  ['INV-NO-EXCEPTION @ crash at a.js', { code: 'throw error;', stack: 'onExit' }, 'crash'],
  ['INV-RECOVERS @ no-progress', { circumstance: 'printing ERROR no snapshot' }, 'symptom'],
  ['INV-WORKLOAD @ lost', { circumstance: 'across a restart' }, 'symptom'],
  ['INV-WORKLOAD @ lost', { needs: ['the loss of a write to LOG'] }, 'symptom'],
  ['INV-WORKLOAD @ lost', { needs: ['the loss of a write to wal'], files: ['wal'] }, 'loss'],
  ['INV-AT-END @ charged twice', {}, 'symptom'],
  ['INV-NO-RACE @ POST /audits races on audits', {}, 'rule'],
])('%s with %j is known as a %s', (signature, more, sort) => {
  expect(sortOf(withSignatureRead({ scenario: 'app-swarm', signature, ...more }))).toBe(sort);
});

it.each<[Partial<FailureKey>, string, boolean]>([
  [{ function: 'invariant' }, 'invariant\ncompact\nmain', false],
  [{ stack: 'invariant < compact' }, 'invariant\ncompact\nmain', true],
  [{ function: 'invariant' }, 'invariant', true],
])('an entry with %j identifies a crash in %j: %s', (more, crashStack, isIdentified) => {
  const entry = withSignatureRead({ scenario: 'app-swarm', signature: 'INV-NO-EXCEPTION @ crash at db', ...more });
  const failure = failureOf('INV-NO-EXCEPTION', 'crash at db', { function: 'invariant', crashStack });
  expect({ isIdentified: false, ...acceptanceOf([entry], [failure]) }).toMatchObject({
    isAccepted: true,
    isIdentified,
  });
});

it('lint warns about the entry of a symptom, and fails nothing', async () => {
  const text = 'version: 1\nwaivers:\n  - {scenario: a, signature: "INV-WORKLOAD @ lost", reason: known}\n';
  const { code, out } = await firedrill('lint', `${userProject({ 'a.yaml': text })}/a.yaml`, '--no-config');
  expect([code, out]).toEqual([
    0,
    expect.stringMatching(/a\.yaml:3:.*warning: the accepted failure names only a symptom.*\(accepted\)/s),
  ]);
});

it('a no-break space in a pasted entry counts as a space, unless the failure has it too', () => {
  const keyOf = (circumstance: string) => ({ scenario: 's', signature: 'INV-WORKLOAD @ lost', circumstance });
  const matches = (circumstance: string) =>
    accepts(keyOf('across a\u00a0crash'), { key: keyOf(circumstance), exact: '' });
  expect(['across a crash', 'across a\u00a0crash', 'without a restart'].map(matches)).toEqual([true, true, false]);
});

it.each<[string, Finding['args'], Partial<FailureKey>]>([
  ['INV-AT-END', { formerSite: 'old' }, { signature: 'INV-AT-END @ old' }],
  ['INV-WORKLOAD', { formerCircumstance: 'across a power loss' }, { circumstance: 'across a power loss' }],
  ['INV-RECOVERS', { formerPrinted: 'ERROR no snapshot' }, { circumstance: 'printing ERROR no snapshot' }],
  ['INV-NO-EXCEPTION', { wrapperSite: 'wrap.go:7' }, { signature: 'INV-NO-EXCEPTION @ crash at wrap.go:7' }],
])('an entry of an earlier version covers %s with %j', (property, args, stored) => {
  const entry = { scenario: 'app-swarm', signature: `${property} @ new`, ...stored };
  expect([args, {}].map((each) => accepts(entry, failureOf(property, 'new', each)))).toEqual([true, false]);
});

describe('the lines before a crash', () => {
  const ASSERTION = "db: db.c:9: load: Assertion `size == 0' failed.";
  const crash = (linesAround: string, error = ASSERTION) =>
    failureOf('INV-NO-EXCEPTION', 'crash at db.c:9', { error, crashStack: 'load\nmain', linesAround });

  it('stay out of the entry of an assertion if they are routine', () => {
    expect(crash('* the snapshot is saved').key).toEqual(crash('').key);
  });

  it.each([
    ['ERROR the index is stale', ASSERTION],
    ['open: No such file or directory', ASSERTION],
    ['what(): the index is stale', 'terminate called after throwing an instance of Oops'],
    ['the index is stale', 'SIGABRT'],
  ])('enter the entry if they may give the reason: %s', (line, error) => {
    expect(crash(line, error).key.lines).toEqual([line]);
  });

  it('are still demanded by a stored entry that has them', () => {
    const stored = { ...crash('').key, lines: ['* the snapshot is saved'] };
    expect(['* the snapshot is saved', ''].map((line) => accepts(stored, crash(line)))).toEqual([true, false]);
  });
});

describe("the folders of the build's machine", () => {
  const CRATE = 'registry/src/index.crates.io-1949cf8c6b5b557f';
  const KINDS = [
    ['INV-NO-EXCEPTION', 'crash at src/log.rs:440', 'error'],
    ['INV-NO-EXCEPTION', 'fatal-line: .', 'line'],
    ['INV-RECOVERS', 'service-stays-down', 'printed'],
  ] as const;
  const failuresAt = (path: string) =>
    KINDS.map(([property, site, name]) => failureOf(property, site, { [name]: `panicked at ${path}:440: gap` }));
  const covers = (one: string, other: string) =>
    failuresAt(one).map(({ key }, at) => accepts(key, failuresAt(other)[at]!));

  it.each([
    [`/root/.cargo/${CRATE}/raft-0.2.2/src/log.rs`, `/home/ci/cargo/${CRATE}/raft-0.2.2/src/log.rs`],
    [`/root/.cargo/${CRATE}/raft-0.2.2/src/log.rs`, 'vendor/raft/src/log.rs'],
    ['/root/.cargo/git/checkouts/raft-1949cf8c6b5b557f/0a392b5/src/log.rs', '/builds/kv/vendor/raft/src/log.rs'],
    ['/root/go/pkg/mod/go.etcd.io/raft/v3@v3.6.0/log.go', '/builds/kv/vendor/go.etcd.io/raft/v3/log.go'],
  ])('do not tell %s from %s', (one, other) => {
    expect([...covers(one, other), ...covers(other, one)]).not.toContain(false);
  });

  it.each([
    ['vendor/raft/src/log.rs', 'vendor/paxos/src/log.rs'],
    ['vendor/raft/src/log.rs', 'vendor/raft/src/vote.rs'],
    ['vendor/raft/src/log.rs', 'src/log.rs'],
    ['/one/vendor/wal.db', '/other/vendor/wal.db'],
  ])('are all that is left out, so %s is not %s', (one, other) => {
    expect(covers(one, other)).not.toContain(true);
  });

  it("include the project's own", () => {
    onTestFinished(() => setActiveConfig(undefined));
    setActiveConfig({ file: '/home/me/kv/firedrill.config.mjs' } as never);
    expect(failuresAt('/home/me/kv/src/log.c')[0]!.key.message).toBe('panicked at src/log.c:#: gap');
  });

  it('still count in a stored entry that has them', () => {
    wantFormerNames();
    onTestFinished(() => wantFormerNames(false));
    const message = 'panicked at /root/.cargo/registry/src/index.crates.io-#/raft-#/src/log.rs:#: gap';
    const stored = { scenario: 'app-swarm', signature: 'INV-NO-EXCEPTION @ fatal-line: .', message };
    const isCovered = (home: string) =>
      accepts(stored, failuresAt(`${home}/.cargo/${CRATE}/raft-0.2.2/src/log.rs`)[1]!);
    expect([isCovered('/root'), isCovered('/home/ci')]).toEqual([true, false]);
  });
});

it('accept tells another failure from one that it covers in part', () => {
  const names = { alsoCovered: [], notCovered: ['own', 'stall'], partlyCovered: ['own'], sameCause: [] };
  expect(comparisonLines({ source: 'campaign 1', failures: 3, covered: 1, ...names }).slice(1)).toEqual([
    '  covered in only some of its runs: own',
    '  another failure, which this does not accept: stall',
  ]);
});
