/** Runs a function in a copy of this process, made with `fork()`. */
import { deserialize, getHeapStatistics, serialize } from 'node:v8';
import { isMainThread } from 'node:worker_threads';
import { rememberHashes, withNewHashes } from '../../node/loading/hashers.ts';
import { compileLibrary } from '../../servers/compile.ts';
import { serverFolder } from '../../servers/folder.ts';
import { limitMs } from '../../servers/watchdog.ts';
import { turnSeconds, watchdog } from '../programs/runaway.ts';
import { isDebugged } from '../run/evidence.ts';
import { collectBeforeCopy } from '../run/garbage.ts';

interface Addon {
  fork(turnMs: number, stallMs: number, growthBytes: number, pulse: Int32Array): Buffer | boolean;
  leave(bytes: Buffer): never;
}

/** Of this process: the runs and trials that a copy has finished, and those whose copy has failed. */
export const copies = { finished: 0, failed: 0 };

/** Null where it cannot be had. */
let addon: Addon | null | undefined;

/** A copy has only the thread that made it, so V8 must not have handed work to others. */
export function canCopy(): boolean {
  if (process.platform !== 'linux' || !isMainThread || !process.execArgv.includes('--single-threaded')) return false;
  // What V8 counts or a debugger does in a copy would be lost.
  if (process.env['FIREDRILL_SNAPSHOTS'] === '0' || process.env['FIREDRILL_COVERAGE'] || isDebugged()) return false;
  if (addon === undefined) addon = load();
  return addon !== null;
}

function load(): Addon | null {
  try {
    const module = { exports: {} };
    process.dlopen(module, compileLibrary([new URL('./fork.c', import.meta.url)], serverFolder()));
    return module.exports as Addon;
  } catch {
    // There is no compiler, or the temporary folder does not let libraries load.
    return null;
  }
}

/**
 * Returns what `work` returns in the copy, or undefined if the copy throws or dies. Nothing else that it does to memory has
 * any effect here. The copy has no watchdogs, so it is killed no later than one of them would have acted.
 */
export function inCopy<Result extends object>(work: () => Result): Result | undefined {
  const { fork, leave } = addon!;
  collectBeforeCopy();
  const said = fork(turnSeconds() * 1_000, limitMs(), getHeapStatistics().heap_size_limit / 4, watchdog().pulse);
  if (said === false) return undefined;
  if (said !== true) {
    const [result, hashes] = deserialize(said);
    rememberHashes(hashes);
    return result;
  }
  try {
    watchdog().isInCopy = true;
    return leave(serialize(withNewHashes(work)));
  } catch {
    return leave(Buffer.alloc(0));
  }
}
