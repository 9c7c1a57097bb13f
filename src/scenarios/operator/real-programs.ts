import type { RealCall, RealProcess } from '../../engine/reach.ts';
import type { Steps } from '../../platform/shell/kernel/process.ts';
import { mayDiffer } from '../../platform/shell/language/notices.ts';
import type { Command, Shell } from '../../platform/shell/language/shell.ts';
import { MS } from '../../sim/time.ts';

const LOOK_US_MAX = 50 * MS;

/** Input leaves the shell's descriptor only when the program has read it, so that `while read` loops keep theirs. */
function* attend(shell: Shell, process: RealProcess): Steps<number> {
  const [input] = shell.files;
  let offered = 0;
  for (let lookUs = MS; ; lookUs = Math.min(lookUs + MS, LOOK_US_MAX)) {
    const [code, unread] = [process.exitCode(), process.unreadInputBytes()];
    if (offered > unread) input?.skip(offered - unread);
    offered = unread;
    for (const [descriptor, bytes] of process.output.splice(0)) yield* shell.write(descriptor, bytes);
    if (code !== null) return code;
    const next = input === undefined ? '' : input.peek();
    if (offered === 0 && next !== null) {
      process.input(next);
      offered = next.length;
    }
    yield* shell.sleep(lookUs);
  }
}

/** A real program as a command of the shell. `showFiles` lets the shell see the files that it has made. */
export function realProgram(
  name: string,
  start: (call: RealCall) => RealProcess,
  showFiles: (host: string) => void,
): Command {
  return function* (shell, args) {
    const host = shell.host.name;
    const env = Object.fromEntries(shell.variables.exported());
    const process = start({ host, argv: [name, ...args], env, folder: shell.directory });
    try {
      const code = yield* attend(shell, process);
      for (const what of process.unsupported) mayDiffer(shell, `${name}, which was denied ${what},`);
      return code;
    } finally {
      process.kill();
      showFiles(host);
    }
  };
}
