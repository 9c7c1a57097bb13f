import { restarts, type Supervisor } from '../../sim/host/journal.ts';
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

/** The assignments that systemd would read. It ignores one that stands in the wrong section, or before the first. */
function assignmentsIn(text: string): { written: string; value: string; line: string }[] {
  let section = '';
  return text
    .replaceAll('\\\n', ' ')
    .split('\n')
    .flatMap((line) => {
      section = /^\s*\[(.*)\]\s*$/.exec(line)?.[1] ?? section;
      const [, written, value = ''] = /^\s*(\w+) *= *(.*?)\s*$/.exec(line) ?? [];
      if (written === undefined || section === '' || HARMLESS.test(written)) return [];
      const isKnown = Object.hasOwn(READERS, written) && written !== 'StartLimitBurst';
      if (isKnown && section !== (written === 'StartLimitIntervalSec' ? 'Unit' : 'Service')) return [];
      return [{ written, value, line: line.trim() }];
    });
}

const directiveOf = (written: string): Directive =>
  ((Object.hasOwn(OLD_NAMES, written) && OLD_NAMES[written]) || written) as Directive;

/** A unit file and its drop-ins. `unknown` hears of each line that is not modelled. */
function settingsOf(texts: readonly string[], unknown: (line: string) => void): UnitSettings {
  let settings = DEFAULTS;
  for (const { written, value: text, line } of texts.flatMap(assignmentsIn)) {
    const name = directiveOf(written);
    const value = !Object.hasOwn(READERS, name) ? null : text === '' ? DEFAULTS[name] : READERS[name](text, settings);
    if (value !== null && !Number.isNaN(value)) settings = { ...settings, [name]: value };
    // A comment behind a value spoils it, and systemd then ignores the line.
    else if (!text.includes('#')) unknown(line);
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
  /** The lines of the first files that are not modelled. Only a later one ends the calling tool. */
  private readonly tolerated: string[] = [];
  private files: Files | null = null;
  /** systemd counts starts in a window that begins with the first of them. */
  private window = { beginUs: 0, starts: 0 };
  /** The incarnation after whose end a start was refused, and the one whose failure `reset-failed` has cleared. */
  private refusedAfter = -1;
  private clearedAfter = -1;

  /**
   * `lines`: those of `[Service]`. `effective`: the directives that the owner reads, or acts on by `onStart` and `onStop`.
   * `own`: a team's unit file, which takes the place of `lines`, and its drop-ins.
   */
  constructor(
    machine: Machine,
    name: string,
    lines: readonly string[],
    effective: readonly Directive[],
    own: { readonly text?: string | undefined; readonly dropIns?: readonly string[] } = {},
  ) {
    this.machine = machine;
    this.path = `/etc/systemd/system/${name}.service`;
    this.shipped = own.text ?? `${['[Service]', ...lines].join('\n')}\n`;
    this.effective = [...SUPERVISION, ...effective];
    this.settings = settingsOf([this.shipped, ...(own.dropIns ?? [])], (line) => this.tolerated.push(line));
  }

  /** The directives in the text of one of the first files that have no effect here. */
  ignoredIn(text: string): string[] {
    const ignored = assignmentsIn(text).filter(
      ({ written, line }) => this.tolerated.includes(line) || !this.effective.includes(directiveOf(written)),
    );
    return [...new Set(ignored.map(({ written }) => written))];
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
    const texts = this.paths().map((path) => this.files?.read(path) ?? '');
    this.settings = settingsOf(texts, (line) => {
      if (!this.tolerated.includes(line)) throw new Ending(notModelled('systemctl', line));
    });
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
      ['StartLimitBurst', this.settings.StartLimitBurst],
      ['CPUQuotaPerSecUSec', quota === Infinity ? 'infinity' : quota < 100 ? `${quota * 10}ms` : `${quota / 100}s`],
      ...limits.map(([name, limit]) => [name, limit === Infinity ? 'infinity' : limit] as const),
    ];
  }

  /** Whether the last start was refused for the start limit. */
  get hasHitLimit(): boolean {
    return this.refusedAfter === this.machine.incarnation;
  }

  /** Whether `reset-failed` has been run since the process ended. */
  get isCleared(): boolean {
    return this.clearedAfter === this.machine.incarnation;
  }

  get hasLimit(): boolean {
    return this.settings.StartLimitBurst > 0 && this.settings.StartLimitIntervalSec > 0;
  }

  onStart(nowUs: Us): void {
    if (this.isNewWindow(nowUs)) this.window = { beginUs: nowUs, starts: 0 };
    this.window.starts++;
    this.supervise();
  }

  /** Gives a service up whose restart would exceed the start limit. */
  onStop(nowUs: Us): void {
    const { machine } = this;
    if (machine.enabled && restarts(machine.supervisor, machine.stopCause))
      this.admits(nowUs + this.settings.RestartSec);
  }

  /** Whether a start at that time is within the limit, which holds for starts by hand too. If not, the unit fails. */
  admits(atUs: Us): boolean {
    if (!this.hasLimit || this.isNewWindow(atUs) || this.window.starts < this.settings.StartLimitBurst) return true;
    const { machine } = this;
    [this.refusedAfter, this.clearedAfter] = [machine.incarnation, -1];
    machine.supervisor.policy = 'no';
    machine.log('error', () => 'Start request repeated too quickly.');
    machine.reached('start-limit-hit');
    return false;
  }

  /** `systemctl reset-failed` forgets the failure and the starts. It starts nothing. */
  resetFailed(): void {
    this.window.starts = 0;
    this.refusedAfter = -1;
    if (!this.machine.isUp) this.clearedAfter = this.machine.incarnation;
  }

  private isNewWindow(atUs: Us): boolean {
    return this.window.starts === 0 || atUs - this.window.beginUs > this.settings.StartLimitIntervalSec;
  }

  private supervise(): void {
    Object.assign(this.machine.supervisor, { policy: this.settings.Restart, delayUs: this.settings.RestartSec });
  }
}

/** The lines of a unit that restarts its service as a plan says. */
export function restartLines({ restart, restartDelayUs }: { restart: string; restartDelayUs: Us }): string[] {
  return [`Restart=${restart}`, `RestartSec=${Math.ceil(restartDelayUs / MS)}ms`];
}
