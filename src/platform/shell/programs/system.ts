import { toBytes, toText } from '../../../sim/byte-strings.ts';
import { pathOf } from '../builtins/names.ts';
import { timeOf } from '../kernel/file-nodes.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { mayDiffer, printError } from '../language/notices.ts';
import { demandUtc } from '../language/parameters.ts';
import type { Command, Shell } from '../language/shell.ts';
import { demandDate, formatTime } from '../text/dates.ts';
import { baseName } from './files.ts';
import { readDuration } from './inputs.ts';
import { type Options, tool } from './tool.ts';
import { demandUser } from './users.ts';

export const sleep = tool({ name: 'sleep', usage: 'NUMBER[SUFFIX]...' }, function* (shell, _, times) {
  if (times.length === 0) throw new Failure('missing operand');
  yield* shell.sleep(times.reduce((sum, time) => sum + readDuration(time), 0));
  return 0;
});

const ISO: Readonly<Record<string, string>> = {
  date: '%F',
  hours: '%FT%H%:z',
  minutes: '%FT%H:%M%:z',
  seconds: '%FT%H:%M:%S%:z',
  ns: '%FT%H:%M:%S,%N%:z',
};

export const date = tool(
  {
    name: 'date',
    exclusive: ['dr'],
    usage: '[OPTION]... [+FORMAT]',
    letters: 'uRd:I?r:s:',
    demand: (options, [format = '']) => {
      if (options.has('s')) throw notModelled('option -s');
      if (/%[7-9]?N/.test(format) && /\.\d{7}/.test(options.text('d') ?? ''))
        throw notModelled('a time finer than microseconds');
    },
    names: {
      utc: 'u',
      universal: 'u',
      date: 'd',
      'iso-8601': 'I',
      'rfc-3339': 'rfc:',
      'rfc-email': 'R',
      reference: 'r',
      set: 's',
    },
  },
  function* (shell, options, [format, extra]) {
    if (extra !== undefined) throw new Failure(`extra operand '${extra}'`);
    if (!options.has('u')) demandUtc(shell);
    const nowMs = shell.host.wallMs();
    const text = options.text('d');
    const like = options.text('r');
    const ms =
      text !== undefined
        ? demandDate(text, nowMs)
        : like !== undefined
          ? timeOf(shell.tree.get(shell.path(like)))
          : nowMs;
    if (
      [format, ...['I', 'R', 'rfc'].map((option) => options.text(option))].filter((each) => each !== undefined).length >
      1
    )
      throw new Failure('multiple output formats specified');
    if (/^\d{8}/.test(format ?? '')) throw notModelled('setting the clock');
    if (format !== undefined && !format.startsWith('+')) throw new Failure(`invalid date '${format}'`);
    yield* shell.print(`${formatTime(format?.slice(1) ?? patternOf(), ms)}\n`);
    return 0;

    function patternOf(): string {
      const precision = options.text('I') ?? options.text('rfc');
      if (precision !== undefined) {
        const name = Object.keys(ISO).find((each) => each.startsWith(precision || 'date'));
        if (name === undefined) throw new Failure(`invalid argument '${precision}' for '--iso-8601'`);
        const pattern = ISO[name] as string;
        return options.has('rfc') ? pattern.replace('T', ' ').replace(',', '.') : pattern;
      }
      return options.has('R') ? '%a, %d %b %Y %H:%M:%S %z' : '%a %b %e %H:%M:%S %Z %Y';
    }
  },
);

export const uname = tool(
  {
    name: 'uname',
    most: 0,
    usage: '[OPTION]...',
    letters: 'asnrvmo',
    names: {
      all: 'a',
      'kernel-name': 's',
      nodename: 'n',
      'kernel-release': 'r',
      'kernel-version': 'v',
      machine: 'm',
      'operating-system': 'o',
    },
  },
  function* (shell, options) {
    const fields: readonly (readonly [string, string])[] = [
      ['s', 'Linux'],
      ['n', shell.host.name],
      ['r', '6.1.0-18-amd64'],
      ['v', '#1 SMP PREEMPT_DYNAMIC Debian 6.1.76-1 (2024-02-01)'],
      ['m', 'x86_64'],
      ['o', 'GNU/Linux'],
    ];
    const asked = fields.filter(([letter]) => options.has('a') || options.has(letter));
    yield* shell.print(`${(asked.length === 0 ? fields.slice(0, 1) : asked).map(([, text]) => text).join(' ')}\n`);
    return 0;
  },
);

export const id = tool(
  {
    name: 'id',
    exclusive: ['ugG'],
    usage: '[OPTION]... [USER]',
    letters: 'ugnGr',
    names: { user: 'u', group: 'g', groups: 'G', name: 'n' },
  },
  function* (shell, options, [user = shell.inherited.user]) {
    if (user !== 'root' && !options.has('n')) throw notModelled(`the user ${user}`);
    demandUser(shell, user);
    if (options.has('n', 'r') && !options.has('u', 'g', 'G'))
      throw new Failure('cannot print only names or real IDs in default format');
    const short = options.has('n') ? user : '0';
    yield* shell.print(options.has('u', 'g', 'G') ? `${short}\n` : 'uid=0(root) gid=0(root) groups=0(root)\n');
    return 0;
  },
);

/** A program that prints one line. */
const says = (name: string, letters: string, text: (shell: Shell, options: Options) => string): Command =>
  tool({ name, usage: '', letters }, function* (shell, options, [operand]) {
    if (operand !== undefined)
      throw name === 'hostname' ? notModelled('setting the name') : new Failure(`extra operand ‘${operand}’`);
    yield* shell.print(`${text(shell, options)}\n`);
    return 0;
  });

export const whoami = says('whoami', '', ({ inherited }) => inherited.user);
export const arch = says('arch', '', () => 'x86_64');
export const nproc = says('nproc', '', () => '2');
export const hostname = says('hostname', 'fs', ({ host }, options) =>
  options.has('s') ? host.name.replace(/\..*/, '') : host.name,
);

export const tty = tool({ name: 'tty', usage: '[OPTION]...', letters: 's' }, function* (shell, options) {
  if (!options.has('s')) yield* shell.print('not a tty\n');
  return 1;
});

export const which = tool({ name: 'which', usage: '[-as] NAME...', letters: 'as' }, function* (shell, options, names) {
  if (options.has('a', 's')) mayDiffer(shell, `which -${options.last('as')}`);
  let status = names.length === 0 ? 1 : 0;
  for (const name of names) {
    const path = pathOf(shell, name);
    if (path === null) status = 1;
    else if (!options.has('s')) yield* shell.print(`${path}\n`);
  }
  return status;
});

export const basename = tool(
  { name: 'basename', stops: true, usage: 'NAME [SUFFIX]', letters: 'as:', names: { multiple: 'a', suffix: 's' } },
  function* (shell, options, operands) {
    const [first, second] = operands;
    if (first === undefined) throw new Failure('missing operand');
    const many = options.has('a', 's');
    if (!many && operands.length > 2) throw new Failure(`extra operand ‘${operands[2]}’`);
    const suffix = options.text('s') ?? (many ? '' : (second ?? ''));
    for (const path of many ? operands : [first]) {
      const name = path && baseName(path);
      yield* shell.print(
        `${suffix !== '' && name !== suffix && name.endsWith(suffix) ? name.slice(0, -suffix.length) : name}\n`,
      );
    }
    return 0;
  },
);

export const dirname = tool({ name: 'dirname', usage: 'NAME...' }, function* (shell, _, paths) {
  if (paths.length === 0) throw new Failure('missing operand');
  for (const path of paths) {
    const bare = path.replace(/\/+$/, '');
    const folder = bare.replace(/\/*[^/]*$/, '');
    yield* shell.print(`${folder !== '' ? folder : path.startsWith('/') ? '/' : '.'}\n`);
  }
  return 0;
});

/** `yes` writes for ever; each portion costs a little time, so that `timeout` ends it. */
const YES_US = 100;

export const yes = tool({ name: 'yes', usage: '[STRING]...' }, function* (shell, _, words) {
  const line = `${words.length === 0 ? 'y' : words.join(' ')}\n`;
  const portion = toBytes(line).repeat(Math.ceil(4_096 / line.length));
  for (;;) {
    yield* shell.write(1, portion);
    yield { untilUs: shell.kernel.nowUs + YES_US };
  }
});

export const clear: Command = (shell) => {
  if (!shell.options.has('interactive')) mayDiffer(shell, 'clear, which fails without a terminal,');
  return 0;
};

/** Ordinary files have no cache here. */
export const sync = tool(
  { name: 'sync', usage: '[FILE]...', letters: 'df', names: { data: 'd', 'file-system': 'f' } },
  (shell, _, paths) => {
    for (const path of paths) shell.tree.get(shell.path(path));
    return 0;
  },
);

/** `logger`: the message goes nowhere but, with `-s`, to the errors. */
export const logger = tool(
  {
    name: 'logger',
    usage: '[OPTION]... [MESSAGE]',
    letters: 'ip:st:',
    names: { priority: 'p', stderr: 's', tag: 't' },
  },
  function* (shell, options, words) {
    const message = words.length > 0 ? words.join(' ') : toText(yield* shell.readAll());
    if (options.has('s')) yield* printError(shell, `${options.text('t') ?? shell.inherited.user}: ${message}`);
    return 0;
  },
);
