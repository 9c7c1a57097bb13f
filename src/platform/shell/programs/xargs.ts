import { toText } from '../../../sim/byte-strings.ts';
import { pathOf } from '../builtins/names.ts';
import { Device } from '../kernel/open-file.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure } from '../language/leave.ts';
import { mayDiffer } from '../language/notices.ts';
import { spawn } from '../language/processes.ts';
import { runProgram } from '../language/programs.ts';
import type { Shell } from '../language/shell.ts';
import { unescapeFormat } from '../text/escapes.ts';
import { toolQuoted } from '../text/quote.ts';
import { readLine, readPath } from './inputs.ts';
import { tool } from './tool.ts';

/** Somewhat below the 128 KiB at which the real one begins another call. */
const LINE_BYTES = 130_000;

export const xargs = tool(
  {
    name: 'xargs',
    counts: 'P',
    runs: (words) => ({ words }),
    usage: '[OPTION]... COMMAND [INITIAL-ARGS]...',
    letters: '0n:I:rtP:L:d:a:i?',
    names: {
      null: '0',
      'max-args': 'n',
      'no-run-if-empty': 'r',
      'max-procs': 'P',
      replace: 'i',
      delimiter: 'd',
      verbose: 't',
      'max-lines': 'L',
      'arg-file': 'a',
    },
    stops: true,
  },
  function* (shell, options, words) {
    const command = words.length === 0 ? ['echo'] : words;
    const path = options.text('a');
    const place = options.has('i') ? options.text('i') || '{}' : options.text('I');
    const delimiter = options.has('0') ? '\0' : options.text('d');
    const end = delimiter === undefined ? null : unescapeFormat(delimiter);
    if (
      ['I', 'i', 'L', 'n'].filter((letter) => options.has(letter)).length > 1 &&
      (place === undefined || options.text('n') !== '1')
    )
      mayDiffer(shell, 'xargs with more than one of -I, -L and -n');
    if (end !== null && end.length !== 1) throw new Failure(`Invalid input delimiter specification ${delimiter}`);
    const count =
      place === undefined ? (options.count('n', 1) ?? options.count('L', 1) ?? Number.POSITIVE_INFINITY) : 1;
    const items: string[][] = [];
    const take = (bytes: string): void => {
      if (end === null && /["']/.test(bytes.replace(QUOTED, '')))
        mayDiffer(shell, 'what xargs runs before it stops at an unmatched quote');
      if (end === null && (options.has('L') ? /[ \t\\]\n|\0/ : /\\\n|\0/).test(bytes))
        mayDiffer(shell, 'what xargs makes of a continued line or a NUL');
      for (const row of rowsOf(toText(bytes), end, place !== undefined))
        items.push(...(options.has('L') ? [row] : row.map((item) => [item])));
    };
    if (path !== undefined) take(yield* readPath(shell, path));
    let mayBeEmpty = place === undefined && !options.has('r');
    // A call starts as soon as its items have come: the input may never end.
    const next = function* (): Steps<string[] | null> {
      while (items.length < count && path === undefined) {
        const line = yield* readLine(shell, end ?? '\n');
        if (line === null) break;
        take(line.text + (end ?? '\n'));
      }
      if (items.length === 0 && !mayBeEmpty) return null;
      mayBeEmpty = false;
      const some = items.splice(0, count).flat();
      if (some.join(' ').length > LINE_BYTES) mayDiffer(shell, 'into how many calls xargs divides so many items');
      if (place === undefined) return [...command, ...some];
      // The name of the command is taken as it stands.
      return command.map((word, at) => (at === 0 ? word : word.split(place).join(some[0])));
    };
    const together = Number(options.text('P') ?? 1) || Number.POSITIVE_INFINITY;
    return yield* runCalls(shell, next, { together, verbose: options.has('t'), keepsInput: path !== undefined });
  },
);

const QUOTED = /"([^"]*)"|'([^']*)'|\\(.)/g;

/** The items of each line; with `whole` a line is one item. */
function rowsOf(text: string, delimiter: string | null, whole: boolean): string[][] {
  const lines = text.split(delimiter ?? '\n');
  if (lines.at(-1) === '') lines.pop();
  if (delimiter !== null) return lines.map((line) => [line]);
  return lines
    .filter((line) => line.trim() !== '')
    .map((line) => {
      if (/["']/.test(line.replace(QUOTED, '')))
        throw new Failure('unmatched quote; quotes are special unless -0 is given');
      const words = whole ? [line.trimStart()] : (line.match(/(?:"[^"]*"|'[^']*'|\\.|[^ \t"'\\])+/g) ?? []);
      return words.map((word) => word.replace(QUOTED, '$1$2$3'));
    });
}

interface Manner {
  /** So many calls run at a time. */
  readonly together: number;
  readonly verbose: boolean;
  /** The commands may read the standard input, since the items come from elsewhere. */
  readonly keepsInput: boolean;
}

/** Runs commands; 123 when one failed, and more for what is worse (xargs(1)). */
function* runCalls(shell: Shell, next: () => Steps<string[] | null>, manner: Manner): Steps<number> {
  const running = new Set<ReturnType<typeof spawn>>();
  let status = 0;
  const reap = function* (left: number): Steps<void> {
    while (running.size > left) {
      const done = [...running].find((process) => process.done);
      if (done === undefined) {
        yield { on: [...running] };
        continue;
      }
      running.delete(done);
      if (done.status > 128 && done.status < 160) mayDiffer(shell, 'what xargs does when a signal ends its command');
      if (done.status === 255) yield* shell.warn(`xargs: ${done.name}: exited with status 255; aborting`);
      if (done.status !== 0) status = done.status === 255 ? 124 : pathOf(shell, done.name) === null ? done.status : 123;
    }
  };
  for (let words = yield* next(); words !== null; words = yield* next()) {
    yield* reap(manner.together - 1);
    if (status >= 124) break;
    if (manner.verbose) yield* shell.warn(words.map(toolQuoted).join(' '));
    const [child, call] = [shell.fork(), words];
    if (!manner.keepsInput) child.replaceFile(0, new Device());
    running.add(
      spawn(shell, words[0] as string, child, function* (each) {
        each.status = yield* runProgram(each, call);
      }),
    );
  }
  yield* reap(0);
  return status;
}
