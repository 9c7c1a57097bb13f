import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { dispatch } from '../../src/cli/dispatch.ts';
import { listen, withoutWaiting } from '../cli/kit.ts';

export interface Ended {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** A command line, within this process. */
export async function firedrill(...argv: string[]): Promise<Ended> {
  const heard = listen();
  const code = await dispatch(argv, heard);
  return { code, out: heard.out, err: heard.err };
}

/** The same as a process of its own in a working directory, with a pipe of 120 columns. */
export function firedrillIn(cwd: string, ...argv: string[]): Ended {
  const main = join(import.meta.dirname, '../../src/cli/main.ts');
  const env = { ...process.env, COLUMNS: '120' };
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...argv], { cwd, env, encoding: 'utf8' });
  return { code: status, out: stdout, err: withoutWaiting(stderr) };
}
