import { closeSync, existsSync, openSync, rmSync } from 'node:fs';
import type { RunPlanFunction } from '../../campaign/worker-protocol.ts';
import type { Engine } from '../../engine/engine.ts';
import { writeCore } from '../../linux/debugging/core-file.ts';
import type { Process } from '../../linux/tasks/tasks.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { shellWord } from '../../plan/shell-word.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';
import { instantText } from '../../report/duration.ts';
import { countText } from '../../report/explain/words.ts';
import type { Us } from '../../sim/time.ts';
import type { CodeWatcher } from '../../system/code/watcher.ts';

export interface WrittenCore {
  readonly file: string;
  readonly executable: string;
  readonly atUs: Us;
  readonly pid: number;
  readonly threads: number;
}

export function checkCoreFile(file: string, node: number | null): void {
  if (node === null) throw new UserError('--core needs a host', 'add --node NAME');
  if (file === '' || existsSync(file))
    throw new UserError(
      `--core ${file}: ${file === '' ? 'no file is named' : 'this exists already'}`,
      'name a new file',
    );
}

function write(process: Process, file: string, atUs: Us): WrittenCore {
  let fd: number | undefined;
  try {
    fd = openSync(file, 'wx', 0o600);
    writeCore(process, fd);
  } catch (error) {
    if (fd !== undefined) rmSync(file);
    if (Object(error).syscall === undefined) throw error;
    throw new UserError(`cannot write ${file}: ${systemReason(error)}`, 'name another file for --core');
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
  const { pid, threads, executable, job } = process;
  return { file, executable: job.tree.loaded.get(executable) ?? executable, atUs, pid, threads: threads.size };
}

/** Runs a plan again until a moment, or until its end if that comes first, and dumps a process there. */
export async function dumpCore(
  plan: RunPlan,
  runPlan: RunPlanFunction,
  file: string,
  node: number,
  untilUs: Us | null,
): Promise<WrittenCore> {
  let written: WrittenCore | undefined;
  const dump = (engine: Engine, code: CodeWatcher | undefined): void => {
    if (written !== undefined || engine.mustRepeat) return;
    const { machines, nowUs } = engine.world;
    // A server has more threads than the script that has started it, or at least it is younger.
    const process = code
      ?.processesOn(node)
      .sort((one, other) => one.threads.size - other.threads.size)
      .at(-1);
    if (process === undefined)
      throw new UserError(
        `--core: no Linux program runs on ${machines[node]!.name} at ${instantText(untilUs ?? nowUs)} s`,
        'choose another --node or --until; `replay --kind start,crash` shows when hosts are up',
      );
    written = write(process, file, Math.min(nowUs, untilUs ?? nowUs));
    engine.giveUp('the core file has been written');
  };
  const act = (engine: Engine, atUs: Us): void => {
    const { code } = Object(engine.subject.surface.own) as { code?: CodeWatcher };
    if (code === undefined || atUs === untilUs) dump(engine, code);
    else code.onEnd = () => dump(engine, code);
  };
  await runPlan(plan, { recording: false, pauses: { atUs: untilUs === null ? [-1] : [-1, untilUs], act } });
  return written!;
}

export function coreLines({ file, executable, atUs, pid, threads }: WrittenCore): string[] {
  return [
    `Wrote process ${pid} with ${countText(threads, 'thread')} to ${file}, as it was at ${instantText(atUs)} s.`,
    "It holds the program's memory, in which secrets are not masked.",
    `To open it: gdb ${shellWord(executable)} ${shellWord(file)}`,
  ];
}
