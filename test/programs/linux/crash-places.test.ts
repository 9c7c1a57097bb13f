import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { accepts, failuresOf, withSignatureRead } from '../../../src/campaign/known-failures/failure-key.ts';
import { sortOf } from '../../../src/campaign/known-failures/identity/sort.ts';
import { soughtFinding } from '../../../src/campaign/reduce/retest/sought.ts';
import { keepPlanOf } from '../../../src/cli/keep-plan.ts';
import { runSeed, systemOf } from '../../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../../src/library/node.ts';
import { wantFormerNames } from '../../../src/plan/former-names/wanted.ts';
import { ownPlaceOf } from '../../../src/programs/linux/crash-place.ts';
import { crashIn, exitIn } from '../../../src/programs/linux/last-words.ts';
import { refusalIn } from '../../../src/programs/linux/usage-text.ts';
import { scratch } from '../../support/scratch.ts';
import { compiled } from './kit.ts';

// Some cases match the names that earlier releases have stored.
wantFormerNames();

const root = compiled({
  server: ['-s', 'packaged.c'],
  parent: ['-g', 'two-crashes.c'],
  'libpackaged.so': ['-O0', '-s', '-shared', '-fPIC', '-DLIBRARY', 'packaged.c'],
});
const SHORT = { faults: [], durationMs: 1_000, requireWork: false, finalRestart: false };
const ENDING = { code: 1, signal: '' };
const USAGE = 'Usage:\n  db [flags]\n\nFlags:\n  -h, --help   help for db';

async function failureOf(command: string[]) {
  const system = await systemOf(defineSystem({ root, services: { db: { command } }, ...SHORT }));
  const { result } = await runSeed(system, 1, false);
  return { ...failuresOf(system, result)[0]!, result };
}

describe('a crash in a stripped library', () => {
  it.each([
    ['log_append', /^log_append$/],
    ['in_libc', /^in_libc$/],
    ['bad_call', /^bad_call$/],
    ['unexported', /^libpackaged\.so\+0x\w+ < unexported$/],
  ])('has a place that does not depend on the build of its caller: %s', async (bug, stack) => {
    const { key } = await failureOf(['./server', bug]);
    expect(key.signature).toBe('INV-NO-EXCEPTION @ crash at libpackaged.so');
    expect(key.stack ?? key.function).toMatch(stack);
    expect(sortOf(withSignatureRead(key))).toBe('crash');
  });

  it('is the same behind a start script, and still has the name that was stored for it', async () => {
    const failure = await failureOf(['sh', '-c', './server unexported; exit $?']);
    expect(failure.key).toEqual((await failureOf(['./server', 'unexported'])).key);
    const [property, signature] = ['INV-NO-EXCEPTION', 'INV-NO-EXCEPTION @ crash at sh'];
    expect(accepts({ scenario: failure.key.scenario, signature, message: 'SIGSEGV' }, failure)).toBe(true);
    expect(soughtFinding(failure.result, { property, site: 'crash at sh' })).toBe(failure.finding);
    const ofOtherBuild = { property, site: failure.finding.site, function: 'libpackaged.so+0x1' };
    expect(soughtFinding(failure.result, ofOtherBuild)).toBe(failure.finding);
  });
});

it("an assertion about a child's crash has the stacks of both processes, and keeps the key of the first", async () => {
  const { key, finding } = await failureOf(['./parent']);
  expect(finding.args).toMatchObject({ crashStack: 'write_snapshot\nmain', reporterStack: 'poll_snapshot\nmain' });
  expect(key.function).toBe('write_snapshot');
  expect((await failureOf(['./server', 'log_append'])).finding.args).not.toHaveProperty('reporterStack');
});

const inGo = (...calls: string[]): string =>
  `panic: gap\n${calls.map((call, at) => `x.org/db/${call}(0x1)\n\t/db/src/f${at}.go:7 +0x1`).join('\n')}`;

it.each([
  [inGo('logger.(*sink).emit', 'logger.(*sink).Panicf', 'raft.must', 'raft.commit'), 'src/f3.go:7', 'raft.commit'],
  [inGo('raft.must[...]', 'raft.commit'), 'src/f1.go:7', 'raft.commit'],
  [inGo('raft.fatalf.func1', 'raft.dieIf', 'raft.commit'), 'src/f2.go:7', 'raft.commit'],
  [inGo('zerolog.(*Event).Msg', 'raft.commit').replace('src/f0', 'zerolog@v1.3.0/event'), 'src/f1.go:7', 'raft.commit'],
  [inGo('log.(*Log).checkpoint', 'raft.commit'), 'src/f0.go:7', 'log.(*Log).checkpoint < raft.commit'],
  ['Exception in thread "a" Gap\n\tat Util.fatal(Util.java:2)\n\tat Log.add(Log.java:4)', 'Log.java:4', 'Log.add'],
  ['Traceback (most recent\n  File "a.py", line 2, in add\n  File "u.py", line 9, in die\nGap', 'a.py:2', 'add'],
  ["thread 'a' panicked at src/util.rs:3:9:\ngap", 'src/wal.rs:8', 'db::wal::cut'],
])('the place of %j is %s', (report, site, inFunction) => {
  const own = [
    { name: 'db::util::fatal', source: 'src/util.rs:3' },
    { name: 'db::wal::cut', source: 'src/wal.rs:8' },
  ];
  expect(ownPlaceOf(crashIn(report.split('\n'), ENDING)!, own, undefined, '')).toMatchObject({ site, inFunction });
});

it.each([
  [`Error: it is locked\n${USAGE}`, 'Error: it is locked', false],
  [`Error: it is locked\n${USAGE}\nThe manual is at x.org.`, 'Error: it is locked', false],
  [`${USAGE}\n2026/02/06 10:00:00 it is locked`, '2026/02/06 10:00:00 it is locked', false],
  ["db: it is locked\nTry 'db --help' for more information.", 'db: it is locked', false],
  [`Error: write: invalid argument\n${USAGE}`, 'Error: write: invalid argument', false],
  [`Error: required flag(s) "dir" not set\n${USAGE}`, 'Error: required flag(s) "dir" not set', true],
  ['usage: db [-h]\ndb: error: unrecognized arguments: -x', 'db: error: unrecognized arguments: -x', true],
  [`db: it is locked\n${USAGE}\nReport bugs to x.org.`, 'db: it is locked', false],
  ['Error: it is locked\nUSAGE\n  db\nFLAGS\n  -v', 'Error: it is locked', false],
  ['usage: db FOLDER', 'usage: db FOLDER', true],
])('the error in %j is %j', (output, error, isRefusal) => {
  const lines = output.split('\n');
  expect([exitIn(lines, ENDING).error, refusalIn(lines, ENDING, true)]).toEqual([error, isRefusal ? error : undefined]);
});

describe('a command that has started well', () => {
  /** The script runs in the first start of some seeds, and never in the run without faults. */
  const onlyInSeeds = (script: string) => {
    const command = ['sh', '-c', `[ -e once -o {{mode}} = calm ] || { : >once; ${script}; }; exec sleep 99`];
    return defineSystem({ root, services: { db: { command } }, settings: { mode: ['calm', 'odd'] }, ...SHORT });
  };
  async function runOf(script: string) {
    const system = await systemOf(onlyInSeeds(script));
    const seed = [...Array(50).keys()].find((each) => Object.values(system.draw(each).settings ?? {}).includes('odd'))!;
    return failuresOf(system, (await runSeed(system, seed, false)).result)[0]!;
  }

  it.each([
    ['sleep --wrong; exit $?', 'sleep', /unrecognized option/],
    ['no-such-tool; exit $?', 'sh', /not found/],
    ['sleep 9 & echo gone; exit 0', 'sh', /gone/],
  ])('fails the run if it ends with `%s`', async (script, program, message) => {
    const signature = `INV-NO-EXCEPTION @ fatal-exit: ${program}`;
    expect((await runOf(script)).key).toMatchObject({ signature, message: expect.stringMatching(message) });
  });

  it('is still covered by an entry that quotes its usage text', async () => {
    const failure = await runOf(`echo 'Error: it is locked\n${USAGE}'; exit 1`);
    expect(failure.key.message).toBe('Error: it is locked');
    const entry = (line: string) => ({ ...failure.key, message: 'Flags:', lines: ['Usage:', line] });
    expect(['Error: it is locked', 'Error: gap'].map((line) => accepts(entry(line), failure))).toEqual([true, false]);
  });

  it('leaves its plan and its last lines if an error ends the run', async () => {
    const error = await runOf('echo last words; echo { >$ANTITHESIS_SDK_LOCAL_OUTPUT').catch((thrown) => thrown);
    keepPlanOf(error, { name: 'fuzz', options: { reports: scratch() } } as never);
    const [, path] = /db printed: last words\n {2}remedy: .*run --plan (\S+)$/s.exec(error.message)!;
    expect(readFileSync(path!, 'utf8')).toContain('"odd"');
  });
});
