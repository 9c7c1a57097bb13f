import { linesOf, toBytes, toText } from '../../../../sim/byte-strings.ts';
import { Failure, notModelled } from '../../language/leave.ts';
import { captured, readPath } from '../inputs.ts';
import { type Options, tool } from '../tool.ts';
import { FORMATS } from './formats.ts';
import { withParents } from './parents.ts';

/** What yq knows and jq 1.6 does not. */
const DEFINITIONS = `def abs: fabs; def ltrim: sub("^[ \\t\\r\\n]+"; ""); def rtrim: sub("[ \\t\\r\\n]+$"; ""); def trim: ltrim | rtrim;
  def pick(f): . as $all | reduce path(f) as $at (null; setpath($at; $all | getpath($at)));
  . as $root | def root: $root;`;

/** A filter of jq over YAML. It prints YAML, as the `yq` does that goes with Kubernetes; Debian's wants `-y` for that. */
export const yq = tool(
  {
    name: 'yq',
    usage: '[OPTION]... FILTER [FILE]',
    demand: demandModelled,
    letters: 'rcesnjifPyo:p:I:',
    names: {
      'raw-output': 'r',
      compact: 'c',
      'exit-status': 'e',
      'join-output': 'j',
      'front-matter': 'f',
      prettyPrint: 'P',
      indent: 'I',
      slurp: 's',
      'null-input': 'n',
      inplace: 'i',
      'output-format': 'o',
      'input-format': 'p',
      'xml-attribute-prefix': 'attribute:',
      'xml-content-name': 'content:',
      'csv-delimiter': 'delimiter:',
      'csv-header': 'header',
      'no-csv-header': 'headless',
    },
  },
  function* (shell, options, [filter = '.', path = '-']) {
    const text = options.has('n') ? '' : toText(yield* readPath(shell, path));
    const named =
      formatName(options, 'p') ??
      /\.(json|toml|ini|[ct]sv|xml)$/i.exec(path)?.[1]?.toLowerCase().replace('tsv', 'csv') ??
      'yaml';
    const [from, body] = options.has('f') ? frontMatter(text) : [named, text];
    const to = formatName(options, 'o') ?? (options.has('i') ? from : 'yaml');
    const [reader, writer] = [FORMATS.get(from), FORMATS.get(to)];
    const input = converted(
      `the input is not ${from}`,
      () =>
        reader
          ?.read(body, options)
          .map((each) => JSON.stringify(each))
          .join('\n') ?? body,
    );
    const flags = [...(writer === undefined ? 'rcesnj' : 'esn')]
      .filter((letter) => options.has(letter))
      .map((letter) => `-${letter}`);
    const layout = writer === undefined ? ['--indent', String(options.count('I') ?? 2)] : ['-c'];
    const { code, printed } = yield* captured(
      shell,
      ['jq', ...layout, ...flags, DEFINITIONS + withParents(filter)],
      toBytes(input),
    );
    const written = (json: string): string =>
      writer === undefined ? json : writer.write(JSON.parse(json), options) + (options.has('j') ? '' : '\n');
    const bytes = toBytes(
      converted(`the result cannot be written as ${to}`, () => linesOf(toText(printed)).map(written).join('')),
    );
    if (!options.has('i')) yield* shell.write(1, bytes);
    else if (code === 0) shell.tree.write(shell.path(path), bytes);
    return code;
  },
);

function formatName(options: Options, letter: string): string | undefined {
  return options.text(letter)?.replace(/^=/, '');
}

function frontMatter(text: string): [format: string, body: string] {
  const [, mark, body = ''] = /^\s*(---|\+\+\+|\{\{\{)(.*?)\n(?:\1|\}\}\})(?:\n|$)/s.exec(text) ?? [];
  if (mark === undefined) throw new Failure('no front matter found');
  return [mark === '+++' ? 'toml' : 'yaml', body];
}

function converted(problem: string, convert: () => string): string {
  try {
    return convert();
  } catch (error) {
    // Each library has errors of its own; one that is not installed is our mistake.
    if (!(error instanceof Error) || ('code' in error && error.code === 'MODULE_NOT_FOUND')) throw error;
    throw new Failure(`${problem}: ${error.message.split('\n')[0]}`);
  }
}

function demandModelled(options: Options, operands: readonly string[]): void {
  for (const letter of 'op') {
    const name = formatName(options, letter) ?? 'json';
    if (name !== 'json' && !FORMATS.has(name)) throw notModelled(`the format ${name}`);
  }
  if (options.has('f') && options.has('i')) throw notModelled('-f with -i');
  if (operands.length > 2) throw notModelled('a second file');
}
