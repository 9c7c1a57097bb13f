import { spawnSync } from 'node:child_process';
import { UserError } from '../../plan/user-error.ts';

/** The longest string that V8 can hold is a little longer. */
const OUTPUT_BYTES_MAX = 500_000_000;
/** binutils go on after these, and leave out what they could not read. Variables are not needed here. */
const BAD_DWARF = /DWARF error: (?!could not find variable).*/;

export class UnreadableDwarf extends Error {}

/** The output of a program of GNU binutils. They come with the C compiler that the tracer needs anyway. */
export function binutil(name: string, args: readonly string[], input: readonly string[] = []): string {
  // Without the user's variables, the output is in English and no debuginfod server is asked.
  const env = { PATH: process.env['PATH'] };
  const options = { env, input: input.join('\n'), encoding: 'utf8', maxBuffer: OUTPUT_BYTES_MAX } as const;
  const { stdout, stderr, status, error } = spawnSync(name, args, options);
  const [problem] = BAD_DWARF.exec(stderr ?? '') ?? [];
  if (problem !== undefined) throw new UnreadableDwarf(problem);
  if (status === 0) return stdout;
  throw new UserError(
    `${name} ${args.join(' ')} failed: ${stderr?.split('\n')[0] || error?.message}`,
    'install binutils, and check that the executable is not damaged',
  );
}
