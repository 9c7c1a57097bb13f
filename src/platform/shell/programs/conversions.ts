import { toText } from '../../../sim/byte-strings.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { floatText } from '../text/printf.ts';
import { eachInput } from './inputs.ts';
import { type Options, tool } from './tool.ts';

export const envsubst = tool({ name: 'envsubst', usage: '[SHELL-FORMAT]' }, function* (shell, _, [only]) {
  const values = shell.variables.exported();
  const text = toText(yield* shell.readAll()).replace(
    /\$\{([A-Za-z_]\w*)\}|\$([A-Za-z_]\w*)/g,
    (whole, braced, bare) =>
      only === undefined || only.split(/\W+/).includes(braced ?? bare) ? (values.get(braced ?? bare) ?? '') : whole,
  );
  yield* shell.print(text);
  return 0;
});

const UNITS = 'KMGTPEZY';

export const numfmt = tool(
  { name: 'numfmt', usage: '[OPTION]... [NUMBER]...', names: { from: 'from:', to: 'to:', suffix: 'suffix:' } },
  function* (shell, options, numbers) {
    const wrong = [...options.all('to'), ...options.all('from')].find(
      (unit) => !/^(?:none|auto|si|iec|iec-i)$/.test(unit),
    );
    if (wrong !== undefined) throw new Failure(`invalid argument ‘${wrong}’`);
    for (const line of numbers.length > 0 ? numbers : ((yield* shell.readAll()).match(/.+/g) ?? [])) {
      if (/\s/.test(line)) throw notModelled('a line of several fields');
      const suffix = options.text('suffix') ?? '';
      const bare = line.endsWith(suffix) ? line.slice(0, line.length - suffix.length) : line;
      yield* shell.print(`${withUnit(withoutUnit(bare, options), options.text('to') ?? 'none')}${suffix}\n`);
    }
    return 0;
  },
);

function withoutUnit(text: string, options: Options): number {
  const [, digits, unit, binary] = /^(-?\d*\.?\d+)(?:([KMGTP])(i)?)?$/.exec(text) ?? [];
  if (digits === undefined || (unit !== undefined && !options.has('from')))
    throw new Failure(`invalid number: '${text}'`, 2);
  if (options.text('from') !== 'auto' && (binary !== undefined) !== (options.text('from') === 'iec-i'))
    throw new Failure(`invalid suffix in input: ‘${text}’`, 2);
  if (unit === undefined) return Number(digits);
  const base = binary !== undefined || options.text('from') === 'iec' ? 1_024 : 1_000;
  return Math.ceil(Number(digits) * base ** (UNITS.indexOf(unit) + 1));
}

/** Rounded away from zero, with one digit behind the point below ten. */
function withUnit(value: number, system: string): string {
  if (value < 0) return `-${withUnit(-value, system)}`;
  const base = system === 'si' ? 1_000 : 1_024;
  if (system === 'none') return String(value);
  if (Math.ceil(value) < base)
    return floatText('f', value < 10 ? Math.ceil(value * 10) / 10 : Math.ceil(value), {
      flags: '',
      width: 0,
      precision: 0,
    });
  let power = 1;
  while (Math.ceil(value / base ** power) >= base) power++;
  const tenths = Math.ceil((value * 10) / base ** power) / 10;
  return `${tenths < 10 ? tenths.toFixed(1) : Math.ceil(tenths)}${UNITS[power - 1]}${system === 'iec-i' ? 'i' : ''}`;
}

export const strings = tool(
  {
    name: 'strings',
    usage: '[-n LENGTH] [FILE]...',
    letters: 'an:t:e:',
    names: { all: 'a', bytes: 'n', radix: 't', encoding: 'e' },
    digits: 'n',
  },
  (shell, options, paths) =>
    eachInput(shell, 'strings', paths, function* () {
      const encoding = options.text('e') ?? 's';
      if (encoding !== 's' && encoding !== 'S') throw notModelled(`the encoding ${encoding}`);
      const radix = [8, 10, 16][['o', 'd', 'x'].indexOf(options.text('t') ?? 'd')];
      if (radix === undefined) throw new Failure('the radix is o, d or x');
      for (const { 0: run, index } of (yield* shell.readAll()).matchAll(
        encoding === 's' ? /[\t -~]+/g : /[\t -~\x80-\xff]+/g,
      )) {
        const place = options.has('t') ? `${index.toString(radix).padStart(7)} ` : '';
        if (run.length >= (options.count('n', 1) ?? 4)) yield* shell.write(1, `${place}${run}\n`);
      }
    }),
);

export const unexpand = tool(
  { name: 'unexpand', usage: '[OPTION]... [FILE]...', letters: 'at:', names: { all: 'a', tabs: 't' } },
  (shell, options, paths) =>
    eachInput(shell, 'unexpand', paths, function* () {
      if (/[, /]/.test(options.text('t') ?? '')) throw notModelled('a list of tab stops');
      const width = options.count('t', 1) ?? 8;
      const tabbed = (blanks: string, at: number): string => {
        const tabs = Math.floor(((at % width) + blanks.length) / width);
        return tabs === 0 ? blanks : '\t'.repeat(tabs) + ' '.repeat((at + blanks.length) % width);
      };
      const text = yield* shell.readAll();
      if (/ \t|\t.* {2}/.test(text)) throw notModelled('a line that has both tabs and runs of blanks');
      const blanks = options.has('a', 't') ? / {2,}/g : /^ +/;
      yield* shell.write(
        1,
        text.replace(/.+/g, (line) => line.replace(blanks, tabbed)),
      );
    }),
);
