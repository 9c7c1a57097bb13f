/** How a command line that the definition does not name is run beside one of its programs. */

import { UserError } from '../../plan/user-error.ts';
import { wordsOf } from '../../programs/containers/compose/texts.ts';
import type { Commands } from '../../programs/linux/surroundings.ts';
import type { Image } from '../../programs/node/realm/image.ts';
import { commandsOf, isInstalled } from './commands.ts';

const SHELL = '/bin/sh';
const QUOTED = /'[^']*'|"[^"$`]*"|\\./g;
const SHELL_SYNTAX = /[;&|<>$`\n]/;

function inImage(line: string, { tree, container }: Commands): string[] {
  if (tree.entry(container!.placeOf(SHELL)) !== null) return [SHELL, '-c', line];
  const words = wordsOf(line);
  if (words !== undefined && !SHELL_SYNTAX.test(line.replace(QUOTED, ''))) return words;
  throw new UserError(
    `the image has no ${SHELL} that could read this command`,
    'give one program with its arguments, without pipes or variables',
  );
}

export function shellFor(line: string, { commands, project }: Image): { commands: Commands; argv: string[] } {
  if (commands?.container !== undefined) return { commands, argv: inImage(line, commands) };
  const argv = [SHELL, '-c', line];
  // Any word may be a program, as after `timeout 5`. Those outside the system's folders must be made visible.
  const tools = line.split(/[\s;&|<>()`'"]+/).filter((word) => word !== '' && isInstalled(word, project));
  return { commands: commandsOf(argv, { tools, mounts: commands?.mounts ?? [] }, project), argv };
}
