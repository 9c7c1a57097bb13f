import type { Steps } from '../kernel/process.ts';
import { assign, assignTo, GETOPTS_CLUSTER } from '../language/assign.ts';
import { Failure } from '../language/leave.ts';
import { printError } from '../language/notices.ts';
import { parameter } from '../language/parameters.ts';
import type { Shell } from '../language/shell.ts';

/** `getopts SPEC NAME [ARGS]` */
export function* getopts(shell: Shell, args: readonly string[]): Steps<number> {
  const [spec, name, ...given] = args;
  if (spec === undefined || name === undefined) throw new Failure('usage: getopts optstring name [arg ...]', 2);
  const words = given.length > 0 ? given : shell.positional;
  const silent = spec.startsWith(':');
  const index = Math.min(words.length + 1, Math.max(1, Number(parameter(shell, 'OPTIND')) || 1));
  const [clusterOf, clusterAt] = shell.text(GETOPTS_CLUSTER).split(' ').map(Number);
  const at = clusterOf === index && shell.text('OPTIND') !== '' ? (clusterAt as number) : 1;
  const word = words[index - 1];
  shell.variables.delete('OPTARG');
  const end = (option: string, next: number, within: number): void => {
    assign(shell, 'OPTIND', null, String(next), false);
    shell.variables.replace(GETOPTS_CLUSTER, { text: `${next} ${within}` });
    assignTo(shell, name, option);
  };
  if (word === undefined || !word.startsWith('-') || word === '-' || word === '--') {
    end('?', word === '--' ? index + 1 : index, 1);
    return 1;
  }
  const letter = word[at] as string;
  const isLast = at + 1 >= word.length;
  const known = letter !== ':' && spec.indexOf(letter, silent ? 1 : 0) >= 0;
  const wantsValue = known && spec[spec.indexOf(letter, silent ? 1 : 0) + 1] === ':';
  if (!wantsValue) {
    end(known ? letter : '?', isLast ? index + 1 : index, isLast ? 1 : at + 1);
    if (!known && silent) assign(shell, 'OPTARG', null, letter, false);
    if (!known && !silent) yield* printError(shell, `${shell.name}: illegal option -- ${letter}`);
    return 0;
  }
  const value = isLast ? words[index] : word.slice(at + 1);
  if (value !== undefined) {
    assign(shell, 'OPTARG', null, value, false);
    end(letter, isLast ? index + 2 : index + 1, 1);
    return 0;
  }
  end(silent ? ':' : '?', words.length + 1, 1);
  if (silent) assign(shell, 'OPTARG', null, letter, false);
  else yield* printError(shell, `${shell.name}: option requires an argument -- ${letter}`);
  return 0;
}
