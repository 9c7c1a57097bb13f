import type { Steps } from '../kernel/process.ts';
import { notModelled } from '../language/leave.ts';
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

/** @throws WrongUse for a limit that is not offered, or that a script would soon run into */
export function readLimit(args: readonly string[]): { flags: string; letter: string; value: string | undefined } {
  const flags = args.filter((word) => word.startsWith('-')).join('');
  const letter = flags.replace(/[-SH]/g, '') || 'f';
  const value = args.find((word) => !word.startsWith('-'));
  if (!LIMITS.has(letter)) throw notModelled(`option -${letter}`);
  if ('fv'.includes(letter) && (value ?? 'unlimited') !== 'unlimited') throw notModelled(`a limit of -${letter}`);
  return { flags, letter, value };
}

/** Limits are kept and shown; nothing runs into one. */
export function* ulimit(shell: Shell, args: readonly string[]): Steps<number> {
  const { flags, letter, value } = readLimit(args);
  const [soft, hard] = shell.inherited.limits.get(letter) ?? (LIMITS.get(letter) as readonly [string, string]);
  const [isSoft, isHard] = [flags.includes('S'), flags.includes('H')];
  if (value === undefined) yield* shell.print(`${isHard ? hard : soft}\n`);
  else {
    const limits = new Map(shell.inherited.limits);
    limits.set(letter, [isHard && !isSoft ? soft : value, isSoft && !isHard ? hard : value]);
    shell.inherited = { ...shell.inherited, limits };
  }
  return 0;
}
