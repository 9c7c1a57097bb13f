import type { Steps } from '../kernel/process.ts';
import { assignTo } from '../language/assign.ts';
import { Failure, WrongUse } from '../language/leave.ts';
import { mayDiffer, printError } from '../language/notices.ts';
import { demandUtc } from '../language/parameters.ts';
import type { Shell } from '../language/shell.ts';
import { unescapeEcho } from '../text/escapes.ts';
import { formatText } from '../text/printf.ts';

export function* echo(shell: Shell, args: readonly string[]): Steps<number> {
  const isDash = shell.options.has('dash');
  let escapes = isDash || shell.options.has('xpg_echo');
  let end = '\n';
  let at = 0;
  for (; (isDash ? /^-n$/ : /^-[neE]+$/).test(args[at] ?? ''); at++) {
    for (const letter of (args[at] as string).slice(1)) {
      if (letter === 'n') end = '';
      else escapes = letter === 'e';
    }
  }
  const text = args.slice(at).join(' ');
  if (escapes) {
    const printed = unescapeEcho(text, isDash);
    yield* shell.print(printed.text + (printed.ended ? '' : end));
  } else yield* shell.print(text + end);
  return 0;
}

export function* printf(shell: Shell, args: readonly string[]): Steps<number> {
  if (/^-v./.test(args[0] ?? '')) return yield* printf(shell, ['-v', args[0]?.slice(2) ?? '', ...args.slice(1)]);
  const variable = args[0] === '-v' ? args[1] : undefined;
  const rest = variable === undefined ? args : args.slice(2);
  const [format, ...values] = rest[0] === '--' ? rest.slice(1) : rest;
  if (rest[0] !== '--' && /^-./.test(format ?? ''))
    throw new WrongUse('unknown-option', `${format?.slice(0, 2)}: invalid option`, 2);
  if (format === undefined) throw new Failure('usage: printf [-v var] format [arguments]', 2);
  if (format.includes(')T')) demandUtc(shell);
  const { text, code, complaints, isRough } = formatText(format, values, shell.host.wallMs());
  if (isRough) mayDiffer(shell, 'a digit of printf behind the fifteenth');
  for (const complaint of complaints) yield* printError(shell, `${shell.place}: ${complaint}`);
  if (variable === undefined) yield* shell.print(text);
  else assignTo(shell, variable, text.split('\0')[0] as string, 2);
  return code;
}
