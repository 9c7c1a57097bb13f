import type { Supervisor } from '../../sim/host/journal.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { notModelled } from './command.ts';
import { namesOf } from './documents.ts';
import { sizeBytes } from './journald.ts';
import { Ending } from './misuse.ts';
import { parseDurationUs } from './wall-time.ts';

/** systemd's defaults. A limit is infinite where a unit sets none. */
const DEFAULTS = {
  ExecStart: '',
  User: '',
  Restart: 'no' as Supervisor['policy'],
  RestartSec: 100 * MS,
  TimeoutStopSec: 90 * SECOND,
  StartLimitBurst: 5,
  StartLimitIntervalSec: 10 * SECOND,
  MemoryMax: Infinity,
  MemoryHigh: Infinity,
  /** In percent of a core. */
  CPUQuota: Infinity,
  LimitNOFILE: Infinity,
  LimitNPROC: Infinity,
  Environment: [] as readonly string[],
  EnvironmentFile: [] as readonly string[],
};

export type UnitSettings = Readonly<typeof DEFAULTS>;
type Directive = keyof UnitSettings;

const count = (form: RegExp) => (text: string) =>
  text === 'infinity' ? Infinity : Number(form.exec(text)?.[1] ?? Number.NaN);
const size = (text: string): number | null => (text === 'infinity' ? Infinity : sizeBytes(text));
/** What a value means, given the one before it; null or NaN for a form that is not modelled. */
const READERS: { readonly [Name in Directive]: (text: string, before: UnitSettings) => UnitSettings[Name] | null } = {
  ExecStart: (text) => text,
  User: (text) => text,
  Restart: (text) => (['no', 'on-failure', 'always'] as const).find((each) => each === text) ?? null,
  RestartSec: parseDurationUs,
  TimeoutStopSec: parseDurationUs,
  StartLimitBurst: count(/^(\d+)$/),
  StartLimitIntervalSec: parseDurationUs,
  MemoryMax: size,
  MemoryHigh: size,
  CPUQuota: count(/^([1-9]\d*)%$/),
  // Of `soft:hard`, Go and Node take the hard limit of files for themselves.
  LimitNOFILE: count(/^(?:\d+:)?(\d+)$/),
  LimitNPROC: count(/^(\d+)(?::\d+)?$/),
  Environment: (text, before) => [
    ...before.Environment,
    ...(text.match(/(?:[^\s"']|"[^"]*"|'[^']*')+/g) ?? []).map(unquoted),
  ],
  EnvironmentFile: (text, before) => [...before.EnvironmentFile, text],
};
const OLD_NAMES: Readonly<Record<string, string>> = {
  MemoryLimit: 'MemoryMax',
  StartLimitInterval: 'StartLimitIntervalSec',
};
/** They change nothing that a run shows. */
const HARMLESS = /^(Description|Documentation|After|Wants|WantedBy)$/;
/** They act on every machine. Whether the others do depends on the model of the program. */
const SUPERVISION: readonly Directive[] = ['Restart', 'RestartSec', 'TimeoutStopSec'];

const unquoted = (text: string): string => text.replace(/"([^"]*)"|'([^']*)'/g, '$1$2');

/** The variables that `NAME=value` lines set. The last line counts. */
export function variablesIn(text: string): Map<string, string> {
  return new Map([...text.matchAll(/^ *(\w+)=(.*?) *$/gm)].map(([, name = '', value = '']) => [name, unquoted(value)]));
}

/** A unit file and its drop-ins. Ends the calling tool at a line that is not modelled. */
function settingsOf(texts: readonly string[]): UnitSettings {
  let settings = DEFAULTS;
  // systemd ignores what stands before the first section.
  const lines = texts.flatMap((text) => (/^\[[\s\S]*/m.exec(text)?.[0] ?? '').replaceAll('\\\n', ' ').split('\n'));
  for (const line of lines) {
    const [, written, text = ''] = /^\s*(\w+) *= *(.*?)\s*$/.exec(line) ?? [];
    if (written === undefined || HARMLESS.test(written)) continue;
    const name = ((Object.hasOwn(OLD_NAMES, written) && OLD_NAMES[written]) || written) as Directive;
    const value = !Object.hasOwn(READERS, name) ? null : text === '' ? DEFAULTS[name] : READERS[name](text, settings);
    if (value !== null && !Number.isNaN(value)) settings = { ...settings, [name]: value };
    // A comment behind a value spoils it, and systemd then ignores the line.
    else if (!text.includes('#')) throw new Ending(notModelled('systemctl', line.trim()));
  }
  return settings;
}

/** The files of a host, as far as a unit needs them. */
interface Files {
  read(path: string): string | null;
  write(path: string, text: string): void;
  walk(path: string): readonly { readonly path: string }[];
}

/** The unit of a host's service, as systemd last read it. */
export class UnitFile {
  readonly path: string;
  settings: UnitSettings;
  private readonly machine: Machine;
  private readonly shipped: string;
  private readonly effective: readonly Directive[];
  private readonly startsUs: Us[] = [];
  private files: Files | null = null;

  /** `lines`: those of `[Service]`. `effective`: the directives that the owner reads, or acts on by `onStart` and `onStop`. */
  constructor(machine: Machine, name: string, lines: readonly string[], effective: readonly Directive[]) {
    this.machine = machine;
    this.path = `/etc/systemd/system/${name}.service`;
    this.shipped = `${['[Service]', ...lines].join('\n')}\n`;
    this.effective = [...SUPERVISION, ...effective];
    this.settings = settingsOf([this.shipped]);
  }

  /** Puts the file among those of the host's shells. */
  install(files: Files): void {
    this.files = files;
    files.write(this.path, this.shipped);
  }

  /** The file and its drop-ins, in the order in which they are read. */
  paths(): string[] {
    const dropIns = this.files?.walk(`${this.path}.d`).map(({ path }) => path) ?? [];
    return [this.path, ...dropIns.filter((path) => path.endsWith('.conf'))];
  }

  /** `systemctl daemon-reload`. Returns the directives that have changed and have no effect on this program. */
  reload(): string[] {
    const before = this.settings;
    this.settings = settingsOf(this.paths().map((path) => this.files?.read(path) ?? ''));
    if (this.machine.isUp || !this.effective.includes('StartLimitBurst')) this.supervise();
    const changed = (name: Directive): boolean => `${before[name]}` !== `${this.settings[name]}`;
    return (namesOf(DEFAULTS) as Directive[]).filter((name) => changed(name) && !this.effective.includes(name));
  }

  /** The variables of a process that starts now. Those of files override those of the unit. */
  environment(): Map<string, string> {
    const { Environment, EnvironmentFile } = this.settings;
    const texts = EnvironmentFile.map((path) => this.files?.read(path.replace(/^-/, '')) ?? '');
    return variablesIn([...Environment, ...texts].join('\n'));
  }

  /** For `systemctl show`. */
  properties(): (readonly [string, string | number])[] {
    const { Environment, CPUQuota: quota } = this.settings;
    const limits = (['MemoryHigh', 'MemoryMax', 'LimitNOFILE', 'LimitNPROC'] as const).map(
      (name) => [name, this.settings[name]] as const,
    );
    return [
      ['Environment', Environment.join(' ')],
      ['CPUQuotaPerSecUSec', quota === Infinity ? 'infinity' : quota < 100 ? `${quota * 10}ms` : `${quota / 100}s`],
      ...limits.map(([name, limit]) => [name, limit === Infinity ? 'infinity' : limit] as const),
    ];
  }

  onStart(nowUs: Us): void {
    this.startsUs.push(nowUs);
    this.supervise();
  }

  /** Gives a service up that has been started too often. */
  onStop(nowUs: Us): void {
    const { machine, settings } = this;
    const burstUs = this.startsUs[this.startsUs.length - settings.StartLimitBurst];
    if (burstUs === undefined || nowUs - burstUs >= settings.StartLimitIntervalSec) return;
    machine.supervisor.policy = 'no';
    machine.log('error', () => 'Start request repeated too quickly.');
    machine.reached('start-limit-hit');
  }

  private supervise(): void {
    Object.assign(this.machine.supervisor, { policy: this.settings.Restart, delayUs: this.settings.RestartSec });
  }
}

/** The lines of a unit that restarts its service as a plan says. */
export function restartLines({ restart, restartDelayUs }: { restart: string; restartDelayUs: Us }): string[] {
  return [`Restart=${restart}`, `RestartSec=${Math.ceil(restartDelayUs / MS)}ms`];
}
