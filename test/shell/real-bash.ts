import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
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

/** Runs each script as a file with this machine's bash, in an empty folder of its own. */
export function runInBash(scripts: readonly string[]): Ending[] {
  const root = mkdtempSync(join(tmpdir(), 'firedrill-bash-'));
  try {
    for (const [index, script] of scripts.entries()) {
      mkdirSync(join(root, `${index}`));
      writeFileSync(join(root, `${index}.sh`), script);
    }
    // From one small process: forking Node for each would take longer than the scripts do.
    const loop = `for ((i = 0; i < ${scripts.length}; i++)); do cd "$HOME/$i" && bash ../$i.sh > ../$i.out; echo $?; done`;
    const env = { HOME: root, LANG: 'C.UTF-8', PATH: '/usr/bin:/bin' };
    const codes = spawnSync('/bin/bash', ['-c', loop], {
      env,
      stdio: ['ignore', 'pipe', 'ignore'],
      encoding: 'utf8',
    }).stdout.split('\n');
    return scripts.map((_, index) => ({
      stdout: readFileSync(join(root, `${index}.out`), 'latin1'),
      code: Number(codes[index]),
    }));
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}
