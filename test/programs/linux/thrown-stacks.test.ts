/** The place of an exception, in what the real JVM and the real Python print. */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { accepts, failuresOf, withSignatureRead } from '../../../src/campaign/known-failures/failure-key.ts';
import { soughtFinding } from '../../../src/campaign/reduce/retest/sought.ts';
import { runSeed, systemOf } from '../../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../../src/library/node.ts';
import { wantFormerNames } from '../../../src/plan/former-names/wanted.ts';
import { thrownPlaceOf } from '../../../src/programs/linux/crash-place.ts';
import { crashIn } from '../../../src/programs/linux/last-words.ts';
import { scratch } from '../../support/scratch.ts';
import { needs } from './kit.ts';

// Some cases match the names that earlier releases have stored.
wantFormerNames();

const ENDING = { code: 1, signal: '' };

function placeIn(output: string) {
  const lines = output.split('\n');
  return thrownPlaceOf(crashIn(lines, ENDING)!, lines)!;
}

function outputOf(program: string, file: string, source: string, ...args: string[]): string {
  const cwd = scratch();
  writeFileSync(join(cwd, file), source);
  const { stdout, stderr } = spawnSync(program, [file, ...args], { cwd, encoding: 'utf8' });
  return stdout + stderr;
}

const JAVA = `import java.nio.file.*; import java.util.concurrent.*;
public class Store {
  static void load() { throw new IllegalStateException("damaged\\nin two lines"); }
  static void open() throws Exception { Files.readAllBytes(Path.of("absent")); }
  static void close() { throw new RuntimeException("not closed", new NullPointerException()); }
  static void start() { try { open(); } catch (Exception error) { throw new RuntimeException(error); } }
  static void use() throws Exception { try (AutoCloseable each = Store::close) { start(); } }
  static void await() { CompletableFuture.runAsync(Store::load, task -> new Thread(task).start()).join(); }
  static void expire() { new CompletableFuture<Void>().orTimeout(1, TimeUnit.MILLISECONDS).join(); }
  public static void main(String[] args) throws Exception {
    for (var task : java.util.List.<Callable<Object>>of(() -> { await(); return 0; }, () -> { use(); return 0; }, () -> { expire(); return 0; })) {
      var thread = new Thread(() -> { try { task.call(); } catch (Exception error) { throw new Error(error); } });
      thread.start();
      thread.join();
    }
  }
}`;

describe('in Java', () => {
  needs('javac');

  it('the innermost cause with own frames counts, with those that it shares with its wrapper', () => {
    const output = outputOf('java', 'Store.java', JAVA);
    const starts = [...output.matchAll(/^Exception in thread/gm)].map(({ index }) => index);
    const inThread = ['Store.lambda$main', 'Store.lambda$main'];
    expect(starts.map((start) => placeIn(output.slice(start)))).toMatchObject([
      { site: 'Store.java:3', functions: ['Store.load'] },
      { site: 'Store.java:4', functions: ['Store.open', 'Store.start', 'Store.use', ...inThread] },
      { site: 'Store.java:9', functions: ['Store.expire', ...inThread] },
    ]);
  });
});

it('the causes of an exception that is logged after a crash are not those of the crash', () => {
  const crash =
    'Exception in thread "a" Gap\n\tat Log.add(Log.java:4)\nINFO a line of another thread\n\tat Db.put(Db.java:7)';
  const logged =
    'WARN java.io.IOException: gone\n\tat Net.send(Net.java:1)\nCaused by: Reset\n\tat Net.write(Net.java:2)';
  expect(placeIn(`${crash}\n${logged}`).functions).toEqual(['Log.add', 'Db.put']);
});

const PYTHON = `import json, sys, threading
class Journal:
    def __init__(self): self.__parse()
    def __parse(self): [][0]
def check(): json.loads('{')
def chained():
    try: Journal()
    except IndexError as error: raise SystemError('cannot open') from error
def in_thread(): threading.Thread(target=chained).start()
eval(sys.argv[1])()`;

describe('in Python', () => {
  needs('/usr/bin/python3');
  const causedBy = 'IndexError in __parse (db.py:4)';
  const error = 'SystemError: cannot open';

  it.each([
    ['Journal', { site: 'db.py:4', functions: ['__parse', '__init__', '<module>'] }],
    ['check', { site: 'db.py:5', functions: ['check', '<module>'] }],
    ['chained', { site: 'db.py:8', functions: ['chained', '<module>'], error, causedBy }],
    ['in_thread', { site: 'db.py:8', functions: ['chained'], error, causedBy }],
  ])('the last own frame of the last traceback counts: %s', (name, place) => {
    const output = outputOf('/usr/bin/python3', 'db.py', PYTHON, name).replace(/File ".*\/db\.py/g, 'File "db.py');
    expect(placeIn(output)).toMatchObject(place);
  });
});

describe('what was stored under an earlier name still means its failure', () => {
  needs();
  const WRAPPED =
    'Exception in thread "a" Gap\n\tat Db.relay(Db.java:9)\nCaused by: Torn\n\tat Log.load(Log.java:4)\n\t... 1 more';
  const PRIVATE =
    'Traceback (most recent call last):\n  File "a.py", line 9, in open\n  File "a.py", line 3, in __parse\nTorn';
  const LOGGED =
    'FATAL cannot start\njava.lang.Error\n\tat Db.relay(Db.java:9)\nCaused by: Torn\n\tat Log.load(Log.java:4)';

  it.each([
    [
      WRAPPED,
      'Log.load < Db.relay',
      { signature: 'crash at Db.java', function: 'Db.relay', stack: 'Db.relay < Log.load' },
    ],
    [PRIVATE, '__parse < open', { signature: 'crash at a.py', function: 'open' }],
    [LOGGED, 'Log.load', { signature: 'fatal-exit: sh', stack: 'Db.relay < Log.load' }],
  ])('%j', async (REPORT, stack, former) => {
    const command = ['sh', '-c', '[ -e once ] || { : >once; sleep 0.3; echo "$REPORT" >&2; exit 1; }; exec sleep 99'];
    const limits = { faults: [], durationMs: 1_000, requireWork: false, finalRestart: false };
    const system = await systemOf(
      defineSystem({ root: scratch(), services: { db: { command, env: { REPORT } } }, ...limits }),
    );
    const { result } = await runSeed(system, 1, false);
    const [failure] = failuresOf(system, result);
    expect(failure!.key.stack ?? failure!.key.function).toBe(stack);
    const stored = { ...former, signature: `INV-NO-EXCEPTION @ ${former.signature}` };
    const entries = [stored, { ...stored, stack: 'Db.other' }];
    expect(entries.map((each) => accepts({ ...each, scenario: failure!.key.scenario }, failure!))).toEqual([
      true,
      false,
    ]);
    expect(soughtFinding(result, withSignatureRead({ ...stored, scenario: failure!.key.scenario }))).toBe(
      failure!.finding,
    );
  });
});
