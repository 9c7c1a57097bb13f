/** Runs the tools that build a run's network and disks. */
import { execFile } from 'node:child_process';
import { basename } from 'node:path';

/** Rejects with what the tool has printed. */
export function runTool(tool: string, args: readonly string[], input = ''): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = execFile(tool, args, (error, _, stderr) =>
      error
        ? reject(new Error(`${basename(tool)} ${args[0]} has failed: ${stderr.trim() || error.message}`))
        : resolve(),
    );
    child.stdin!.on('error', () => {}).end(input);
  });
}
