/** Many programs print their usage text after any error. So that text is neither the error, nor proof of a wrong command. */
import { levelOf, withoutTime } from '../../plan/line-kinds.ts';
import type { Ending } from './surroundings.ts';

const HEADING = /^\s*usage( of \S+)?:|^(NAME:|USAGE)$/i;
const POINTS_TO_HELP = /^(try|run|see|use|for more)\b.*(\bhelp|\s-h)\b/i;
const INDENTED_OR_HEADING = /^\s+\S|^-|:$/;
/** How the loader, shells and the usual parsers of options refuse to start. */
const NOT_FOUND = /error while loading shared libraries|not found|No such file|Permission denied/;
const BAD_OPTION =
  /(unrecognized|unknown|invalid|illegal|unexpected) (option|flag|argument)|flag provided but not defined|not found \(required by/i;
const ABOUT_OPTIONS = /\b(flag|option|arg|argument|command)s?\b|(^|[\s'"])--?[a-z]/i;
const EINVAL = /: invalid argument( \(os error 22\))?$/i;

const isUnindented = (line: string): boolean => /^\S/.test(line);
const isError = (line: string): boolean => /^[^\s-]/.test(line) && levelOf(line) === 'error';
/** As in `open wal: no such file`. */
const hasCause = (line: string): boolean => /: (?!<?https?:)/.test(line);
const isLogged = (line: string): boolean => isError(line) || (isUnindented(line) && withoutTime(line) !== line);

/** Leaves out the last usage text. Returns all lines if the program has printed nothing else. */
export function withoutUsage(printed: readonly string[]): readonly string[] {
  const rest = besideUsage(printed);
  return rest.some(isUnindented) ? rest : printed;
}

function besideUsage(printed: readonly string[]): readonly string[] {
  const lines = printed.filter((line) => !POINTS_TO_HELP.test(line));
  const start = lines.findLastIndex((line) => HEADING.test(line));
  if (start < 0) return lines;
  const following = lines.slice(start + 1);
  const logged = following.findIndex(isLogged);
  const text = logged < 0 ? following : following.slice(0, logged);
  const after = following.slice(text.findLastIndex((line) => INDENTED_OR_HEADING.test(line)) + 1);
  // urfave/cli begins with the heading NAME, three lines above.
  const before = lines.slice(0, lines[start - 3] === 'NAME:' ? start - 3 : start);
  // A usage text may end in prose, such as the address of a manual.
  const last = before.findLast(isUnindented) ?? '';
  const isProse = isError(last) || (hasCause(last) && !isLogged(last) && !after.some(hasCause));
  return logged < 0 && isProse ? before : [...before, ...after];
}

/** The line which shows that a command is wrong. A client may print a server's complaint, so its words alone do not count. */
export function refusalIn(
  lines: readonly string[],
  { code, signal }: Pick<Ending, 'code' | 'signal'>,
  isService: boolean,
): string | undefined {
  if (code === 126 || code === 127) return lines.findLast((line) => NOT_FOUND.test(line));
  if (!isService || signal !== '') return undefined;
  const complaint = lines.find((line) => BAD_OPTION.test(line.replace(EINVAL, '')));
  const heading = lines.find((line) => HEADING.test(line));
  if (complaint !== undefined || heading === undefined) return complaint;
  const reason = besideUsage(lines).findLast(isUnindented) ?? '';
  if (ABOUT_OPTIONS.test(reason.replace(EINVAL, ''))) return reason;
  // Any other line may be a banner.
  return isLogged(reason) || reason.includes(': ') ? undefined : heading;
}
