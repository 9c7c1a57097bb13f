// A mutant can ask for more memory than there is, and no handler in the same process survives that.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';

const NAMES = 'BLIND_MUTANTS_FATAL_RUNS';

/** Keeps the name of the present run in a file, so that the next process knows which run has ended this one. */
export class FatalRuns {
  constructor(file) {
    this.file = file;
    this.names = JSON.parse(process.env[NAMES] ?? '[]');
  }

  /** Starts this script again as a child, and once more after each abort. Returns only in that child. */
  supervise() {
    if (NAMES in process.env) return;
    for (;;) {
      const env = { ...process.env, [NAMES]: JSON.stringify(this.names) };
      const args = [...process.execArgv, ...process.argv.slice(1)];
      const { status, signal } = spawnSync(process.execPath, args, { env, stdio: 'inherit' });
      const name = existsSync(this.file) ? readFileSync(this.file, 'utf8') : null;
      rmSync(this.file, { force: true });
      const hasAborted = signal === 'SIGABRT' || signal === 'SIGTRAP';
      if (!hasAborted || name === null || this.names.includes(name)) process.exit(status ?? 70);
      this.names.push(name);
    }
  }

  /** False for a run that has ended an earlier process. */
  begin(name) {
    if (this.names.includes(name)) return false;
    writeFileSync(this.file, name);
    return true;
  }
}
