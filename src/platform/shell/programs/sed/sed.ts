import { toBytes, toText } from '../../../../sim/byte-strings.ts';
import { FolderNode, PlainFile } from '../../kernel/file-nodes.ts';
import type { Steps } from '../../kernel/process.ts';
import { Failure } from '../../language/leave.ts';
import { mayDiffer } from '../../language/notices.ts';
import type { Shell } from '../../language/shell.ts';
import { loseBlock, readPathOr } from '../inputs.ts';
import { type Options, tool } from '../tool.ts';
import { Editor } from './editor.ts';
import { SedInput } from './input.ts';
import { parseSed } from './script.ts';

export const sed = tool(
  {
    name: 'sed',
    usage: '[OPTION]... {script-only-if-no-other-script} [input-file]...',
    demand: (options, [script = '']) => {
      if (!options.has('f')) parseSed(options.has('e') ? options.all('e').join('\n') : script, options.has('E', 'r'));
    },
    letters: 'nErsuzi?e:f:',
    names: {
      quiet: 'n',
      silent: 'n',
      'regexp-extended': 'E',
      separate: 's',
      unbuffered: 'u',
      'null-data': 'z',
      'in-place': 'i',
      expression: 'e',
      file: 'f',
      posix: 'posix',
      'follow-symlinks': 'links',
    },
  },
  function* (shell, options, operands) {
    const scripts = options.all('e');
    for (const path of options.all('f')) scripts.push(toText(yield* readPathOr(shell, path, 4)).replace(/\n$/, ''));
    if (scripts.length === 0) {
      const script = operands.shift();
      if (script === undefined) throw new Failure('no script specified');
      scripts.push(script);
    }
    if (options.has('i') && operands.length === 0) throw new Failure('no input files', 4);
    const commands = parseSed(scripts.join('\n'), options.has('E', 'r'));
    const editor = new Editor(shell, commands, {
      quiet: options.has('n') || /^#n(?:\n|$)/.test(scripts[0] ?? ''),
      end: options.has('z') ? '\0' : '\n',
    });
    const end = options.has('z') ? '\0' : '\n';
    if (options.has('posix')) mayDiffer(shell, 'sed --posix');
    if (options.has('e') && options.has('f')) mayDiffer(shell, 'the order of the scripts of -e and -f');
    if (scripts.some((script) => /\\x[89a-f]/i.test(script)))
      mayDiffer(shell, 'what sed makes of single bytes beyond ASCII');
    if (scripts.some((script) => /\)[^()]*\)\\?[*+{].*\\[2-9]/.test(script)))
      mayDiffer(shell, 'a group within a repeated group');
    const apart = options.has('i', 's');
    const groups =
      apart && operands.length > 0 ? operands.map((path) => [path]) : [operands.length > 0 ? operands : ['-']];
    let status = 0;
    for (const paths of groups) {
      const input = new SedInput(shell, paths, end);
      if (apart) editor.reset(options.has('i'));
      try {
        if (options.has('i')) yield* editInPlace(shell, options, editor, input, paths[0] as string);
        else yield* editor.run(input, (text) => shell.write(1, toBytes(text)));
      } finally {
        input.close();
      }
      if (editor.quits && input.path === '-' && !options.has('u')) loseBlock(shell.files[0], 4_096);
      status = input.status || status;
      if (editor.quits) break;
    }
    return editor.code || status;
  },
);

/** `sed -i[SUFFIX]`: the file gets what would be printed; with a suffix the old one stays beside it. */
function* editInPlace(shell: Shell, options: Options, editor: Editor, input: SedInput, path: string): Steps<void> {
  const { tree } = shell;
  let edited = '';
  // biome-ignore lint/correctness/useYield: it is kept, not printed
  yield* editor.run(input, function* (text) {
    edited += text;
  });
  const full = shell.path(path);
  const node = tree.find(full);
  if (node?.kind !== 'file') return;
  const suffix = options.text('i') ?? '';
  if (suffix !== '') {
    const kept = suffix.includes('*') ? full.replace(/[^/]*$/, (name) => suffix.replaceAll('*', name)) : full + suffix;
    tree.write(kept, node.read()).mode = node.mode;
  }
  if (tree.find(full, false)?.kind === 'link' && !options.has('links')) tree.remove(full);
  // It is a new file: other links, and whoever has it open, keep the old one. A model's files have only their names.
  if (node instanceof PlainFile && tree.place(full).folder?.constructor === FolderNode)
    tree.put(tree.place(full).path, Object.assign(tree.newFile(), node, { links: 1 }));
  tree.write(full, toBytes(edited)).mode = node.mode;
}
