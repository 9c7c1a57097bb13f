import { Failure, notModelled } from '../language/leave.ts';
import { eachInput, readPath, readSize } from './inputs.ts';
import { tool } from './tool.ts';

const NAMES: Readonly<Record<string, string>> = {
  '\0': '\\0',
  '\u0007': '\\a',
  '\b': '\\b',
  '\t': '\\t',
  '\n': '\\n',
  '\v': '\\v',
  '\f': '\\f',
  '\r': '\\r',
};

/** Bytes on a line of `od`. */
const ROW = 16;

interface Form {
  readonly bytes: number;
  readonly show: (bytes: string) => string;
}

const integerOf = (bytes: string): number =>
  [...bytes].reduceRight((sum, letter) => sum * 256 + letter.charCodeAt(0), 0);

function characterText(byte: string): string {
  const code = byte.charCodeAt(0);
  const text = NAMES[byte] ?? (code < 32 || code > 126 ? code.toString(8).padStart(3, '0') : byte);
  return text.padStart(4);
}

/** The formats of `-t` and the letters that stand for some of them. */
function formOf(type: string): Form {
  const found = /^([coux])([124]?)$/.exec(type);
  if (found === null) throw notModelled(`the type ${type}`);
  const [, kind = '', size] = found;
  if (kind === 'c') return { bytes: 1, show: characterText };
  const bytes = Number(size || 4);
  const base = kind === 'x' ? 16 : kind === 'o' ? 8 : 10;
  const width = kind === 'x' ? bytes * 2 : Math.ceil((bytes * 8) / (kind === 'o' ? 3 : Math.log2(10)));
  return {
    bytes,
    show: (part) =>
      ` ${integerOf(part)
        .toString(base)
        .padStart(width, base === 10 ? ' ' : '0')}`,
  };
}

export const od = tool(
  {
    name: 'od',
    usage: '[OPTION]... [FILE]...',
    letters: 'A:t:N:j:vcxob',
    names: { 'address-radix': 'A', format: 't', 'read-bytes': 'N', 'skip-bytes': 'j', 'output-duplicates': 'v' },
  },
  function* (shell, options, paths) {
    const amount = (text: string): number =>
      /^0\d+$/.test(text) ? Number.parseInt(text, 8) : /^0x/.test(text) ? Number(text) : readSize(text);
    const skipped = amount(options.text('j') ?? '0');
    const end = skipped + (options.all('N').map(amount).at(-1) ?? Number.POSITIVE_INFINITY);
    let bytes = '';
    const status = yield* eachInput(shell, 'od', paths, function* () {
      bytes += (yield* shell.readRecord('', { bytesMax: end - bytes.length })).text;
    });
    if (status !== 0 && bytes === '') return status;
    if (skipped > bytes.length) throw new Failure('cannot skip past end of combined input');
    bytes = bytes.slice(skipped);
    const short = Object.entries({ c: 'c', x: 'x2', b: 'o1', o: 'o2' }).filter(([letter]) => options.has(letter));
    const [type = 'o2', second] = [...options.all('t'), ...short.map(([, each]) => each)];
    if (second !== undefined) throw notModelled('a second type');
    const form = formOf(type);
    if (!/^[doxn]/.test(options.text('A') ?? 'o'))
      throw new Failure(`invalid output address radix '${options.text('A')}'`);
    const radix = { d: 10, x: 16, o: 8 }[options.text('A') ?? 'o'];
    const address = (at: number): string =>
      radix === undefined ? '' : (at + skipped).toString(radix).padStart(radix === 16 ? 6 : 7, '0');
    let before = '';
    let starred = false;
    for (let at = 0; at < bytes.length; at += ROW) {
      const row = bytes.slice(at, at + ROW);
      if (row === before && row.length === ROW && !options.has('v')) {
        if (!starred) yield* shell.print('*\n');
        starred = true;
        continue;
      }
      before = row;
      starred = false;
      let text = address(at);
      for (let index = 0; index < row.length; index += form.bytes)
        text += form.show(row.slice(index, index + form.bytes));
      yield* shell.print(`${text}\n`);
    }
    if (radix !== undefined) yield* shell.print(`${address(bytes.length)}\n`);
    return status;
  },
);

export const split = tool(
  {
    name: 'split',
    most: 2,
    counts: 'a',
    exclusive: ['lbn'],
    digits: 'l',
    usage: '[OPTION]... [FILE [PREFIX]]',
    letters: 'l:b:n:da:',
    names: {
      lines: 'l',
      number: 'n',
      bytes: 'b',
      'numeric-suffixes': 'd',
      'suffix-length': 'a',
      'additional-suffix': 'end:',
    },
  },
  function* (shell, options, [path = '-', prefix = 'x']) {
    const all = yield* readPath(shell, path);
    const bytes = options.text('b');
    const count = options.count('l', 1) ?? 1_000;
    const lines = all.match(/[^\n]*\n|[^\n]+$/g) ?? [];
    if (options.text('n')?.includes('/')) throw notModelled(`-n ${options.text('n')}`);
    const chunks = options.count('n', 1);
    const units: readonly string[] = options.has('b', 'n') ? [...all] : lines;
    const size = Math.max(
      1,
      chunks !== undefined ? Math.floor(all.length / chunks) : bytes === undefined ? count : readSize(bytes),
    );
    const width = Number(options.text('a') ?? 2);
    const parts = chunks ?? Math.ceil(units.length / size);
    if (parts > (options.has('a') ? (options.has('d') ? 10 : 26) ** width : options.has('d') ? 90 : 650))
      throw notModelled('having more parts than suffixes');
    shell.spend(parts);
    for (let number = 0; number < parts; number++) {
      const part = units.slice(number * size, number === parts - 1 ? undefined : (number + 1) * size);
      const letters = Array.from({ length: width }, (_, place) =>
        String.fromCharCode(97 + (Math.floor(number / 26 ** (width - 1 - place)) % 26)),
      );
      const suffix = options.has('d') ? String(number).padStart(width, '0') : letters.join('');
      shell.tree.write(shell.path(prefix + suffix + (options.text('end') ?? '')), part.join(''));
    }
    return 0;
  },
);

export const expand = tool(
  { name: 'expand', usage: '[OPTION]... [FILE]...', letters: 'it:', names: { initial: 'i', tabs: 't' } },
  (shell, options, paths) =>
    eachInput(shell, 'expand', paths, function* () {
      if (/[, /]/.test(options.text('t') ?? '')) throw notModelled('a list of tab stops');
      const width = options.count('t', 1) ?? 8;
      const lines = (yield* shell.readAll()).split('\n').map((line) => {
        let text = '';
        for (const letter of line)
          text +=
            letter === '\t' && !(options.has('i') && /[^ ]/.test(text))
              ? ' '.repeat(width - (text.length % width))
              : letter;
        return text;
      });
      yield* shell.write(1, lines.join('\n'));
    }),
);

/** The polynomial of POSIX cksum. */
const POLYNOMIAL = 0x04c11db7;

function posixSum(bytes: string): number {
  let sum = 0;
  const add = (byte: number): void => {
    sum ^= byte << 24;
    for (let bit = 0; bit < 8; bit++) sum = (sum & 0x80000000) === 0 ? sum << 1 : (sum << 1) ^ POLYNOMIAL;
  };
  for (const letter of bytes) add(letter.charCodeAt(0));
  for (let length = bytes.length; length > 0; length = Math.floor(length / 256)) add(length & 255);
  return ~sum >>> 0;
}

export const cksum = tool({ name: 'cksum', usage: '[FILE]...' }, (shell, _, paths) =>
  eachInput(shell, 'cksum', paths, function* (path) {
    const bytes = yield* shell.readAll();
    yield* shell.print(`${posixSum(bytes)} ${bytes.length}${paths.length === 0 ? '' : ` ${path}`}\n`);
  }),
);
