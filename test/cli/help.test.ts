import { expect, it } from 'vitest';
import { readCommandLine } from '../../src/cli/command-line.ts';
import { COMMAND_GROUPS, COMMANDS } from '../../src/cli/command-table.ts';

const read = (line: string) => readCommandLine(line.split(' '), '1.2.3');
const MAIN = COMMAND_GROUPS[0]![1].map(({ name }) => name);

it.each([
  ['help', ['--help']],
  ['help-all', ['help --all']],
  ['help-commands', MAIN.map((name) => `${name} --help`)],
])('%s', async (name, lines) => {
  const screens: string[] = [];
  for (const line of lines) {
    const help = await read(line);
    screens.push(`$ firedrill ${line}\n${help.kind === 'text' ? help.text : help.kind}`);
  }
  expect(screens.join('\n')).not.toMatch(/.{101}/);
  await expect(screens.join('\n')).toMatchFileSnapshot(`../report/screens/snapshots/${name}.txt`);
});

it.each(MAIN)('the short help of %s names only what the command understands', async (name) => {
  const { brief, options } = COMMANDS.find((row) => row.name === name)!;
  expect(options.map((option) => option.name)).toEqual(expect.arrayContaining([...brief!.options]));
  expect(await read(`${name} ${brief!.typical}`)).toMatchObject({ kind: 'command' });
});

it.each([
  ['help', '--help'],
  ['--all', 'help --all'],
  ['help fuzz', 'fuzz --help'],
  ['help fuzz --all', 'fuzz --all -h'],
])('%s is %s', async (one, other) => {
  expect((await read(one)).kind).not.toBe('usage');
  expect(await read(one)).toEqual(await read(other));
});

it.each([
  ['gate --reports a --reports b', '--reports is given 2 times'],
  ['fuzz --all', 'firedrill fuzz --help --all'],
  ['help fuz', 'remedy'],
])('%s is bad input', async (line, words) => {
  expect(await read(line)).toEqual({ kind: 'usage', message: expect.stringContaining(words) });
});
