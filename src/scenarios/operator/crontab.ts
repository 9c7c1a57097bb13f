import type { Steps } from '../../platform/shell/kernel/process.ts';
import { notModelled } from '../../platform/shell/language/leave.ts';
import { spawn } from '../../platform/shell/language/processes.ts';
import type { Command, Shell } from '../../platform/shell/language/shell.ts';
import { readPath } from '../../platform/shell/programs/inputs.ts';
import { tool } from '../../platform/shell/programs/tool.ts';
import { loginShell } from '../../platform/shell/run-script.ts';
import { formatTime } from '../../platform/shell/text/dates.ts';

const FOLDER = '/var/spool/cron/crontabs';
const FILE = `${FOLDER}/root`;
const DAEMON = '/usr/sbin/cron -f';
const MINUTE_MS = 60_000;

// Libraries for cron expressions read other dialects and bring their own clock; five fields are matched here.
const FIELDS = [
  { name: 'minute', least: 0, most: 59, words: '' },
  { name: 'hour', least: 0, most: 23, words: '' },
  { name: 'day-of-month', least: 1, most: 31, words: '' },
  { name: 'month', least: 1, most: 12, words: 'jan feb mar apr may jun jul aug sep oct nov dec' },
  { name: 'day-of-week', least: 0, most: 7, words: 'sun mon tue wed thu fri sat' },
] as const;
const SHORTHANDS: Readonly<Record<string, string>> = {
  '@hourly': '0 * * * *',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@weekly': '0 0 * * 0',
  '@monthly': '0 0 1 * *',
  '@yearly': '0 0 1 1 *',
};

interface Job {
  /** What each field allows. */
  readonly times: readonly (readonly number[])[];
  /** Where both kinds of day are restricted, one of them is enough. */
  readonly eitherDay: boolean;
  readonly command: string;
  readonly variables: ReadonlyMap<string, string>;
}

/** Empty when the text is wrong. */
function valuesOf(text: string, { least, most, words }: (typeof FIELDS)[number]): number[] {
  const values: number[] = [];
  const numbered = text.toLowerCase().replace(/[a-z]+/g, (word) => String(least + words.split(' ').indexOf(word)));
  for (const part of numbered.replaceAll('*', `${least}-${most}`).split(',')) {
    const [, from, to = from, step = '1'] = /^(\d+)(?:-(\d+)(?:\/([1-9]\d*))?)?$/.exec(part) ?? [];
    if (!(Number(from) >= least && Number(to) <= most)) return [];
    for (let value = Number(from); value <= Number(to); value += Number(step)) values.push(value);
  }
  return values;
}

/** The jobs of a crontab, or its first mistake behind the number of its line, which crontab counts from 0. */
function jobsOf(text: string): Job[] | string {
  const jobs: Job[] = [];
  const variables = new Map([
    ['SHELL', '/bin/sh'],
    ['PATH', '/usr/bin:/bin'],
  ]);
  for (const [at, line] of text.split('\n').entries()) {
    const [, name, , value = ''] = /^\s*(\w+)\s*=\s*(["']?)(.*)\2$/.exec(line) ?? [];
    if (name !== undefined) variables.set(name, value);
    if (name !== undefined || /^\s*(#|$)/.test(line)) continue;
    const spelt = line.trim().replace(/^@\w+/, (word) => SHORTHANDS[word] ?? word);
    const words = spelt.split(/\s+/);
    if (spelt.startsWith('@')) throw notModelled(words[0] as string);
    const times = FIELDS.map((field, index) => valuesOf(words[index] ?? '', field));
    const wrong = FIELDS[times.findIndex((values) => values.length === 0)];
    if (wrong !== undefined || words.length < 6) return `${at}: bad ${wrong?.name ?? 'command'}`;
    const command = spelt.replace(/^(\S+\s+){5}/, '');
    if (/(?<!\\)%/.test(command))
      throw notModelled('a bare %, which ends the command and begins its input (write \\%),');
    const eitherDay = !words[2]?.startsWith('*') && !words[4]?.startsWith('*');
    jobs.push({ times, eitherDay, command: command.replaceAll('\\%', '%'), variables: new Map(variables) });
  }
  return jobs;
}

function isDue({ times, eitherDay }: Job, wallMs: number): boolean {
  // Sunday is 0 and 7.
  const now = formatTime('%M %H %d %m %w %u', wallMs).split(' ').map(Number);
  const [minute, hour, day, month, ...weekdays] = now.map((value, at) => times[Math.min(at, 4)]?.includes(value));
  const weekday = weekdays.includes(true);
  return (minute && hour && month && (eitherDay ? day || weekday : day && weekday)) === true;
}

/** Starts what is due at each minute of the host's own clock. What a job prints is lost, as on a host without mail. */
function* cron(shell: Shell, isOn: () => boolean): Steps<void> {
  const { host } = shell;
  while (host.files.find(FILE) !== null) {
    const dueMs = (Math.floor(host.wallMs() / MINUTE_MS) + 1) * MINUTE_MS;
    yield* shell.sleep((dueMs + 1_000 - host.wallMs()) * 1_000);
    const jobs = isOn() && host.files.find(FILE) !== null ? jobsOf(host.files.read(FILE)) : [];
    for (const { command, variables } of typeof jobs === 'string' ? [] : jobs.filter((job) => isDue(job, dueMs))) {
      const own = loginShell(host, () => {});
      own.complain = shell.complain;
      for (const [name, text] of variables) own.variables.replace(name, { text, exported: true });
      own.options.add('dash');
      const words = [variables.get('SHELL') as string, '-c', command];
      spawn(shell, words.join(' '), own, (each) => host.interpreter.words(each, words, false));
    }
  }
}

function* install(shell: Shell, path: string, isOn: () => boolean): Steps<number> {
  const { host, kernel } = shell;
  const text = yield* readPath(shell, path);
  if (/(?:^|\n)[^#\n][^\n]*$/.test(text)) {
    yield* shell.warn("new crontab file is missing newline before EOF, can't install.");
    return 1;
  }
  const jobs = jobsOf(text);
  if (typeof jobs === 'string') {
    yield* shell.warn(`"${path}":${jobs}\nerrors in crontab file, can't install.`);
    return 1;
  }
  host.files.makeFolders(FOLDER);
  host.files.write(FILE, text);
  if (![...kernel.processes.values()].some((each) => each.host === host.name && each.name === DAEMON)) {
    const own = loginShell(host, () => {});
    const { complain, line } = shell;
    own.complain = (complaint) => complain({ ...complaint, line });
    spawn(own, DAEMON, own, (each) => cron(each, isOn)).outlivesBoot = true;
  }
  return 0;
}

/** Root's crontab. Its jobs run while `isOn` holds of their host. */
export function crontab(isOn: (host: string) => boolean): Command {
  return tool(
    { name: 'crontab', usage: 'FILE | - | -l | -r', letters: 'lru:' },
    function* (shell, options, [path = '-']) {
      const { files, name } = shell.host;
      if ((options.text('u') ?? 'root') !== 'root') throw notModelled('the crontab of another user');
      if (!options.has('l', 'r')) return yield* install(shell, path, () => isOn(name));
      if (files.find(FILE) === null) {
        yield* shell.warn('no crontab for root');
        return 1;
      }
      if (options.has('r')) files.remove(FILE);
      else yield* shell.print(files.read(FILE));
      return 0;
    },
  );
}
