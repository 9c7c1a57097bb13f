/** What a command that reports only at its end has found when Ctrl-C or SIGTERM comes. */
import { EXIT } from '../plan/exit-codes.ts';
import type { TextOutput } from '../report/text-output.ts';

export interface FoundSoFar {
  readonly lines: readonly string[];
  /** Whether something was found for which the whole command would have exited with 1. */
  readonly isUnexpected: boolean;
}

/** Does the work. A signal before its end prints what has been found, and ends the process. */
export async function reportingOnInterrupt<Result>(
  out: TextOutput,
  soFar: () => FoundSoFar,
  work: () => Promise<Result>,
): Promise<Result> {
  const end = (signal: NodeJS.Signals): void => {
    const { lines, isUnexpected } = soFar();
    if (lines.length > 0)
      out.stderr(`\nfiredrill: interrupted. Found so far:\n${lines.map((line) => `  ${line}\n`).join('')}`);
    if (isUnexpected) process.exit(EXIT.unexpected);
    process.exit(signal === 'SIGINT' ? 130 : 143);
  };
  // The pool's own listeners exit at once, so these must come before them.
  process.prependListener('SIGINT', end).prependListener('SIGTERM', end);
  try {
    return await work();
  } finally {
    process.off('SIGINT', end).off('SIGTERM', end);
  }
}
