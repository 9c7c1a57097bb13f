import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface Ending {
  /** Bytes, one character for each. */
  readonly stdout: string;
  readonly code: number;
}

/** The scripts of the differential test, and the file with a {@link digestOf} for each of them. */
export const DRAWN = { seed: 1, count: 2_000, file: new URL('./recorded/drawn.txt', import.meta.url) } as const;

/** Other releases of bash and its tools differ from these, and so rightly from our shell. */
export function isDebian12(): boolean {
  return existsSync('/etc/debian_version') && readFileSync('/etc/debian_version', 'utf8').startsWith('12.');
}

export function digestOf(script: string, { stdout, code }: Ending): string {
  return createHash('sha256').update(`${script}\0${stdout}\0${code}`).digest('hex').slice(0, 10);
}

/** Ends the output of a script; its exit code follows. */
const END = '<ended>';

/**
 * Runs each script as a file with this machine's bash, and answers its {@link digestOf}. The scripts are ASCII, so they end
 * alike in the `locale` C, which no process has to load.
 */
export async function digestsOfBash(scripts: readonly string[], locale = 'C'): Promise<string[]> {
  const root = mkdtempSync(join(tmpdir(), 'firedrill-bash-'));
  // Folders in memory are cheaper, but a container runs no files from there.
  const home = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : root, 'firedrill-bash-'));
  try {
    for (const [index, script] of scripts.entries()) {
      mkdirSync(join(home, `${index}`));
      writeFileSync(join(root, `${index}.sh`), script, { mode: 0o755 });
    }
    // For a file without #! bash makes a fresh shell of a copy of itself, and need not be loaded again.
    const loop = `for ((i = 0; i < ${scripts.length}; i++)); do cd ~/$i && "$1/$i.sh"; echo "${END}$?"; done > ~/printed`;
    writeFileSync(join(root, 'all.sh'), loop);
    const env = { HOME: home, LANG: locale, PATH: '/usr/bin:/bin' };
    await once(spawn('/bin/bash', [join(root, 'all.sh'), root], { env, stdio: 'ignore' }), 'exit');
    const parts = readFileSync(join(home, 'printed'), 'latin1').split(new RegExp(`${END}(\\d+)\n`));
    return scripts.map((script, at) =>
      digestOf(script, { stdout: parts[2 * at] ?? '', code: Number(parts[2 * at + 1]) }),
    );
  } finally {
    for (const folder of [home, root]) rmSync(folder, { recursive: true, force: true });
  }
}
