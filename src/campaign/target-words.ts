import { shellWord } from '../plan/shell-word.ts';
import { activeConfig } from './active-config.ts';
import { firedrill } from './project.ts';

/** A file or scenario in a command that is printed for people to type, with the `--config` that it needs. */
export function targetWords(target: string): string {
  const config = activeConfig();
  return config === undefined || config.isFound
    ? shellWord(target)
    : `${shellWord(target)} --config ${shellWord(config.file)}`;
}

/** A whole command with its target. `program` is given for a stored run, which may have had other variables. */
export function commandFor(verb: string, target: string, program = firedrill()): string {
  return `${program} ${verb} ${targetWords(target)}`;
}
