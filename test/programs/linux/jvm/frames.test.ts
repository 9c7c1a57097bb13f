import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { accepts, failuresOf } from '../../../../src/campaign/known-failures/failure-key.ts';
import { runHere, systemOf } from '../../../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../../../src/library/node.ts';
import { wantFormerNames } from '../../../../src/plan/former-names/wanted.ts';
import { ACCESS, lineAt } from '../../../../src/programs/linux/jvm/classes.ts';
import type { JavaFrame } from '../../../../src/programs/linux/jvm/frames.ts';
import { jvmOf } from '../../../../src/programs/linux/jvm/jvm.ts';
import { Vm } from '../../../../src/programs/linux/jvm/vm.ts';
import type { Thread } from '../../../../src/programs/linux/tasks/tasks.ts';
import { REGISTER } from '../../../../src/programs/linux/tracing/tracee.ts';
import { JavaStacks } from '../../../../src/system/code/java/java-stacks.ts';
import { OwnClasses } from '../../../../src/system/code/java/own-classes.ts';
import type { SystemDefinition } from '../../../../src/system/definition/programs.ts';
import { REPETITION, sweep } from '../../../support/sweep.ts';
import { FIXTURES, lineOf } from '../code/kit.ts';
import { IDLE } from '../kit.ts';
import { lightKvStore } from '../kv-store.ts';
import { JDKS, javaFolder, toolOf } from './kit.ts';

// Some cases match the names that earlier releases have stored.
wantFormerNames();

const root = javaFolder('Truth.java', 'Snapshots.java', 'Files.java', 'Rewriter.java', 'Deadlock.java');
const TIME = { timeout: 600_000 };
const HIDDEN_FRAMES = ['-XX:+UnlockDiagnosticVMOptions', '-XX:+ShowHiddenFrames'];
const COMPILERS = {
  C1: ['-XX:CompileThresholdScaling=1'],
  'C2 and G1': ['-XX:+TieredCompilation', '-XX:CompileThresholdScaling=0.5', '-XX:+UseG1GC'],
};

afterEach(() => vi.restoreAllMocks());

const defined = (service: object, more: Partial<SystemDefinition> = {}) =>
  defineSystem({
    root,
    services: { db: service as never },
    faults: [],
    durationMs: 1_000,
    finalRestart: false,
    requireWork: false,
    ...more,
  });

function printedAs({ method: { holder, name, lines, flags }, bci }: JavaFrame): string {
  const line = flags & ACCESS.native ? -2 : lineAt(lines, bci);
  return `${holder.name.replace('+0x', '/0x')}.${name}(${holder.file || null}:${line})`;
}

/** The stack that a thread is writing, and the same part of the one that firedrill reads. */
function bothStacks(thread: Thread) {
  const { tracee } = thread;
  const text = thread.call === 1 ? tracee.memory.peek(tracee.get(REGISTER.rsi), tracee.get(REGISTER.rdx)) : '';
  const [word, ...printed] = text.toString().trim().split(' ');
  if (word !== 'TRUTH') return [];
  const { frames, isWhole } = jvmOf(thread.process)!.stackOf(thread);
  return [{ printed, isWhole, frames: frames.slice(frames.findIndex(({ method }) => method.name === 'tell')) }];
}

const CASES = JDKS.flatMap((jdk) => Object.keys(COMPILERS).map((compiler) => ({ ...jdk, compiler })));

it.each(CASES.slice(0, sweep(1, CASES.length)))(
  'Java $release with $compiler prints the walked stacks',
  TIME,
  async (jdk) => {
    const rounds = sweep(20, 120);
    const command = [
      toolOf(jdk),
      '-Xmx64m',
      ...HIDDEN_FRAMES,
      ...COMPILERS[jdk.compiler],
      '-cp',
      'classes',
      'Truth',
      `${rounds}`,
    ];
    const system = await systemOf(defined({ command }));
    const stacks: ReturnType<typeof bothStacks> = [];
    vi.spyOn(JavaStacks.prototype, 'stackOf').mockImplementation((thread) => {
      stacks.push(...bothStacks(thread));
      return [];
    });
    const { subject } = await runHere(system, system.draw(1), true);
    expect(subject.evidence.logs(0)).toEqual(['done']);
    const { platform = [], virtual = [] } = Object.groupBy(stacks, ({ printed }) =>
      printed.join().includes('VirtualThread') ? 'virtual' : 'platform',
    );
    expect([platform.length, virtual.length]).toEqual([11 * rounds + 1, jdk.release >= 21 ? 22 : 0]);
    for (const { printed, frames, isWhole } of platform)
      expect([frames.map(printedAs), isWhole]).toEqual([printed, true]);
    for (const { printed, frames, isWhole } of virtual) {
      expect(frames.length).toBeGreaterThan(5);
      expect(frames.map(printedAs)).toEqual(isWhole ? printed : printed.slice(0, frames.length));
    }
    const kinds = platform.flatMap(({ frames }) =>
      frames.map(({ compiled, base }, at) =>
        !compiled ? 'interpreted' : base === frames[at + 1]?.base ? 'inlined' : 'compiled',
      ),
    );
    expect(new Set(kinds)).toEqual(new Set(['interpreted', 'inlined', 'compiled']));
  },
);

describe('the methods of a store', () => {
  const command = [toolOf(JDKS[0]!), '-cp', 'classes', 'org.acme.Snapshots'];
  const wordsOf = ({ result }: Awaited<ReturnType<typeof runHere>>): string[] =>
    result.facts!.sites!.map(({ words }) => words).filter((words) => words.startsWith('write'));

  it('name its steps and its sites', TIME, async () => {
    const system = await systemOf(defined({ command, packages: ['org.library'] }, { faults: ['process.crash'] }));
    const plan = { ...system.draw(1), faults: [] };
    const now = await runHere(system, plan, true);
    expect(wordsOf(now)).toEqual([
      'write of snapshot.* in Snapshots.take < main',
      'write of snapshot.* in Files.save < Snapshots.install < main',
    ]);
    const write = now.records.findLast(({ event }) => event?.type === 'write')!;
    expect(write.event).toMatchObject({
      stack: [
        { name: 'Files.save', source: `Files.java:${lineOf('java/Files.java', '// save')}` },
        { name: 'Snapshots.install', source: `Snapshots.java:${lineOf('java/Snapshots.java', '// install')}` },
        { name: 'Snapshots.main' },
      ],
    });
  });

  it('name its exit', TIME, async () => {
    const system = await systemOf(defined({ command: [...command, 'exit'] }, { durationMs: 1_000, timeoutMs: 1_000 }));
    const { result } = await runHere(system, system.draw(1), false);
    expect(result.findings[0]!.args, JSON.stringify(result.findings)).toMatchObject({
      crashStack: 'Snapshots.giveUp\nSnapshots.main',
    });
  });

  it('are missing after one notice if the JVM is of another release', { ...TIME, ...REPETITION }, async () => {
    const { int } = Vm.prototype;
    vi.spyOn(Vm.prototype, 'int').mockImplementation(function (this: Vm, address) {
      return address === this.static('Abstract_VM_Version._vm_major_version') ? 99 : int.call(this, address);
    });
    const system = await systemOf(defined({ command }, { faults: ['process.crash'] }));
    const run = await runHere(system, system.draw(1), true);
    expect(run.result.facts!.caveats).toMatchObject([{ sentence: expect.stringContaining('because it is Java 99') }]);
    expect(wordsOf(run)).toEqual(['write of snapshot.*, after the open of snapshot.*']);
  });
});

it('the threads of a program that hangs show where they wait', TIME, async () => {
  const clients = { user: { command: [toolOf(JDKS[0]!), '-cp', 'classes', 'Deadlock'] } };
  const system = await systemOf(defineSystem({ root, services: { idle: IDLE }, clients, faults: [], timeoutMs: 500 }));
  const { records } = await runHere(system, system.draw(1), true);
  const waiters = records.flatMap(({ event }) => (event?.type === 'waits' ? event.waiters : []));
  expect(waiters.map(({ stack, isAtLock }) => [stack[0]!.name, isAtLock])).toEqual([
    ['Deadlock.main', false],
    ['Deadlock.forward', true],
    ['Deadlock.backward', true],
  ]);
});

it('a failure that was accepted by a site without methods stays accepted', TIME, async () => {
  execFileSync('cc', ['-w', '-o', join(root, 'adapter'), join(FIXTURES, 'c/kv-adapter.c')]);
  const store = lightKvStore(root, '');
  const system = await systemOf(
    defineSystem({
      ...store,
      services: { n1: { command: [toolOf(JDKS[0]!), '-Xmx32m', '-cp', 'classes', 'Rewriter'] } },
      workload: { ...store.workload, everyMs: 50 },
      faults: ['process.crash'],
      finalRestart: false,
    }),
  );
  const drawn = system.draw(1);
  const { facts } = (await runHere(system, { ...drawn, faults: [] }, false)).result;
  const site = facts!.sites!.find(({ words }) => words.startsWith('write'))!.id;
  const crash = {
    label: 'crash',
    kind: 'process.crash-in-call',
    trigger: { kind: 'at', atUs: 0 },
    target: { kind: 'hosts', hosts: [0] },
    durationUs: 0,
    params: { site, nth: 3 },
  } as const;
  const [failure] = failuresOf(system, (await runHere(system, { ...drawn, faults: [crash] }, false)).result);
  expect(failure!.key.needs).toEqual(['a crash at the write of store in Rewriter.save < answer < serve']);
  const isAccepted = (before: string) =>
    accepts({ ...failure!.key, needs: [`a crash at the write of store, after the ${before} of store`] }, failure!);
  expect([isAccepted('open'), isAccepted('fsync')]).toEqual([true, false]);
});

describe('the own classes', () => {
  it.each([
    ['org.acme.Main', [], 'org.acme.log.Segment', 'own'],
    ['org.acme.Main', [], 'org.acmeplus.Segment', 'library'],
    ['org.apache.zookeeper.server.Main', [], 'org.apache.jute.Record', 'library'],
    ['kafka.Kafka', ['org/apache/kafka/*'], 'org.apache.kafka.raft.Client', 'own'],
    ['kv.Main', ['org.apache.ratis'], 'org.apache.ratis.thirdparty.com.google.Parser', 'library'],
    ['kv.Main', ['org.apache.ratis'], 'org.apache.ratis.thirdparty.io.netty.Channel', 'plumbing'],
    ['kv.Main', ['io.netty'], 'io.netty.Channel', 'own'],
    ['Main', [], 'Log$Entry', 'own'],
    ['Main', [], 'Main$$Lambda$1+0x0800', 'runtime'],
    [undefined, [], 'org.acme.Segment', 'own'],
    [undefined, [], 'java.util.Map', 'runtime'],
  ])('of %s with the packages %j: %s is %s', (main, packages, name, origin) => {
    expect(new OwnClasses(main, packages).originOf(name)).toBe(origin);
  });
});
