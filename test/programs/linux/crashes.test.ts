import { describe, expect, it } from 'vitest';
import { deriversOfStrategy } from '../../../src/campaign/search/derivers.ts';
import { runSeed, systemOf } from '../../../src/commands/explore/seeds.ts';
import { validateFault } from '../../../src/faults/kinds.ts';
import { defineSystem, explore, replay, type World } from '../../../src/library/node.ts';
import { runOn } from '../../../src/system/prepare/system.ts';
import { searchOf } from '../../campaign/searches.ts';
import { firedrillIn } from '../../support/firedrill.ts';
import { inProcess } from '../../support/in-process.ts';
import { scratch } from '../../support/scratch.ts';
import { REPETITION } from '../../support/sweep.ts';
import { userProject } from '../../support/user-project.ts';
import { compiled } from './kit.ts';

const root = compiled({ cases: ['cases.c'] });

/** A service that runs the script in its first life only. */
function system(script: string, more: object = {}) {
  const db = { command: ['sh', '-c', `[ -e once ] || { : >once; ${script}; }; exec sleep 999`] };
  return defineSystem({ root, services: { db }, faults: [], durationMs: 20_000, requireWork: false, ...more });
}

const prints = (text: string): string => `printf '%s\\n' '${text.replaceAll("'", "'\\''")}'`;
const failedWith = (text: string) => ({ verdict: 'failed', reason: expect.stringContaining(text) });
const PASSED = { verdict: 'passed' };
const RUST_PANIC = prints("thread 'wal' panicked at src/wal.rs:7:9:\ngap");

describe('a process that lives on', () => {
  it.each([
    [RUST_PANIC, 'crash at src/wal.rs:7'],
    [prints('Exception in thread "Sync-1" Gap\n\tat Log.add(Log.java:4)'), 'crash at Log.java:4'],
    [prints('Exception in thread T:\nTraceback (most recent call last):\n  File "a.py", line 2\nGap'), 'error: Gap'],
    [prints('10:00:00 http: panic serving 10.0.0.2:4000: gap'), 'panic serving'],
    [prints('\u001b[31m==7==ERROR: AddressSanitizer: heap-use-after-free'), 'heap-use-after-free'],
    [prints('log.c:3:9: runtime error: signed integer overflow'), 'crash at log.c:3'],
    [`sleep 15; ${prints('panic: connection reset')}`, 'connection reset'],
    ['./cases crash', 'SIGSEGV'],
  ])('fails the run after %j', async (script, reason) => {
    expect(await replay(system(script), 1)).toMatchObject(failedWith(reason));
  });

  it('fails it also when a fault kills it right after its panic', async () => {
    const strikes = [{ fault: 'host.power-loss', host: 'db', atMs: 1_050 }];
    expect(await replay(system(`sleep 1; ${RUST_PANIC}`, { strikes }), 1)).toMatchObject(failedWith('gap'));
  });

  it('may log errors that it has handled', async () => {
    const script = prints('FATAL: no such role\nTraceback (most recent call last):\nKeyError');
    expect(await replay(system(script), 1)).toMatchObject(PASSED);
  });
});

it.each([
  [prints('hash mismatch'), { logLines: { fatal: [/mismatch/g] } }, failedWith('hash mismatch')],
  [prints('hash mismatch'), { logLines: { fatal: [/mismatch/], harmless: [/hash/] } }, PASSED],
  [RUST_PANIC, { logLines: { harmless: [/gap/] } }, PASSED],
  [`echo panic: known; ${RUST_PANIC}`, { logLines: { harmless: [/known/] } }, failedWith('gap')],
  ['echo panic: known; exec ./cases crash', { logLines: { harmless: [/known/] } }, failedWith('SIGSEGV')],
  [`${RUST_PANIC}; ${RUST_PANIC}; kill -ABRT $$`, { logLines: { harmless: [/gap/] } }, PASSED],
  ['echo panic: known; echo FATAL gap; exit 1', { logLines: { harmless: [/known/] } }, failedWith('gap')],
  ['echo reloading; exit 1', { logLines: { harmless: [/reloading/] } }, PASSED],
  [RUST_PANIC, { failOnCrash: 'none' }, PASSED],
  ['exit 1', { failOnCrash: 'none' }, PASSED],
])('the user decides about %j with %o', async (script, settings, expected) => {
  expect(await replay(system(script, settings), 1)).toMatchObject(expected);
});

it.each([
  ['echo frozen; echo frozen; sleep 1; echo waits', ['start', 'frozen', 'frozen', 'waits', 'start']],
  ['trap "" TERM; echo frozen', ['start', 'frozen', 'start']],
  ['echo frozen; exit 0', ['start', 'frozen', 'start']],
  ['echo fine', ['start', 'fine']],
])('logLines.restart ends only the life that has printed the line: %j', async (script, expected) => {
  const command = ['sh', '-c', `echo start; [ -e once ] || { : >once; ${script}; }; exec sleep 999`];
  let lines: readonly string[] = [];
  const settings = {
    services: { db: { command, restart: 'always' } },
    logLines: { restart: [/frozen/] },
    finalRestart: false,
    atEnd: ({ logs }: World) => void (lines = logs('db')),
  };
  expect(await replay(system('', settings), 1)).toMatchObject(PASSED);
  expect(lines).toEqual(expected);
});

describe('an exit with an error code, after which the service stays up', () => {
  const paused = { strikes: [{ fault: 'process.pause', host: 'db', atMs: 200, forMs: 300 }] };

  it.each([
    ['giving up', {}, failedWith('giving up')],
    ['n2: connection refused', {}, failedWith('refused')],
    ['disk I/O error', {}, failedWith('disk I/O error')],
    ['F20260206 10:00:01 log.cc:3] gap', paused, failedWith('gap')],
    ['giving up', paused, failedWith('givesUp: [/giving up/]')],
    ['giving up', { ...paused, logLines: { givesUp: [/giving up/] } }, PASSED],
    ['FATAL gap; sleep 3', paused, failedWith('gap')],
    ['FATAL lost the lease', paused, failedWith('lease')],
    ['FATAL lost the lease', { ...paused, logLines: { givesUp: [/lease/] } }, PASSED],
    ['FATAL lost the lease', { logLines: { givesUp: [/lease/] } }, failedWith('lease')],
    ['FATAL gap in the joint configuration', paused, failedWith('gap')],
    ['FATAL gap: connection refused', paused, failedWith('gap')],
    ['java.lang.NullPointerException; echo exiting', paused, failedWith('exiting')],
    ['FATAL two owners hold the lock', paused, failedWith('two owners')],
    ['FATAL entry 7 differs from that of the quorum', paused, failedWith('differs')],
    ['giving up', { ...paused, failOnCrash: 'any' }, failedWith('giving up')],
    ['FATAL commit 9 is past the log', paused, failedWith('past the log')],
  ])('after the line %j with %j', async (line, settings, expected) => {
    expect(await replay(system(`sleep 1; echo ${line}; exit 1`, settings), 1)).toMatchObject(expected);
  });
});

it.each([
  [1, 'failed'],
  [20, 'passed'],
])('an exit at 40 s, after a fault that a mark has ended at %i s, has %s', async (endSeconds, verdict) => {
  const strikes = [
    { fault: 'disk.full', host: 'db', atMs: 200, forMs: 30_000 },
    { fault: 'process.pause', host: 'db', atMs: 500, forMs: 1 },
  ];
  const tested = await systemOf(
    system('sleep 40; echo too little disk space; exit 1', {
      strikes,
      durationMs: 45_000,
      logLines: { givesUp: [/space/] },
    }),
  );
  const { plan } = (await runSeed(tested, 1, false)).result;
  const mark = `struck:${plan.faults[1]!.label}`;
  const endsOn = { kind: 'on', mark, nth: 1, host: -1, delayUs: endSeconds * 1e6 } as const;
  const faults = [{ ...plan.faults[0]!, endsOn }, plan.faults[1]!];
  const { result } = await runOn(tested, { ...plan, faults }, { recording: false });
  expect([result.verdict, result.faultsFired.length]).toEqual([verdict, 2]);
});

it.each([
  ['FATAL the index is corrupt', failedWith('corrupt')],
  ['FATAL the index is corrupt, stopping', failedWith('corrupt')],
  ['FATAL http: Server closed', PASSED],
])('an exit after SIGTERM with the line %j', async (line, expected) => {
  const strikes = [{ fault: 'process.terminate', host: 'db', atMs: 500 }];
  const script = `trap 'echo ${line}; exit 1' TERM; sleep 9 & wait`;
  expect(await replay(system(script, { strikes }), 1)).toMatchObject(expected);
});

describe('after a disk error', () => {
  const strikes = [{ fault: 'disk.full', host: 'db', atMs: 200, forMs: 300 }];
  const logLines = { givesUp: [/cannot save/] };
  const afterError = (script: string) =>
    system(`sleep 0.3; head -c 9000 /dev/zero >wal 2>&- || { ${script}; }`, { strikes, logLines });

  it.each([
    ['kill -ABRT $$', failedWith('SIGABRT')],
    ['echo write: No space left on device; kill -ABRT $$', PASSED],
    ['echo got ENOSPC in a write; echo shutting down; exit 1', PASSED],
    ['echo Error: cannot write; echo; echo Caused by:; echo "  No space left on device"; exit 1', PASSED],
    ['echo the journal is gone; exit 1', PASSED],
    ['exit 7', PASSED],
    ['sleep 9; echo the journal is gone; exit 1', failedWith('journal is gone')],
    ['request=$(echo next); echo the journal is gone; exit 1', failedWith('givesUp: [/the journal is gone/]')],
    [
      'echo write: No space left on device; request=$(echo next); echo commit 7 is out of range; exit 1',
      failedWith('out of range'),
    ],
    ['echo write: No space left on device; sleep 0.1; request=$(echo next); exit 1', failedWith('exits with 1$/]')],
    [
      'echo write: No space left on device; sleep 0.1; request=$(echo next); kill -ABRT $$',
      failedWith('dies of SIGABRT/]'),
    ],
    ['echo write: No space left on device; kill -PIPE $$', failedWith('dies of SIGPIPE$/]')],
    ['echo cannot save; kill -ABRT $$', PASSED],
    ['echo AssertionError: gap; exit 1', failedWith('gap')],
    [
      'echo write: No space left on device; echo "db: db.c:8: cancel: Assertion ok failed."; kill -ABRT $$',
      failedWith('Assertion ok'),
    ],
    [
      'echo java.io.IOException: No space left on device; echo INFO audit is off; echo "ERROR [main] - Exiting JVM with code 1"; exit 1',
      PASSED,
    ],
    ['echo ERROR cannot save; echo INFO closing the log; exit 1', PASSED],
    ['echo panic: gap; exit 2', failedWith('givesUp: [/panic: gap/]')],
    ['echo ERROR cannot save; sleep 0.1; request=$(echo next); echo INFO closed the log; exit 1', PASSED],
    ['echo FATAL cannot save; exit 1', PASSED],
    ['sleep 9; echo panic: no space left on device; exit 2', PASSED],
    ['sleep 9; echo panic: gap; exit 2', failedWith('gap')],
    ['sleep 9; echo panic: gap since the disk is full; exit 2', failedWith('gap')],
    [RUST_PANIC, failedWith('gap')],
    ['sleep 9; echo panic: database or disk is full; exit 2', PASSED],
    ['echo db got signal 11; echo please report this; exit 2', failedWith('signal 11')],
    ['echo panic: assignment to entry in nil map; exit 2', failedWith('nil map')],
    ['echo corrupted double-linked list; kill -ABRT $$', failedWith('corrupted')],
    ['exec ./cases quiet_crash', failedWith('SIGSEGV')],
    ['exec ./cases crash', failedWith('SIGSEGV')],
    ['echo panic: runtime error: invalid memory address or nil pointer dereference; exit 2', failedWith('nil')],
  ])('%j', async (script, expected) => {
    expect(await replay(afterError(script), 1)).toMatchObject(expected);
  });

  it('the summary counts the crashes that were excused', async () => {
    const { exercised } = await explore(afterError('echo panic: cannot save; exit 2'), { seeds: 2 });
    expect(exercised.lines).toContain('Excused crashes: 2 after a disk error');
    expect(exercised.lines).toContain('  2 after a disk error: panic: cannot save');
  });

  it('a campaign lists and saves each panic of a library once, whatever its thread', async () => {
    const file =
      '/home/ci/.cargo/registry/src/index.crates.io-1949cf8c6b5b557f/paxos-0.2.4/src/node/roles/voter/log.rs';
    const service = (thread: number, verb: string) => {
      const line = `thread 'main' (${thread}) panicked at ${file}:9:5: cannot ${verb} (ENOSPC):${' no room'.repeat(30)}`;
      const script = `sleep 0.3; head -c 9000 /dev/zero >wal 2>&- || { echo "${line}"; exit 101; }; sleep 999`;
      return { command: ['sh', '-c', script] };
    };
    const services = { a: service(7, 'append'), b: service(1400000, 'append'), c: service(7, 'vote') };
    const onAll = Object.keys(services).map((host) => ({ ...strikes[0], host }));
    const definition = { services, faults: [], strikes: onAll, requireWork: false };
    const config = `import { defineSystem } from 'firedrill/node'; export default defineSystem(${JSON.stringify(definition)});`;
    const folder = userProject({ 'firedrill.config.js': config });
    const { exercised, excusedBundles } = JSON.parse(
      (await inProcess(folder, 'fuzz', '--seeds', '1', '--jobs', '1', '--json')).out,
    );
    expect(exercised.excusedLines).toMatchObject([
      { count: 2, line: expect.stringMatching(/ at paxos-0.2.4\/src.*cannot append.* (no|room) \.\.\.$/) },
      { count: 1, line: expect.stringContaining('cannot vote') },
    ]);
    expect(excusedBundles).toEqual([expect.any(String), excusedBundles[0].replace('.json', '-2.json')]);
  });

  it('a campaign saves one run that shows such a crash', REPETITION, () => {
    const script =
      'sleep 0.3; head -c 9000 /dev/zero >wal 2>&- || { echo panic: cannot save ../wal: ENOSPC; exit 2; }; sleep 999';
    const definition = { services: { db: { command: ['sh', '-c', script] } }, faults: [], strikes, requireWork: false };
    const config = `import { defineSystem } from 'firedrill/node'; export default defineSystem(${JSON.stringify(definition)});`;
    const folder = userProject({ 'firedrill.config.js': config });
    const found = firedrillIn(folder, 'fuzz', '--seeds', '2', '--jobs', '1', '--json');
    const bundle = 'reports/excused/panic-cannot-save-wal-enospc.json';
    expect([found.code, JSON.parse(found.out).excusedBundles], found.err).toEqual([0, [bundle]]);
    expect(firedrillIn(folder, 'replay', bundle, '--logs').out).toMatch(/disk\.full.*panic: cannot save.*reproduced/s);
  });
});

describe('a refused system call', () => {
  const afterCall = (script: string) => replay(system(`./cases unknown_calls; ${script}`), 1);

  it.each(['echo panic: unsupported record type; exit 2', 'sleep 0.05; kill -ABRT $$'])(
    'is not blamed for %j',
    async (script) => expect(await afterCall(script)).toMatchObject(failedWith('crash at')),
  );

  it.each([
    ['run', 'db-swarm', '--seed', '1'],
    ['gate', '--commit', 'a'],
  ])('is named by %s', async (...words) => {
    const db = { command: ['sh', '-c', './cases unknown_calls; sleep 999'] };
    const definition = {
      name: 'db',
      root,
      services: { db },
      faults: ['process.pause'],
      durationMs: 200,
      requireWork: false,
    };
    const folder = userProject({
      'firedrill.config.js': `import { defineSystem } from 'firedrill/node'; export default defineSystem(${JSON.stringify(definition)});`,
      'firedrill.gate.yaml': '{version: 1, name: test, random: {seeds: 1}}',
    });
    expect((await inProcess(folder, ...words, '--jobs', '1')).err).toContain(
      'got an error for these calls and went on',
    );
  });

  it('is blamed if the program names its error', async () => {
    await expect(afterCall('echo panic: function not implemented; exit 2')).rejects.toThrow(/is not simulated/);
  });
});

it('a service whose every recovery fails after two seconds is not back', async () => {
  const db = { command: ['sh', '-c', '[ -e once ] && sleep 2 && exit 1; : >once; exec sleep 999'] };
  const strikes = [{ fault: 'process.crash', host: 'db', atMs: 500 }];
  const defined = system('', { services: { db }, strikes, durationMs: 4_000, timeoutMs: 10_000 });
  expect(await replay(defined, 1)).toMatchObject(failedWith('service-stays-down'));
});

it('a failure of the run without faults is reported with a bundle, although every seed passes', async () => {
  const defined = system(':', {
    strikes: [{ fault: 'process.crash', host: 'db', atMs: 500 }],
    atEnd: ({ touched, fail }) => touched('db') || fail('only without faults'),
  });
  await expect(explore(defined, { seeds: 1, reports: scratch() })).rejects.toMatchObject({
    failures: [{ failure: 'only without faults', bundle: expect.stringMatching(/\.json$/) }],
  });
});

it('the steps of a node that stays down show the mildest fault, the restart, a readable error and the exit', async () => {
  const fields = { message: 'cannot join', error: 'already a member' };
  const line = `\u001b[2m${JSON.stringify({ timestamp: '10:00:00', target: 'raft', fields, level: 'error' })}\u001b[0m`;
  const chatter = 'for word in a b c d e f g h i j k l; do echo n1 is down: $word; done';
  const script = `[ -e once ] && { ${prints(line)}; exit 1; }; : >once; sync; ${chatter}; exec sleep 999`;
  const defined = system('', {
    services: { db: { command: ['sh', '-c', script], restartMs: 1_000 } },
    strikes: [{ fault: 'host.power-loss', host: 'db', atMs: 500 }],
    finalRestart: false,
    durationMs: 2_000,
    timeoutMs: 2_000,
  });
  const { message } = await explore(defined, { seeds: 1, shrinkRuns: 8, shrinkMs: 180_000, reports: scratch() }).catch(
    (error) => error,
  );
  expect(message).toMatch(
    /process.terminate.*fails with exit code 1: "ERROR cannot join: already a member target=raft.*exits with 1/s,
  );
  expect(message).not.toMatch(/power|n1 is down|\[2m|timestamp/);
});

it.each(['chmod', 'utime'])('a generated kill inside a call of %s takes effect', async (call) => {
  const script = 'while sleep 0.2; do touch -c once; chmod 600 once; done';
  const prepared = await systemOf(system(script, { faults: ['process.crash'], durationMs: 1_000 }));
  const search = searchOf(prepared, 1, 2, deriversOfStrategy(prepared, 'crash-points'));
  const calls: unknown[] = [];
  for (let slot = search.next(); slot !== undefined && !calls.includes(call); slot = search.next()) {
    const { result } = await runOn(prepared, search.planOf(slot), { recording: false });
    search.report(slot, result);
    const fired = result.plan.faults.filter(({ label }) => result.faultsFired.includes(label));
    for (const fault of fired) expect(validateFault(fault, prepared.faults)).toBeNull();
    calls.push(...fired.map(({ params }) => params['call']));
  }
  expect(calls).toContain(call);
});
