/** The table of runtimes, against what the real ones print. */

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { accepts, failuresOf } from '../../../src/campaign/known-failures/failure-key.ts';
import { runSeed, systemOf } from '../../../src/commands/explore/seeds.ts';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { wantFormerNames } from '../../../src/plan/former-names/wanted.ts';
import { ACCIDENT, crashIn } from '../../../src/programs/linux/last-words.ts';
import { passedOnIn } from '../../../src/programs/linux/passed-on-errors.ts';
import { sweep } from '../../support/sweep.ts';
import { needs } from './kit.ts';

// Some cases match the names that earlier releases have stored.
wantFormerNames();

const root = mkdtempSync(join(tmpdir(), 'firedrill-runtimes-'));
cpSync(join(import.meta.dirname, '../../fixtures/linux/runtimes'), root, { recursive: true });
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** The source, how it is built and started, and its programming errors. */
const RUNTIMES = [
  ['errors.go', 'go build -o in-go', './in-go', 'null wrapped index cast channel unlock deadlock'],
  ['errors.rs', 'rustc -o in-rust', './in-rust', 'null wrapped index slice overflow remainder borrow unreachable'],
  ['errors.cc', 'g++ -w -D_GLIBCXX_ASSERTIONS -o in-cc', './in-cc', 'null index checked optional string divide free'],
  ['Errors.java', 'javac -J-XX:TieredStopAtLevel=1', 'java -Xint Errors', 'null wrapped index cast divide modified'],
  ['errors.py', '/usr/bin/python3 -m py_compile', '/usr/bin/python3 errors.py', 'null wrapped index key type divide'],
] as const;

/** The program runs once, right after another process of its service has got ENOSPC. */
function afterDiskError(command: string) {
  const script = `[ -e once ] || { : >once; sleep 0.3; head -c 9000 /dev/zero >wal 2>&- || exec ${command}; }; exec sleep 999`;
  return defineSystem({
    root,
    services: { db: { command: ['sh', '-c', script], tools: [command.split(' ')[0]!] } },
    faults: [],
    strikes: [{ fault: 'disk.full', host: 'db', atMs: 200, forMs: 150 }],
    durationMs: 6_000,
    requireWork: false,
    finalRestart: false,
  });
}

describe.each(RUNTIMES)('%s', (source, build, start, errors) => {
  const [compiler, ...flags] = build.split(' ');
  if (needs(compiler!)) beforeAll(() => void execFileSync(compiler!, [...flags, source], { cwd: root }));

  function crashOf(kind: string, followsDiskError: boolean) {
    const [program, ...args] = start.split(' ');
    const { status, signal, stderr } = spawnSync(program!, [...args, kind], { cwd: root, encoding: 'utf8' });
    const ending = { code: status ?? 1, signal: signal ?? '', followsDiskError };
    return crashIn(stderr.split('\n'), ending);
  }

  it.each(errors.split(' '))('a disk error does not excuse the error %s', (kind) => {
    expect(crashOf(kind, true)).toMatchObject({ code: ACCIDENT });
  });

  it('a stop on purpose is excused only if it passes the disk error on', () => {
    const codes = [crashOf('own', true), crashOf('own', false), crashOf('full', false)].map((each) => each?.code);
    expect(codes).toEqual(['', '', 'EIO']);
  });

  if (errors.includes('wrapped'))
    it('an error that is thrown again keeps its place', () => {
      const lines = readFileSync(join(root, source), 'utf8').split('\n');
      const origin = `${source}:${lines.findIndex((line) => line.endsWith(' origin')) + 1}`;
      for (const kind of ['null', 'wrapped']) expect(crashOf(kind, false)!.frames[0]).toMatch(new RegExp(`${origin}$`));
    });

  it('the same holds in a simulated run', { skip: sweep(source !== 'errors.rs', false) }, async () => {
    expect(await replay(afterDiskError(`${start} full`), 1)).toMatchObject({ verdict: 'passed' });
    expect(await replay(afterDiskError(`${start} own`), 1)).toMatchObject({ verdict: 'failed' });
    expect(await replay(afterDiskError(`${start} index`), 1)).toMatchObject({ verdict: 'failed' });
  });

  if (source === 'errors.go')
    it('an accepted failure that names the wrapper still covers the panic', async () => {
      const system = await systemOf(afterDiskError(`${start} wrapped`));
      const { result } = await runSeed(system, 1, false);
      const [failure] = failuresOf(system, result);
      expect(failure!.key.function).toBe('main.promote');
      const stored = (name: string) => ({ ...failure!.key, function: name });
      expect(['main.guarded', 'main.main'].map((name) => accepts(stored(name), failure!))).toEqual([true, false]);
    });
});

it.each([
  ['FATAL failed to create a WAL file: write wal/0.tmp: no space left on device path=wal/0.tmp', 'EIO'],
  ['level=fatal msg="cannot save" err="sync log: input/output error" term=3', 'EIO'],
  ['10:00:00\tFATAL\tcannot join\t{"peer": "n2", "error": "dial tcp: connect: connection refused"}', 'ECONNRESET'],
  ['failed to match --cluster=n1=http://n1 (lookup n1 on 10.0.0.1:53: i/o timeout))', 'ETIMEDOUT'],
  ['Caused by: java.util.concurrent.TimeoutException: no quorum', 'ETIMEDOUT'],
  ['level=fatal msg="commit 7 is above op 5" last_error="connection refused"', undefined],
  ['FATAL [connection reset] commit 7 is above op 5', undefined],
  ['FATAL commit 7 is above op 5 since the connection closed', undefined],
])('%j passes on %s', (line, cause) => expect(passedOnIn(line)).toBe(cause));
