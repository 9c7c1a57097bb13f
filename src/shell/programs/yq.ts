import { parse as parseToml, TomlError, stringify as tomlText } from 'smol-toml';
import { parseAllDocuments, stringify } from 'yaml';
import { Failure, notModelled } from '../language/leave.ts';
import { linesOf, toBytes, toText } from '../text/bytes.ts';
import { captured, readPath } from './inputs.ts';
import { type Options, tool } from './tool.ts';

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
    },
  },
  function* (shell, options, [filter = '.', path = '-']) {
    const asJson = options.text('o')?.endsWith('json') === true;
    const flags = [...(asJson ? 'rcesnj' : 'esn')]
      .filter((letter) => options.has(letter))
      .map((letter) => `-${letter}`);
    const indent = options.count('I') ?? 2;
    const text = options.has('n') ? '' : toText(yield* readPath(shell, path));
    if (options.has('f') && options.has('i')) throw notModelled('-f with -i');
    const fromToml = (options.text('p') ?? path).endsWith('toml');
    if (!options.has('p') && /\.(?:xml|ini|[ct]sv)$/.test(path)) throw notModelled(`the format of ${path}`);
    const input = fromToml ? jsonOfToml(text) : jsonOf(options.has('f') ? text.replace(/\n---\n.*/s, '\n') : text);
    const asToml = options.text('o')?.endsWith('toml') ?? (fromToml && options.has('i'));
    const { code, printed } = yield* captured(
      shell,
      ['jq', ...flags, ...(asJson ? ['--indent', String(indent)] : ['-c']), filter],
      toBytes(input),
    );
    const bytes = asJson
      ? printed
      : toBytes(
          linesOf(toText(printed))
            .map((json) => textOf(json, asToml, indent))
            .join(''),
        );
    if (!options.has('i')) yield* shell.write(1, bytes);
    else if (code === 0) shell.tree.write(shell.path(path), bytes);
    return code;
  },
);

function jsonOf(yaml: string): string {
  const documents = parseAllDocuments(yaml, { logLevel: 'silent' });
  try {
    if (documents.every(({ errors }) => errors.length === 0))
      return documents.map((each) => JSON.stringify(each)).join('\n');
  } catch {
    // An alias that leads nowhere, or in a circle.
  }
  throw new Failure('the input is not YAML');
}

function jsonOfToml(toml: string): string {
  try {
    return JSON.stringify(parseToml(toml));
  } catch (error) {
    throw error instanceof TomlError ? new Failure('the input is not TOML') : error;
  }
}

function textOf(json: string, asToml: boolean, indent: number): string {
  const value: unknown = JSON.parse(json);
  if (asToml && json.startsWith('{')) {
    if (/[[,]null[,\]]/.test(json)) throw new Failure('TOML has no null');
    return tomlText(value);
  }
  return typeof value === 'string' ? `${value}\n` : stringify(value, { indent: Math.max(1, indent) });
}

function demandModelled(options: Options, operands: readonly string[]): void {
  const format = [...options.all('o'), ...options.all('p')].find((each) => !/^=?(?:json|yaml|toml)$/.test(each));
  if (format !== undefined) throw notModelled(`the format ${format}`);
  if (operands.length > 2) throw notModelled('a second file');
}
