import { MS, SECOND } from '../../../../sim/time.ts';
import { tabbed } from '../../columns.ts';
import { type CommandResult, ok, wrongUse } from '../../command.ts';
import { unknownVerb } from '../../misuse.ts';
import { type Call, fail, gap, lines, type Steps, sleep, tool } from '../../tool.ts';
import type { Unit } from '../../unit.ts';
import { ctimeText, plainText } from '../../wall-time.ts';
import { type HostProcess, processTable, shortName } from '../processes/process-table.ts';
import { sendSignal } from '../processes/signals.ts';
import { journalText, unitOf } from './journal.ts';
import { reboot } from './reboot.ts';
import { SUB_STATES, unitName, unitsOf } from './units.ts';

type Verb = (call: Call, words: readonly string[]) => Steps | CommandResult;

/** Units that a real host has, too, and patterns: to call them absent would be wrong. */
const UNMODELLED = /^(sshd?|cron|docker|containerd|kubelet|networking|systemd-.*)$|[.*]/;

const JOURNALD_CONF = '/etc/systemd/journald.conf';

function find({ args, fleet, machine }: Call, word: string): Unit | undefined {
  const unit = unitsOf(fleet, machine).find(({ name }) => name === unitName(word));
  return unit === undefined && UNMODELLED.test(unitName(word)) ? unitGap(args, word) : unit;
}

const mainProcess = (call: Call, { pid }: Unit): HostProcess | undefined =>
  processTable(call).find((each) => each.pid === pid);
const fileOf = (word: string): string => `${unitName(word)}.service`;
const enabledText = ({ enabled }: Unit): string => (enabled ? 'enabled' : 'disabled');

function* control(call: Call, words: readonly string[]): Steps {
  const { args } = call;
  const [verb] = args.operands;
  for (const word of words) {
    if (verb === 'restart' && unitName(word) === 'systemd-journald' && call.fleet.journald !== undefined) {
      if (call.exists?.(`${JOURNALD_CONF}.d`)) gap(args, `${JOURNALD_CONF}.d`);
      call.fleet.journald(call.machine).configure(call.readFile(JOURNALD_CONF) ?? '');
      continue;
    }
    const failure = `Failed to ${verb} ${fileOf(word)}: Unit ${fileOf(word)} not ${verb === 'stop' ? 'loaded' : 'found'}.`;
    const unit = find(call, word) ?? fail(5, failure);
    const main = mainProcess(call, unit);
    if (verb === 'kill' && main !== undefined) sendSignal(args, main);
    if (verb === (unit.enabled ? 'disable' : 'enable')) (unit.enable ?? gap(args, `${verb} ${word}`))(!unit.enabled);
    if (verb === 'reset-failed') unit.file?.resetFailed();
    if (verb === 'reload' || verb === 'edit' || (verb === 'reset-failed' && unit.file === undefined))
      call.mayDiffer?.(`systemctl ${verb}, which changes nothing here,`);
    if (verb === 'reload' && main === undefined) fail(1, `${fileOf(word)} is not active, cannot reload.`);
    const restarts = /^(?:reload-or-)?restart$/.test(verb ?? '') || (verb === 'try-restart' && main !== undefined);
    if (verb === 'stop' || restarts || (verb === 'disable' && args.has('--now'))) yield* unit.stop(`systemctl ${verb}`);
    if (verb === 'start' || restarts || (verb === 'enable' && args.has('--now'))) start(unit);
  }
  if (words.length === 0) for (const { file } of unitsOf(call.fleet, call.machine)) file?.resetFailed();
  return ok('');
}

function start(unit: Unit): void {
  const name = fileOf(unit.name);
  unit.start();
  if (unit.file?.hasHitLimit !== true) return;
  fail(
    1,
    `Job for ${name} failed because start of the service was attempted too often.
See "systemctl status ${name}" and "journalctl -xeu ${name}" for details.
To force a start use "systemctl reset-failed ${name}"
followed by "systemctl start ${name}" again.`,
  );
}

/** `is-active` and its kin: 0 when one of the units is as `wanted`. */
function question(wanted: string, code: number, answer: (unit: Unit | undefined, word: string) => string): Verb {
  return (call, words) => {
    const answers = words.map((word) => answer(find(call, word), word));
    return { ...ok(call.args.has('-q') ? '' : lines(answers)), code: answers.includes(wanted) ? 0 : code };
  };
}

function sinceText({ fleet, nowMs }: Call, { startedUs }: HostProcess): readonly [stamp: string, ago: string] {
  const ageUs = fleet.world.nowUs - startedUs;
  const [atMs, seconds] = [nowMs() - ageUs / MS, Math.floor(ageUs / SECOND)];
  const parts = [
    seconds >= 3_600 ? `${Math.floor(seconds / 3_600)}h ` : '',
    seconds >= 60 ? `${Math.floor(seconds / 60) % 60}min ` : '',
    seconds < 300 ? `${seconds % 60}s ` : '',
  ];
  return [`${ctimeText(atMs).slice(0, 3)} ${plainText(atMs)} UTC`, `${parts.join('')}ago`];
}

function statusText(call: Call, unit: Unit): string {
  const { args, fleet, machine } = call;
  const { name, state, result } = unit;
  const main = mainProcess(call, unit);
  const how = `${state}${state === 'failed' ? '' : ` (${SUB_STATES[state]})`}${result === 'success' ? '' : ` (Result: ${result})`}`;
  const logged = machine.journal.filter((line) => unitOf(fleet, machine, line) === name);
  const tail = logged.slice(Math.max(0, logged.length - (args.number('-n') ?? 10)));
  const head = lines([
    `${state === 'failed' ? '×' : state === 'inactive' ? '○' : '●'} ${name}.service - ${unit.description}`,
    `     Loaded: loaded (${unit.folder}/${name}.service; ${enabledText(unit)}; preset: enabled)`,
    `     Active: ${how}${main === undefined ? '' : ` since ${sinceText(call, main).join('; ')}`}`,
    ...(main === undefined ? [] : [`   Main PID: ${main.pid} (${shortName(main.command)})`]),
    ...(tail.length === 0 ? [] : ['']),
  ]);
  return head + tail.map((line) => journalText(fleet, machine, line)).join('');
}

const status: Verb = (call, words) => {
  const units = words.map((word) => find(call, word) ?? fail(4, `Unit ${fileOf(word)} could not be found.`));
  return {
    ...ok(units.map((unit) => statusText(call, unit)).join('\n')),
    code: units.every(({ state }) => state === 'active') ? 0 : 3,
  };
};

function propertiesText(call: Call, unit: Unit): string {
  const { args } = call;
  const main = mainProcess(call, unit);
  const all = new Map<string, string | number>([
    ['Restart', unit.restart],
    ['MainPID', unit.pid],
    ['Result', unit.result],
    ['MemoryCurrent', main?.bytes ?? '[not set]'],
    ['Id', `${unit.name}.service`],
    ['Description', unit.description],
    ['LoadState', 'loaded'],
    ['ActiveState', unit.state],
    ['SubState', SUB_STATES[unit.state]],
    ['UnitFileState', enabledText(unit)],
    ['ActiveEnterTimestamp', main === undefined ? '' : sinceText(call, main)[0]],
    ...(unit.file?.properties() ?? []),
    ...(unit.properties ?? []),
  ]);
  const wanted = [...args.list('-p'), ...args.list('-P')];
  if (wanted.length === 0) call.mayDiffer?.('which properties systemctl show lists');
  for (const name of wanted) if (!all.has(name)) gap(args, `the property ${name}`);
  const shown = [...all].filter(([name]) => wanted.length === 0 || wanted.includes(name));
  return lines(shown.map(([name, value]) => (args.has('--value', '-P') ? `${value}` : `${name}=${value}`)));
}

const show: Verb = (call, words) =>
  ok(words.map((word) => propertiesText(call, find(call, word) ?? unitGap(call.args, word))).join('\n'));

const cat: Verb = (call, words) => {
  const texts = words.flatMap((word) => {
    const { folder, file } = find(call, word) ?? fail(1, `No files found for ${fileOf(word)}.`);
    const paths = file?.paths() ?? [`${folder}/${fileOf(word)}`, `/etc/systemd/system/${fileOf(word)}.d/override.conf`];
    return paths
      .filter((path, at) => at === 0 || call.exists?.(path))
      .map((path) => `# ${path}\n${call.readFile(path) ?? gap(call.args, path)}`);
  });
  return ok(texts.join('\n'));
};

/** The manager's own variables. A shell's `export` is not among them: no unit is a child of that shell. */
const environment: Verb = ({ args, fleet, machine }, words) => {
  const [verb] = args.operands;
  const variables = fleet.managerEnvironment(machine);
  if (verb === 'show-environment') return ok(lines([...variables].map((pair) => pair.join('='))));
  for (const word of words) {
    const [, name = '', value] = /^([A-Za-z_]\w*)(?:=(.*))?$/.exec(word) ?? [];
    if (verb === 'unset-environment') variables.delete(name);
    else variables.set(name, value ?? fail(1, 'Failed to set environment: Invalid environment assignments'));
  }
  return ok('');
};

/** `list-units` and its kin. A host has no timers. */
const list: Verb = ({ args, fleet, machine, mayDiffer }, patterns) => {
  const [verb = 'list-units'] = args.operands;
  const states = [...args.list('--state'), ...(args.has('--failed') ? ['failed'] : [])];
  const isWanted = (unit: Unit): boolean =>
    states.every((each) => [unit.state, SUB_STATES[unit.state], enabledText(unit)].includes(each)) &&
    (unit.state !== 'inactive' || args.has('-a', '--state') || verb !== 'list-units') &&
    patterns.every((pattern) => unit.name.includes(unitName(pattern).replaceAll('*', '')));
  const units =
    verb === 'list-timers' || (args.text('-t') ?? 'service') !== 'service'
      ? []
      : unitsOf(fleet, machine).filter(isWanted);
  const rows = units.map((unit) => [
    fileOf(unit.name),
    ...(verb === 'list-units' ? ['loaded', unit.state, SUB_STATES[unit.state], unit.description] : [enabledText(unit)]),
  ]);
  const titles = verb === 'list-units' ? ['UNIT', 'LOAD', 'ACTIVE', 'SUB', 'DESCRIPTION'] : ['UNIT', 'STATE'];
  mayDiffer?.(`systemctl ${verb}, which lists only the units that are modelled,`);
  return ok(
    args.has('--no-legend') ? tabbed(rows, 0) : `${tabbed([titles, ...rows], 0)}\n${rows.length} units listed.\n`,
  );
};

const systemState: Verb = ({ fleet, machine }) =>
  unitsOf(fleet, machine).some(({ state }) => state === 'failed') ? { ...ok('degraded\n'), code: 1 } : ok('running\n');

const VERBS: ReadonlyMap<string, Verb> = new Map<string, Verb>([
  ...[
    'start',
    'stop',
    'restart',
    'try-restart',
    'kill',
    'enable',
    'disable',
    'reload',
    'reload-or-restart',
    'edit',
    'reset-failed',
  ].map((verb) => [verb, control] as const),
  ...['list-units', 'list-unit-files', 'list-timers'].map((verb) => [verb, list] as const),
  ['is-system-running', systemState],
  ...['set-environment', 'unset-environment', 'show-environment'].map((verb) => [verb, environment] as const),
  ['is-active', question('active', 3, (unit) => unit?.state ?? 'inactive')],
  ['is-failed', question('failed', 1, (unit) => unit?.state ?? 'inactive')],
  [
    'is-enabled',
    question('enabled', 1, (unit, word) =>
      enabledText(unit ?? fail(1, `Failed to get unit file state for ${fileOf(word)}: No such file or directory`)),
    ),
  ],
  ['status', status],
  ['show', show],
  ['cat', cat],
  ['reboot', (call) => reboot([], '', call)],
  [
    'daemon-reload',
    ({ args, fleet, machine, exists, mayDiffer }) => {
      for (const unit of unitsOf(fleet, machine)) {
        for (const name of unit.file?.reload() ?? []) mayDiffer?.(`${name}=, which has no effect on this model,`);
        if (
          unit.file === undefined &&
          ['', '.d'].some((end) => exists?.(`/etc/systemd/system/${unit.name}.service${end}`))
        )
          gap(args, 'a changed unit file');
      }
      return ok('');
    },
  ],
]);

export const systemctl = tool(
  {
    name: 'systemctl',
    about: `Controls the service under test and chrony: ${[...VERBS.keys()].join(', ')}. A unit that hangs is killed 90 s after stop.`,
    options:
      '-q,--quiet --no-pager -l,--full -n,--lines= -p,--property= -P= --value --now -s,--signal= -a,--all -t,--type= --state= --failed --no-legend --plain',
    operands: '[VERB] [UNIT...]',
    verbs: [...VERBS.keys()],
  },
  function* (call) {
    const [verb = 'list-units', ...words] = call.args.operands;
    const run = VERBS.get(verb);
    if (run === undefined) return unknownVerb('systemctl', verb);
    if (
      words.length === 0 &&
      !/^(?:daemon-reload|reboot|show-environment|list-.*|is-system-running|reset-failed)$/.test(verb)
    ) {
      return run === status || run === show
        ? gap(call.args, `${verb} without a unit`)
        : wrongUse(1, 'Too few arguments.\n');
    }
    yield sleep(50 * MS);
    const result = run(call, words);
    return 'code' in result ? result : yield* result;
  },
);

function unitGap(args: Call['args'], word: string): never {
  return gap(args, `the unit ${word}`, { unit: word.replace(/\.service$/, '') });
}
