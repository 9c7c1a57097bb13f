import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { runHere, systemOf } from '../../../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../../../src/library/node.ts';
import { MS } from '../../../../src/sim/time.ts';
import { CodeWatcher } from '../../../../src/system/code/watcher.ts';
import { JDKS, javaFolder, toolOf } from '../jvm/kit.ts';
import { compiled, needs } from '../kit.ts';
import { FIXTURES } from './kit.ts';

const { attach } = CodeWatcher.prototype;
afterEach(() => vi.restoreAllMocks());

/** Listens from the start, or from a later time, as a round does. Each name is wanted for its first three calls. */
async function expectEntries(root: string, command: string[], first: RegExp, repeated?: RegExp) {
  const system = await systemOf(
    defineSystem({ root, services: { db: { command } }, durationMs: 1_200, finalRestart: false, requireWork: false }),
  );
  const run = async (fromMs?: number, holds = false) => {
    const calls = new Map<string, number>();
    const listener = {
      wants: (name: string) => (calls.get(name) ?? 0) < 3,
      enters: (_: number, name: string) => calls.set(name, (calls.get(name) ?? 0) + 1) && holds,
    };
    vi.spyOn(CodeWatcher.prototype, 'attach').mockImplementation(function (host) {
      attach.call(this, host);
      if (fromMs === 0) this.entries.listen(listener);
      else if (fromMs) this.engine.appoint(fromMs * MS, () => this.entries.listen(listener));
    });
    const { result, subject } = await runHere(system, { ...system.draw(1), faults: [] }, false);
    const callsOf = (pattern: RegExp) => [...calls].find(([name]) => pattern.test(name))?.[1] ?? 0;
    return { hash: result.traceHash, logs: subject.evidence.logs(0), callsOf };
  };
  const [plain, watched, held] = [await run(), await run(0), await run(0, true)];
  expect([watched.callsOf(first), watched.hash]).toEqual([1, plain.hash]);
  expect([held.callsOf(first), held.logs]).toEqual([1, plain.logs]);
  expect(held.hash).not.toBe(plain.hash);
  if (repeated === undefined) return;
  const late = await run(500);
  expect([late.callsOf(first), late.callsOf(repeated), late.hash]).toEqual([0, 3, plain.hash]);
}

describe.each([
  ['g++', ['-g', '-O2', '-pthread', 'c/reign.cc'], /^lead/, undefined],
  ['rustc', ['-g', 'rust/reign.rs'], /reign::lead$/, undefined],
  ['go', ['go/reign.go'], /^main\.lead$/, /^main\.currentTerm$/],
])('a program built by %s', (tool, words, first, repeated) => {
  const root = compiled({});
  if (needs(tool))
    beforeAll(() => {
      const options = { cwd: FIXTURES, env: { ...process.env, CGO_ENABLED: '0' } };
      execFileSync(tool, [...(tool === 'go' ? ['build'] : []), '-o', join(root, 'reign'), ...words], options);
    }, 120_000);

  it('reports the entries of its own functions, and runs as ever', () =>
    expectEntries(root, ['./reign'], first, repeated));
});

describe.each(JDKS)('a program in Java $release', (jdk) => {
  const root = javaFolder('Lease.java');
  const command = [toolOf(jdk), '-Xmx16m', '-cp', 'classes', 'org.acme.Lease'];

  it('reports the entries of its own methods, and runs as ever', { timeout: 600_000 }, () =>
    expectEntries(root, command, /^org\.acme\.Lease\.main$/, /^org\.acme\.Lease\.mayAct$/),
  );
});
