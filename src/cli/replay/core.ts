import { closeSync, openSync, rmSync } from 'node:fs';
import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { Engine } from '../../engine/engine.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { pendingWords } from '../../plan/named-hosts.ts';
import type { RunResult } from '../../plan/result.ts';
import { shellWord } from '../../plan/shell-word.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';
import { writeCore } from '../../programs/linux/debugging/core-file.ts';
import { CRASH_SIGNALS } from '../../programs/linux/last-words.ts';
import { isInFaultHandler } from '../../programs/linux/tasks/delivery.ts';
import { signalName } from '../../programs/linux/tasks/signals.ts';
import type { Thread } from '../../programs/linux/tasks/tasks.ts';
import { instantText } from '../../report/duration.ts';
import { countText } from '../../report/explain/words.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { requireNewPlace } from './export-files.ts';
import { programsOf, runWith, visitAt } from './moment.ts';

export interface WrittenCore {
  readonly file: string;
  readonly executable: string;
  readonly atUs: Us;
  readonly pid: number;
  readonly threads: number;
  /** Only of a crash: the name of its signal, or `exit`. */
  readonly crash?: string;
}

/** A thread gets a signal that usually means a crash, or its process ends with a signal or an error. */
interface Trouble {
  readonly atUs: Us;
  readonly tid: number;
  readonly signal: number;
  /** Only at the end of the process. */
  readonly exitCode: number | undefined;
  /** Whether it is in the handler of an earlier segmentation fault. */
  readonly isInHandler: boolean;
  readonly isShell: boolean;
}

/** A runtime prints its report between a fault and the end of the process. */
const REPORT_US = SECOND;
/** A run reports a crash at most so long after it. */
const NOTICED_US = 10 * SECOND;
/** Go turns a fault into a panic, and exits with this code. */
const GO_PANIC = 2;
const SHELL = /\/((ba|da)?sh|busybox|tini|dumb-init)$/;

export function checkCoreFile(file: string, node: number | null): void {
  if (node === null) throw new UserError('--core needs a host', 'add --node NAME');
  requireNewPlace('--core', file, 'file');
}

function write(thread: Thread, signal: number, file: string, atUs: Us): WrittenCore {
  let fd: number | undefined;
  try {
    fd = openSync(file, 'wx', 0o600);
    writeCore(thread, signal, fd);
  } catch (error) {
    if (fd !== undefined) rmSync(file);
    if (Object(error).syscall === undefined) throw error;
    throw new UserError(`cannot write ${file}: ${systemReason(error)}`, 'name another file for --core');
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
  const { pid, threads, executable, job } = thread.process;
  return { file, executable: job.tree.loaded.get(executable) ?? executable, atUs, pid, threads: threads.size };
}

export function dumpRunning(engine: Engine, file: string, node: number): WrittenCore {
  const { machines, nowUs } = engine.world;
  const processes = programsOf(engine)?.code.processesOn(node) ?? [];
  // A server has more threads than the script that has started it, or at least it is younger.
  const [thread] = processes.sort((one, other) => one.threads.size - other.threads.size).at(-1)?.threads ?? [];
  if (thread !== undefined) return write(thread, 0, file, nowUs);
  throw new UserError(
    `--core: no Linux program runs on ${machines[node]!.name} at ${instantText(nowUs)} s`,
    'choose another --node or --until; `replay --logs` shows when hosts are up',
  );
}

/** The trouble that began the crash at `endUs`. A handler may exit, abort or fault again, and a script passes an exit on. */
function originOf(troubles: readonly Trouble[], endUs: Us): Trouble | undefined {
  const recent = troubles.filter(({ atUs }) => atUs <= endUs && atUs >= endUs - NOTICED_US);
  const ends = recent.filter(({ exitCode }) => exitCode !== undefined);
  const last = ends.at(-1);
  if (last === undefined) return undefined;
  const end = ends.findLast(({ isShell, atUs }) => !isShell && atUs >= last.atUs - REPORT_US) ?? last;
  if (end.signal === 0 && !end.isInHandler && end.exitCode !== GO_PANIC) return end;
  const signals = recent.filter(
    ({ tid, exitCode, atUs }) => tid === end.tid && exitCode === undefined && atUs >= end.atUs - REPORT_US,
  );
  return signals.findLast(({ isInHandler }) => !isInHandler) ?? end;
}

/** Runtimes survive many such signals, so one run lists them all, and a second one stops at the fatal one. */
async function dumpCrash(
  { plan }: RunResult,
  runPlan: RunPlanFunction,
  file: string,
  node: number,
  endUs: Us,
): Promise<WrittenCore | undefined> {
  let troubles: Trouble[] = [];
  let written: WrittenCore | undefined;
  const runUntil = (wanted: number): Promise<void> =>
    runWith(plan, runPlan, (engine) => {
      troubles = [];
      programsOf(engine)!.code.onTrouble = (host, thread, signal, exitCode) => {
        if (host !== node || (signal !== 0 && !CRASH_SIGNALS.test(signalName(signal)))) return;
        const atUs = engine.world.nowUs;
        if (troubles.length === wanted) {
          written = { ...write(thread, signal, file, atUs), crash: signal === 0 ? 'exit' : signalName(signal) };
          engine.giveUp('the core file has been written');
        }
        troubles.push({
          atUs,
          tid: thread.tid,
          signal,
          exitCode,
          isInHandler: isInFaultHandler(thread),
          isShell: SHELL.test(thread.process.executable),
        });
      };
    });
  await runUntil(-1);
  const origin = originOf(troubles, endUs);
  if (origin !== undefined) await runUntil(troubles.indexOf(origin));
  return written;
}

/** When the node has ended, if that is what the run has failed by. */
export function crashedUs({ plan, findings }: RunResult, node: number): Us | undefined {
  const system = systemOf(plan);
  const { name } = system.hosts(plan)[node]!;
  const finding = findings.find(
    ({ site, args }) =>
      /^(crash at |fatal-exit|service-stays-down)| exits with \d+$/.test(site) &&
      (readFacts(args).on === undefined ? pendingWords({ args }).includes(name) : readFacts(args).on === name),
  );
  return finding && system.environment && (readFacts(finding.args).exitedUs ?? finding.atUs);
}

/** Runs a plan again, and dumps a process at a moment, at its crash or at the end of the run, whichever comes first. */
export async function dumpCore(
  replayed: RunResult,
  runPlan: RunPlanFunction,
  file: string,
  node: number,
  untilUs: Us | null,
): Promise<WrittenCore> {
  const endUs = crashedUs(replayed, node);
  const isOfCrash = endUs !== undefined && endUs <= (untilUs ?? Infinity);
  const ofCrash = isOfCrash ? await dumpCrash(replayed, runPlan, file, node, endUs) : undefined;
  return ofCrash ?? visitAt(replayed.plan, runPlan, untilUs, (engine) => dumpRunning(engine, file, node));
}

export function coreLines({ file, executable, atUs, pid, threads, crash }: WrittenCore): string[] {
  const place = crash === 'exit' ? 'in the call with which it exits' : `at the instruction where it got ${crash}`;
  return [
    `Wrote process ${pid} with ${countText(threads, 'thread')} to ${file}, as it was at ${instantText(atUs)} s.`,
    ...(crash === undefined ? [] : [`Its first thread is ${place}.`]),
    "It holds the program's memory, in which secrets are not masked.",
    `To open it: gdb ${shellWord(executable)} ${shellWord(file)}`,
  ];
}
