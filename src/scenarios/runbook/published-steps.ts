/** Lets a step of a scenario take its commands from a runbook, so that what is rehearsed is what is published. */
import { isAbsolute, join } from 'node:path';
import { codeBlocks, isUnder } from '../../plan/input/markdown.ts';
import { readText } from '../../plan/input/text.ts';
import { isUserError } from '../../plan/user-error.ts';
import { BUILTINS } from '../../platform/shell/builtins/table.ts';
import { PROGRAMS } from '../../platform/shell/programs/table.ts';
import type { StepText } from '../format/relations.ts';
import { commandsOf } from './commands.ts';
import { KNOWN_TOOLS } from './known-tools.ts';

const POINTER = /^([^\s#]+\.md)#(\S.*?)\s*$/;
const VALUE = /^(?:export )?(\w+)=(?:'([^']*)'|"([^"]*)"|(\S*))\s*$/;

const isCommand = (name: string): boolean => KNOWN_TOOLS.has(name) || PROGRAMS.has(name) || BUILTINS.has(name);

/** Replaces each line `FILE.md#heading` with the commands under that heading. Assignments before it fill placeholders. */
export function withPublishedCommands(
  script: string,
  folder: string,
  given: Readonly<Record<string, string>> = {},
): StepText {
  const values = new Map(Object.entries(given));
  const lines: string[] = [];
  const places: string[] = [];
  for (const line of script.split('\n')) {
    const [, name, ...value] = VALUE.exec(line) ?? [];
    if (name !== undefined) values.set(name, value.join(''));
    const [, path, heading = ''] = POINTER.exec(line) ?? [];
    const found =
      path === undefined
        ? { run: line, places: [''] }
        : section(isAbsolute(path) ? path : join(folder, path), heading, values);
    if (!('places' in found)) return found;
    lines.push(found.run);
    places.push(...found.places);
  }
  return { run: lines.join('\n'), places };
}

function section(file: string, heading: string, values: ReadonlyMap<string, string>): StepText {
  let text: string;
  try {
    text = readText(file, 'runbook');
  } catch (error) {
    if (!isUserError(error)) throw error;
    return { problem: error.message.replace(/\n.*/s, ''), remedy: "give its path from the scenario's folder" };
  }
  const blocks = codeBlocks(text).filter((block) => !block.isSkipped && isUnder(block, heading));
  const commands = blocks.flatMap((block) => commandsOf(block, values, isCommand) ?? []);
  if (commands.length === 0)
    return {
      problem: `${file} has no shell commands under a heading "${heading}"`,
      remedy: 'name a heading of that file',
    };
  const open = commands.find(({ unfilled }) => unfilled.length > 0);
  const places = commands.flatMap(({ text, line }) => text.split('\n').map((_, at) => `${file}:${line + at}`));
  if (open === undefined) return { run: commands.map((command) => command.text).join('\n'), places };
  return {
    problem: `${file}:${open.line} has the placeholder ${open.unfilled[0]}`,
    remedy: 'give its value in a line NAME=VALUE before this one',
  };
}
