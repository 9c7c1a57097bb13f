import { flushCompileCache } from 'node:module';
import { workerFlags } from './worker-flags.ts';

/**
 * Starts the command again in this process with the flags of a worker, if it makes many runs of a user's system by itself. It
 * returns only where that is not needed or not possible.
 */
export async function restartWithWorkerFlags(args: readonly string[]): Promise<void> {
  const { execArgv, execPath } = process;
  const missing = workerFlags().filter((flag) => !execArgv.includes(flag));
  if (!['explore', 'shrink', 'why'].includes(args[0] ?? '') || missing.length === 0) return;
  // The new program would have neither the channel to a parent nor the debugger.
  const isAttached = process.send !== undefined || /--inspect/.test(`${execArgv} ${process.env['NODE_OPTIONS']}`);
  if (isAttached || process.platform !== 'linux') return;
  try {
    const hasConfig = args.some((arg) => /^--config(=|$)/.test(arg)) || (await import('../config.ts')).findConfig();
    if (!hasConfig) return;
    flushCompileCache();
    process.execve?.(execPath, [execPath, ...missing, ...execArgv, ...process.argv.slice(1)], process.env);
  } catch {
    // The command reports a bad config itself, and works without the flags.
  }
}
