import type { Steps } from '../kernel/process.ts';
import { Failure, notModelled } from '../language/leave.ts';
import type { Shell } from '../language/shell.ts';

export function* umask(shell: Shell, [mask]: readonly string[]): Steps<number> {
  if (mask === undefined) yield* shell.print(`${shell.inherited.umask.toString(8).padStart(4, '0')}\n`);
  else if (/^[0-7]{1,4}$/.test(mask)) shell.inherited = { ...shell.inherited, umask: Number.parseInt(mask, 8) & 0o777 };
  else throw notModelled(mask);
  return 0;
}

/** Soft and hard limits of a login under systemd, by the letters of `ulimit`. */
const LIMITS: ReadonlyMap<string, readonly [string, string]> = new Map([
  ['c', ['0', 'unlimited']],
  ['f', ['unlimited', 'unlimited']],
  ['n', ['1024', '524288']],
  ['s', ['8192', 'unlimited']],
  ['v', ['unlimited', 'unlimited']],
]);

/** From here on, nothing that a script can do here runs into them. */
const AMPLE: ReadonlyMap<string, number> = new Map([
  ['n', 256],
  ['s', 8_192],
]);
/** fs.nr_open */
const FILES_MAX = 1_048_576;

const amount = (text: string): number => (text === 'unlimited' ? Number.POSITIVE_INFINITY : Number(text));

/** @throws WrongUse for a limit that is not offered, or that a script would soon run into */
export function readLimit(args: readonly string[]): { flags: string; letter: string; value: string | undefined } {
  const flags = args.filter((word) => word.startsWith('-')).join('');
  const letter = flags.replace(/[-SH]/g, '') || 'f';
  const value = args.find((word) => !word.startsWith('-'));
  if (!LIMITS.has(letter)) throw notModelled(`option -${letter}`);
  if ('fv'.includes(letter) && (value ?? 'unlimited') !== 'unlimited') throw notModelled(`a limit of -${letter}`);
  if (Number(value) < (AMPLE.get(letter) ?? 0)) throw notModelled(`a limit of -${letter} below ${AMPLE.get(letter)}`);
  return { flags, letter, value };
}

export function* ulimit(shell: Shell, args: readonly string[]): Steps<number> {
  const { flags, letter, value } = readLimit(args);
  const [soft, hard] = shell.inherited.limits.get(letter) ?? (LIMITS.get(letter) as readonly [string, string]);
  const [isSoft, isHard] = [flags.includes('S'), flags.includes('H')];
  if (value === undefined) yield* shell.print(`${isHard ? hard : soft}\n`);
  else {
    const wanted = value === 'hard' ? hard : value === 'soft' ? soft : value;
    if (!/^(\d+|unlimited)$/.test(wanted)) throw new Failure(`${value}: invalid number`);
    const pair = [isHard && !isSoft ? soft : wanted, isSoft && !isHard ? hard : wanted] as const;
    if (amount(pair[0]) > amount(pair[1])) throw new Failure('cannot modify limit: Invalid argument');
    if (letter === 'n' && amount(wanted) > FILES_MAX)
      throw new Failure('open files: cannot modify limit: Operation not permitted');
    const limits = new Map(shell.inherited.limits).set(letter, pair);
    shell.inherited = { ...shell.inherited, limits };
  }
  return 0;
}
