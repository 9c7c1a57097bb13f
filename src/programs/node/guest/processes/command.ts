import { posix } from 'node:path';
import type { Birth } from '../../processes.ts';
import { unsupported } from '../runtime/unsupported.ts';

/** Reads the command line of a child. Only Node programs can run. */

const WITH_VALUE = /^(-r|--require|--import|--loader|--experimental-loader|-e|--eval)$/;
/** These change only warnings, limits of memory, or what the loader here does anyway. */
const WITHOUT_EFFECT =
  /^--(no-(warnings|deprecation)|disable-warning|trace-(warnings|deprecation|uncaught)|max[-_](old|semi)[-_]space[-_]size|enable-source-maps|experimental-(strip|transform)-types)(=|$)/;
/** A word that a shell would only take out of its quotes. */
const WORD = /(?:[\w@%+=:,./-]|'[^']*'|"[^"$`\\]*")+/g;

/** What Node prints about itself. No option of V8 has an effect here. The command of knex before 0.95 asks for them. */
const ANSWERS = new Map([
  ['-v', 'console.log(process.version)'],
  ['--version', 'console.log(process.version)'],
  ['--v8-options', "console.log('Options:')"],
]);

export const isNode = (file: unknown): boolean => typeof file === 'string' && posix.basename(file) === 'node';

/** The words of a shell command that does nothing but start Node; null for any other. */
export function wordsOf(command: unknown): string[] | null {
  if (typeof command !== 'string' || /[^ \t]/.test(command.replace(WORD, ''))) return null;
  const words = (command.match(WORD) ?? []).map((word) => word.replace(/'([^']*)'|"([^"]*)"/g, '$1$2'));
  return isNode(words[0]) ? words : null;
}

/** How many of the words are options of Node. It reports an option that would have an effect, and has none here. */
export function countOptions(words: readonly string[]): number {
  let at = 0;
  for (; words[at]?.startsWith('-'); at++) {
    const word = words[at]!;
    if (WITH_VALUE.test(word)) at++;
    else if (!WITH_VALUE.test(word.split('=')[0]!) && !WITHOUT_EFFECT.test(word))
      unsupported(`the option ${word.split('=')[0]} of a child process or thread`);
  }
  return at;
}

/** `words` are what follows `node`. */
export function programOf(words: readonly string[], folder: string): Pick<Birth, 'argv' | 'execArgv' | 'code'> {
  if (ANSWERS.has(words[0]!)) return { argv: [], execArgv: [], code: ANSWERS.get(words[0]!)! };
  const execArgv = words.slice(0, countOptions(words));
  const [script, ...args] = words.slice(execArgv.length);
  const at = execArgv.findIndex((word) => /^(-e$|--eval(=|$))/.test(word));
  if (at >= 0) {
    const code = /^--eval=(.*)/s.exec(execArgv[at]!)?.[1] ?? execArgv[at + 1] ?? '';
    return { argv: words.slice(execArgv.length), execArgv, code };
  }
  if (script === undefined) return unsupported('a child process of Node that reads its program from standard input');
  return { argv: [posix.resolve(folder, script), ...args], execArgv };
}
