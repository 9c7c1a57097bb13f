import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { systemOf } from '../../../src/commands/explore/seeds.ts';
import { runSystem } from '../../../src/engine/run.ts';
import { defineSystem, replay } from '../../../src/library/node.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { storeOf } from '../../fixtures/linux/storage/system.mjs';
import { scratch } from '../../support/scratch.ts';
import { sweep } from '../../support/sweep.ts';
import { explanationOf } from './code/kit.ts';
import { compiled, IDLE, needs } from './kit.ts';

const HEADER = '/usr/include/liburing.h';
needs(HEADER);
const root = compiled(existsSync(HEADER) ? { ring: ['ring.c', '-luring'] } : {});
const inC = (...words: string[]) => ({ command: ['./ring', ...words] });
const asClient = (test: object) =>
  replay(defineSystem({ root, services: { idle: IDLE }, clients: { test }, faults: [], finalRestart: false }), 1);
const logOf = (ORDER: string, more: object = {}) =>
  defineSystem(storeOf({ ...inC('append_log'), env: { ORDER } }, { root, ...more }));
const onLinux = (...words: string[]) =>
  execFileSync(join(root, 'ring'), words, { cwd: scratch(), encoding: 'utf8', timeout: 20_000 });

/** The simulation follows Linux 6.1, which runs these requests behind a failed fsync, fallocate, rename and unlink. 7.3 cancels them. */
const NOW_CANCELLED = /^(10|14|16|18) nop = -125/gm;

it.for([
  'files',
  'links',
  'waits',
  'sockets',
  'registration',
  'overflow',
  'spins',
  'stray_fields',
  'registration sqpoll',
])('%s prints the same on real Linux and in the simulation', async (line, { skip }) => {
  skip(onLinux('optional') !== '', 'the real kernel has no io_uring');
  const words = line.split(' ');
  const run = await asClient(inC(...words));
  const real = onLinux(...words);
  const expected =
    line === 'links' && Number.parseInt(release(), 10) >= 7 ? real.replace(NOW_CANCELLED, '$1 nop = 0') : real;
  expect(run.logs('test')).toEqual(expected.trimEnd().split('\n'));
  expect(run.unsupported).toEqual([]);
});

it('writes that are not linked complete in every order', async () => {
  const orders = new Set((await asClient(inC('order'))).logs('test'));
  expect([...orders].sort()).toEqual(['123', '132', '213', '231', '312', '321']);
});

it('the probe says what is missing, and the result names its use', async () => {
  const run = await asClient(inC('refused'));
  expect(run.logs('test')).toEqual(['1 0', '1 tee = -22, flags 0']);
  expect(run.unsupported.map(({ what }) => what).sort()).toEqual([
    'io_uring_register with IORING_REGISTER_PERSONALITY',
    'the io_uring operation IORING_OP_TEE',
  ]);
});

it('a definition can turn the ring off', async () => {
  const run = await asClient({ ...inC('optional'), ioUring: false });
  expect([run.logs('test'), run.unsupported]).toEqual([['io_uring_queue_init: Function not implemented'], []]);
  await expect(asClient({ ...inC('files'), ioUring: false })).rejects.toThrow('`ioUring: false`');
});

describe('a log on the ring', () => {
  it('loses a record if its sync is not ordered after its write', async () => {
    const text = await explanationOf(logOf('none'), { seeds: 50 });
    expect(text).toContain('an acknowledged record is lost');
    expect(text).toContain('never synced: a write to log');
  });

  it.each(['link', 'drain'])('keeps its records with a %s', { timeout: 900_000 }, async (order) => {
    expect(await explanationOf(logOf(order), { seeds: sweep(5, 300) })).toBe('passed');
  });

  it('leaves no real descriptor behind after a power loss', async () => {
    const system = logOf('link', { faults: [], strikes: [{ fault: 'host.power-loss', host: 'db', atMs: 300 }] });
    await replay(system, 1);
    const before = readdirSync('/proc/self/fd').length;
    await replay(system, 2);
    expect(readdirSync('/proc/self/fd').length).toBeLessThanOrEqual(before);
  });
});

/** The lines of `--strace` for one run of the log, with these faults. */
async function callsOf(faults: (plan: RunPlan) => RunPlan['faults']): Promise<{ line: string; atUs: number }[]> {
  const strikes = [{ fault: 'thread.delay', host: 'db', atMs: 0, forMs: 900 }];
  const system = await systemOf(logOf('link', { faults: [], strikes }));
  const plan = system.draw(1);
  const calls: { line: string; atUs: number }[] = [];
  runSystem(system, { ...plan, faults: faults(plan) }, { onSystemCall: (line, atUs) => calls.push({ line, atUs }) });
  return calls;
}

it('--strace shows the requests', async () => {
  const lines = (await callsOf(() => [])).map(({ line }) => line).join('\n');
  expect(lines).toContain(
    String.raw`[1000] IORING_OP_WRITE(4</app/log>, "\1\0\0\0", 4, 0, IOSQE_IO_LINK, user_data=0x1) = 4`,
  );
  expect(lines).toContain('[1000] IORING_OP_FSYNC(4</app/log>, 0x1, user_data=0x2) <unfinished ...>');
});

it('--strace gives no result to a request that a kill has prevented', async () => {
  const kill = { kind: 'process.crash-in-call', durationUs: 0, params: { call: 'fsync', when: 'before', nth: 3 } };
  const lines = (await callsOf(({ faults }) => [{ ...faults[0]!, ...kill }])).map(({ line }) => line);
  const before = lines.slice(
    0,
    lines.findIndex((line) => line.endsWith('+++ killed by SIGKILL +++')),
  );
  expect(before.findLast((line) => line.includes('IORING_OP_FSYNC'))).toMatch(/\) = \?$/);
});

it('thread.delay holds up requests for the disk', async () => {
  const params = { calls: 'disk', oneIn: 1, delayUsMax: 100_000 };
  const calls = await callsOf(({ faults }) =>
    faults.map((fault) => ({ ...fault, params: { ...fault.params, ...params } })),
  );
  const simulatedUs = calls.flatMap(({ line, atUs }, index) =>
    /OP_WRITE.* = 4$/.test(line) ? [atUs - calls[index - 1]!.atUs] : [],
  );
  expect(Math.max(...simulatedUs)).toBeGreaterThan(30_000);
});

it('the real Node runs as it does without a ring', async () => {
  const run = await asClient({
    command: [process.execPath, '-e', "fs.promises.writeFile('a', 'b').then(() => console.log('done'))"],
  });
  expect([run.logs('test'), run.unsupported]).toEqual([['done'], []]);
});

describe('fio', () => {
  needs('fio');
  const JOB = '--name=check --ioengine=io_uring --rw=randwrite --size=1m --iodepth=16 --fsync=32 --verify=crc32c';
  const REGISTERED = '--direct=1 --fixedbufs --registerfiles';

  it.each(sweep([REGISTERED], [REGISTERED, '--direct=0', '--nonvectored=0 --force_async=2']))(
    'verifies its data with %s',
    async (flags) => {
      const run = await asClient({ command: `fio ${JOB} ${flags}`.split(' ') });
      expect(run.logs('test').join('\n')).toMatch(/err= 0.*issued rwts: total=256,256,/s);
      expect(run.verdict).toBe('passed');
    },
  );
});
