import { type CommandResult, notModelled, type Wait, wrongUse } from './command.ts';
import { REAL_OPTIONS } from './real-options.ts';

/** Thrown inside a tool: it ends at once, with this result. */
export class Ending extends Error {
  readonly result: CommandResult;

  constructor(result: CommandResult) {
    super(result.stderr);
    this.result = result;
  }
}

/** Runs the body of a command, which may throw an {@link Ending}. */
export function* untilItEnds(
  body: () => Generator<Wait, CommandResult, boolean> | CommandResult,
): Generator<Wait, CommandResult, boolean> {
  try {
    const result = body();
    return 'code' in result ? result : yield* result;
  } catch (error) {
    if (error instanceof Ending) return error.result;
    throw error;
  }
}

/** How a program answers a call that it cannot read. `command` has its subcommands: `kubectl get`. */
interface Dialect {
  readonly code: number;
  readonly option?: (word: string, command: string) => string;
  readonly verb?: (word: string, command: string) => string;
  readonly toStdout?: true;
  readonly verbCode?: number;
  readonly missing?: (words: string) => string;
}

const isLong = (word: string): boolean => word.startsWith('--');
const getopt = (word: string, name: string): string => `${name}: invalid option -- '${word[1]}'`;
const gnu = (word: string, name: string): string =>
  isLong(word) ? `${name}: unrecognized option '${word}'` : getopt(word, name);
const hinting = (word: string, name: string): string =>
  `${gnu(word, name)}\nTry '${name} --help' for more information.`;
const cobra = (word: string): string =>
  isLong(word) ? `unknown flag: ${word}` : `unknown shorthand flag: '${word[1]}' in ${word}`;
const sysstat = (_word: string, name: string): string => `Usage: ${name} [ options ] [ <interval> [ <count> ] ]`;
const AWS_INVALID = '\naws: [ERROR]: An error occurred (ParamValidation):';

export const SMARTCTL_BANNER = 'smartctl 7.3 2022-02-28 r5338 [x86_64-linux] (local build)\n(simulated)\n\n';

/** Whoever is not listed speaks as GNU's getopt_long and exits 1. The usage text behind the first lines is left out. */
const DIALECTS: ReadonlyMap<string, Dialect> = new Map<string, Dialect>([
  [
    'aws',
    {
      code: 252,
      option: (word) => `\naws: [ERROR]: Unknown options: ${word}`,
      verb: (word, command) =>
        `${AWS_INVALID} argument ${command === 'aws' ? 'command' : 'operation'}: Found invalid choice '${word}'`,
      missing: (words) => `${AWS_INVALID} the following arguments are required: ${words}`,
    },
  ],
  ['chronyc', { code: 1, option: getopt, verb: () => 'Unrecognized command' }],
  [
    'curl',
    {
      code: 2,
      option: (word) =>
        `curl: option ${word}: is unknown\ncurl: try 'curl --help' or 'curl --manual' for more information`,
    },
  ],
  ['df', { code: 1, option: hinting }],
  ['dmesg', { code: 1, option: hinting }],
  [
    'docker',
    {
      code: 125,
      option: (word, command) => `${cobra(word)}\nSee '${command} --help'.`,
      verb: (word) => `docker: '${word}' is not a docker command.\nSee 'docker --help'`,
      verbCode: 1,
    },
  ],
  ['ethtool', { code: 1, option: () => 'ethtool: bad command line argument(s)' }],
  ['iostat', { code: 1, option: sysstat }],
  ['iotop', { code: 2, option: (word) => `iotop: error: no such option: ${word}` }],
  [
    'kubectl',
    {
      code: 1,
      option: (word, command) => `error: ${cobra(word)}\nSee '${command} --help' for usage.`,
      verb: (word, command) => `error: unknown command "${word}" for "${command}"`,
    },
  ],
  ['mpstat', { code: 1, option: sysstat }],
  ['nc', { code: 1, option: getopt }],
  [
    'openssl',
    {
      code: 1,
      option: (word) => `x509: Unknown option or message digest: ${word}`,
      verb: (word) => `Invalid command '${word}'; type "help" for a list.`,
    },
  ],
  ['pgrep', { code: 2 }],
  ['ping', { code: 2, option: getopt }],
  ['pkill', { code: 2 }],
  ['ps', { code: 1, option: (word) => `error: ${isLong(word) ? 'unknown gnu long' : 'unsupported SysV'} option` }],
  ['rsync', { code: 1, option: (word) => `rsync: ${word}: unknown option` }],
  [
    'smartctl',
    {
      code: 1,
      toStdout: true,
      option: (word) =>
        `${SMARTCTL_BANNER}=======> UNRECOGNIZED OPTION: ${word.replace(/^-+/, '')}\n\nUse smartctl -h to get a usage summary\n`,
    },
  ],
  ['ss', { code: 255 }],
  ['systemctl', { code: 1, verb: (word) => `Unknown command verb ${word}.` }],
  // procps 4.0.2 does exit 0 here.
  ['top', { code: 0 }],
]);

const programOf = (command: string): string => command.split(' ')[0] as string;
const dialectOf = (command: string): Dialect => DIALECTS.get(programOf(command)) ?? { code: 1 };
const isReal = (command: string, word: string): boolean => ` ${REAL_OPTIONS.get(command) ?? ''} `.includes(` ${word} `);

/** An option that ours has not: our gap where the real tool has it, else the runbook's mistake. */
export function unknownOption(command: string, word: string): CommandResult {
  // Of a tool whose help was not recorded nobody can say that it lacks the option.
  const real = !REAL_OPTIONS.has(command) || isReal(command, word) || isReal(programOf(command), word);
  if (real) return notModelled(command, `option ${word}`);
  const { code, option = gnu, toStdout } = dialectOf(command);
  const text = `${option(word, command)}\n`;
  return toStdout ? { ...wrongUse(code, ''), stdout: text } : wrongUse(code, text);
}

/** As {@link unknownOption}, of a subcommand. */
export function unknownVerb(command: string, word: string): CommandResult {
  if (!REAL_OPTIONS.has(command) || isReal(command, word)) return notModelled(command, word);
  const { code, verb, verbCode = code } = dialectOf(command);
  return wrongUse(verbCode, `${verb?.(word, command) ?? `${command}: unknown command ${word}`}\n`);
}

export function missing(command: string, words: string): CommandResult {
  const text = dialectOf(command).missing?.(words);
  return misused(command, text ?? `${command}: ${words} is missing`);
}

export function misused(command: string, text: string): CommandResult {
  return wrongUse(Math.max(1, dialectOf(command).code), `${text}\n`);
}
