import { parseAllDocuments, stringify } from 'yaml';
import { Failure, notModelled } from '../language/leave.ts';
import { linesOf, toBytes, toText } from '../text/bytes.ts';
import { captured, readPath } from './inputs.ts';
import { tool } from './tool.ts';

/** A filter of jq over YAML. It prints YAML, as the `yq` does that goes with Kubernetes; Debian's wants `-y` for that. */
export const yq = tool(
  {
    name: 'yq',
    usage: '[OPTION]... FILTER [FILE]',
    letters: 'rcesnjiPyo:p:',
    names: {
      'raw-output': 'r',
      compact: 'c',
      'exit-status': 'e',
      slurp: 's',
      'null-input': 'n',
      inplace: 'i',
      'output-format': 'o',
      'input-format': 'p',
    },
  },
  function* (shell, options, [filter = '.', path = '-', more]) {
    const format = [...options.all('o'), ...options.all('p')].find((each) => !/^=?(?:json|yaml)$/.test(each));
    if (format !== undefined) throw notModelled(`the format ${format}`);
    if (more !== undefined) throw notModelled('a second file');
    const asJson = options.text('o')?.endsWith('json') === true;
    const flags = [...(asJson ? 'rcesnj' : 'esn')]
      .filter((letter) => options.has(letter))
      .map((letter) => `-${letter}`);
    const input = options.has('n') ? '' : jsonOf(toText(yield* readPath(shell, path)));
    const { code, printed } = yield* captured(
      shell,
      ['jq', ...flags, ...(asJson ? [] : ['-c']), filter],
      toBytes(input),
    );
    const bytes = asJson ? printed : toBytes(linesOf(toText(printed)).map(yamlOf).join(''));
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

function yamlOf(json: string): string {
  const value: unknown = JSON.parse(json);
  return typeof value === 'string' ? `${value}\n` : stringify(value);
}
