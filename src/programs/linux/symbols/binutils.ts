import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { RUNTIME } from '../../../plan/release-runtime.ts';
import { UserError } from '../../../plan/user-error.ts';
import { UnreadableBinary } from './elf.ts';

/** The longest string that V8 can hold is a little longer. */
const OUTPUT_BYTES_MAX = 500_000_000;
/** binutils go on after these, and leave out what they could not read. Variables are not needed here. */
const BAD_DWARF = /DWARF error: (?!could not find variable).*/;
const VARIABLE = 'FIREDRILL_BINUTILS';
/** The binutils of another processor may not read binaries for x86-64. */
const CROSS_PREFIX = process.arch === 'x64' ? '' : 'x86_64-linux-gnu-';
const PACKAGE = CROSS_PREFIX && ' for x86-64 (`sudo apt-get install binutils-x86-64-linux-gnu`)';
const REMEDY = `install GNU binutils${PACKAGE}, or set ${VARIABLE} to their folder`;
/** The release's own come last, so that it reads a binary as the package does on the same machine. */
const USUAL_FOLDERS = ['/usr/bin', '/usr/local/bin', join(RUNTIME, 'bin')];

export class UnreadableDwarf extends Error {}

/**
 * The output of a program of GNU binutils. They come with a C compiler, and with the release. Only a fault of the
 * file is an `UnreadableBinary`. A missing or broken program must stop the command, because other machines would get other runs.
 */
export function binutil(tool: string, args: readonly string[], input: readonly string[] = []): string {
  const name = (process.env[VARIABLE] ? '' : CROSS_PREFIX) + tool;
  const folders = process.env[VARIABLE] || [process.env['PATH'] || [], USUAL_FOLDERS].flat().join(':');
  // Without the user's variables, the output is in English and no debuginfod server is asked.
  const env = { PATH: folders };
  const options = { env, encoding: 'utf8', maxBuffer: OUTPUT_BYTES_MAX } as const;
  const { stdout, stderr, status, signal, error } = spawnSync(name, args, { ...options, input: input.join('\n') });
  if (Object(error).code === 'ENOENT')
    throw new UserError(`${name} is needed to read a binary, and is in none of the folders ${folders}`, REMEDY);
  const [problem] = BAD_DWARF.exec(stderr ?? '') ?? [];
  if (problem !== undefined) throw new UnreadableDwarf(problem);
  if (status === 0 && stdout !== '') return stdout;
  const isGnu = /^GNU /.test(spawnSync(name, ['--version'], options).stdout ?? '');
  if (status === 0 && isGnu) return stdout;
  const reason = stderr?.split('\n')[0] || error?.message || signal || 'it printed nothing';
  const failure = `${name} ${args.join(' ')} failed: ${reason}`;
  if (isGnu && (status === 1 || Object(error).code === 'ENOBUFS'))
    throw new UnreadableBinary(failure, 'check that the executable is not damaged');
  throw new UserError(failure, REMEDY);
}
