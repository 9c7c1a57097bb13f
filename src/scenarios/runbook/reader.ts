/** Types the commands of a runbook into a simulated terminal, one after another, as its reader would. */
import type { HostFleet } from '../../platform/host/host-fleet.ts';
import type { Complaint, Shell } from '../../platform/shell/language/shell.ts';
import { parseScript } from '../../platform/shell/syntax/parse.ts';
import { toBytes } from '../../sim/byte-strings.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { Terminal } from '../operator/terminal.ts';
import type { Visit } from '../running/visit.ts';
import { type Certain, ifCertain } from './certainty.ts';
import { programOf, type RunbookCommand } from './commands.ts';
import { type CommandOutput, FOLLOWS, type Judgement, judge } from './judge.ts';
import { KNOWN_TOOLS } from './known-tools.ts';
import { Layout, PORTS } from './layout.ts';
import { fill, givenValue, type Values, variablesNeeded } from './placeholders.ts';
import { StandIns } from './stand-ins.ts';

export interface Problem extends Certain {
  readonly line: number;
  readonly command: string;
}

export interface ReaderOptions {
  readonly host: string;
  readonly isOnOperator: boolean;
  readonly values: Values;
  readonly stubs: readonly string[];
  readonly timeoutUs: Us;
  readonly inIncident: boolean;
  /** A command for a local server may go to the host that has it, because the user has named no host. */
  readonly mayMove: boolean;
  readonly withStandIns: boolean;
}

/** How long a reader watches a command that follows a log. */
const FOLLOW_US: Us = 10 * SECOND;
/** A command names few things, and each try replaces one of them. */
const TRIES_MAX = 8;
/** `ssh` without a command. Its options choose a key or a route, which a simulated login does not need. */
const LOGIN = /^\s*ssh +(?:-[iJlop] +\S+ +|-[Atv]+ +)*((?:<[^>]*>|[^\s-])(?:<[^>]*>|\S)*) *(?:#.*)?$/;
/** A shell in a container, into which the next lines are typed. */
const CONTAINER_LOGIN = /^(\s*(?:sudo )?(?:kubectl|docker)\b[^|;]*\bexec [^|;]* )(?:\/bin\/)?(?:ba)?sh *(?:#.*)?$/;
/** After such a command a server may rightly not answer. */
const DISTURBS =
  /\b(?:stop|restart|p?kill|delete|scale|drain|reboot|shutdown|iptables|undo|set (?:image|env)|rm|mv|edit|vim?|nano|patch|apply)\b/i;

export class Reader {
  readonly layout: Layout;
  readonly standIns: StandIns | null;
  /** The commands that were meant for a server, and ran there. */
  readonly moved: { readonly line: number; readonly host: string }[] = [];
  readonly worked: string[] = [];
  readonly visit: Visit;
  private readonly options: ReaderOptions;
  private terminal: Terminal<unknown>;
  private printed = { 1: '', 2: '' };
  /** The last command after which a server may rightly not answer. */
  private disturbingLine: number | null = null;
  /** Variables whose command did not work, with its line. */
  private readonly spoiled = new Map<string, number>();
  private isOver = false;
  /** What both the shell and the system offer. */
  private readonly commands: readonly string[];

  constructor(visit: Visit, options: ReaderOptions) {
    this.visit = visit;
    this.options = options;
    this.terminal = this.logIn();
    this.layout = new Layout(visit, options.host);
    this.standIns = options.withStandIns ? new StandIns(this.layout) : null;
    const { builtins, programs } = visit.shells.login(options.host, () => {}).host;
    this.commands = [...programs.keys(), ...builtins.keys(), ...options.stubs];
  }

  isCommand(name: string): boolean {
    return this.commands.includes(name) || KNOWN_TOOLS.has(name) || /^\.\/\w/.test(name);
  }

  /** Under a new heading the reader has left the hosts that `ssh` opened. */
  beginSection(): void {
    this.terminal.leaveRemoteHosts();
  }

  readBlock(commands: readonly RunbookCommand[]): Problem[] {
    const problems: Problem[] = [];
    let excuse: string | null = null;
    let lostLogin: number | null = null;
    for (const command of commands) {
      const { line, written } = command;
      const judgement: Judgement | null =
        lostLogin === null
          ? this.read(command, excuse)
          : { verdict: 'not-checked', kind: 'not-run', message: `it is meant for the login of line ${lostLogin}` };
      if (/^\s*(?:exit|logout)\b/.test(written)) lostLogin = null;
      if (judgement === null && DISTURBS.test(written)) {
        this.disturbingLine = line;
        // What has been restarted may also stand in for the next name, so it gets time to come back.
        if (this.standIns !== null && /restart|delete|undo|set |patch|scale/.test(written)) this.layout.ask('sleep 30');
      }
      for (const [, name = ''] of written.matchAll(/^\s*(?:export )?(\w+)=/gm))
        if (judgement === null) this.spoiled.delete(name);
        else this.spoiled.set(name, line);
      if (judgement === null) this.worked.push(written);
      if (judgement === null) continue;
      problems.push({ line, command: written, ...judgement });
      if (LOGIN.test(written) || CONTAINER_LOGIN.test(written)) lostLogin = line;
      if (!FOLLOWS.test(written)) excuse = `line ${line} did not work: ${written.trim().split(/\s+/, 2).join(' ')}`;
    }
    // The `set -e` of one block is not meant for the next.
    if (commands.some(({ text }) => /\bset -/.test(text))) this.type('set +eux +o pipefail');
    return problems;
  }

  private read(command: RunbookCommand, excuse: string | null): Judgement | null {
    const { standIns, options } = this;
    if (standIns !== null) standIns.line = command.line;
    const { text, unfilled } =
      standIns === null
        ? command
        : fill(command.written, options.values, (name) => standIns.valueOf(name, command.written));
    if (this.terminal.shell === undefined) this.terminal = this.logIn();
    const { shell } = this.terminal;
    if (shell === undefined || this.isOver) {
      const message = this.isOver ? 'the run has reached its limit; check one --section' : 'the host is off';
      return { verdict: 'not-checked', kind: 'not-run', message };
    }
    const missing = [...new Set([...unfilled, ...this.prepare(shell, text)])];
    if (missing.length > 0) return { verdict: 'not-checked', kind: 'placeholder', message: this.askFor(missing) };
    if (
      this.options.stubs.includes(programOf(text)) &&
      parseScript(text).problem === null &&
      /^\S*\//.test(programOf(text))
    )
      return null;
    const { outcome, host } = this.attempt(text, shell);
    if (this.isOver) return this.read(command, excuse);
    if (CONTAINER_LOGIN.test(text) && outcome.code === 0) this.type(`ssh ${outcome.stdout.trim()}`);
    if (host !== shell.host.name) this.moved.push({ line: command.line, host });
    const judgement = judge(outcome, {
      isOwn: this.visit.engine.plan.cluster.operated === true,
      hasAny: (type) => this.layout.objects(type).length > 0,
      hasNamespace: (name) => this.layout.objects('namespaces').some(({ metadata }) => metadata.name === name),
      isOfKind: (name) => this.layout.isOfKind(name),
      hasStandIns: standIns !== null,
      hasMadeUpValues:
        standIns !== null &&
        (command.unfilled.length > 0 ||
          text.includes('$') ||
          outcome.text.replaceAll(' -S', '') !== text.replaceAll(' -S', '')),
      appLabel: (this.visit.shells.reach.fleet as Partial<HostFleet>).kubernetes?.naming.appLabel,
      commands: this.commands,
      isOnOperator: options.isOnOperator && host === options.host,
      unit: (this.visit.shells.reach.fleet as Partial<HostFleet>).unit,
      excuse,
      disturbance: this.disturbance,
      isSelfDisturbed: this.disturbingLine !== null,
    });
    return judgement && ifCertain(judgement, outcome, this.layout.names());
  }

  private get disturbance(): string | null {
    if (this.disturbingLine !== null) return `line ${this.disturbingLine} may be the reason`;
    return this.options.inIncident ? 'the incident may be the reason' : null;
  }

  /** Types a command, and again as long as another host or a stand-in may help. */
  private attempt(given: string, shell: Shell): { outcome: CommandOutput; host: string } {
    let text = asTyped(this.standIns?.before(given) ?? given);
    let terminal = this.terminal;
    for (let tries = 1; ; tries++) {
      const there = terminal.shell ?? shell;
      const outcome = this.withMissingUnit(this.type(text, terminal), there.host.name);
      const result = { outcome, host: terminal === this.terminal ? shell.host.name : there.host.name };
      if (terminal !== this.terminal) copyVariables(there, shell);
      if (tries === TRIES_MAX || this.isOver || !outcome.complaints.every(isAboutName)) return result;
      // Only the message tells whose failure it is.
      if (outcome.code !== 0 && outcome.stderr === '' && text.includes(' 2>/dev/null')) {
        text = text.replaceAll(' 2>/dev/null', '');
        continue;
      }
      const server = this.serverFor(outcome, shell);
      if (server !== undefined && server !== result.host) {
        terminal = this.logIn(server);
        if (terminal.shell === undefined) return result;
        copyVariables(shell, terminal.shell);
        continue;
      }
      const errors = outcome.stderr + (outcome.code === 0 ? '' : outcome.stdout);
      const next = this.standIns?.after(text, errors, there, unmodelledUnit(outcome.complaints)) ?? null;
      if (next === null) return result;
      text = next;
    }
  }

  /** journalctl and `systemctl is-active` take any name without an error, and so would hide one that is wrong. */
  private withMissingUnit(outcome: CommandOutput, host: string): CommandOutput {
    const { text, stderr } = outcome;
    const unit =
      /(?:journalctl[^|;]* (?:-\w*u|--unit)[ =]|systemctl is-(?:active|failed) )(\w[\w@-]*)(?:\.service)?(?![^\s'"])/.exec(
        text,
      )?.[1];
    if (unit === undefined || this.layout.hasUnit(host, unit)) return outcome;
    if (/\bssh\b/.test(text) && this.layout.hostWithUnit(unit) !== undefined) return outcome;
    return { ...outcome, interruptedAfter: null, stderr: `${stderr}Unit ${unit}.service could not be found.\n` };
  }

  /** Runbooks rarely say on which host they are typed. This is the one whose unit or local port a command has missed. */
  private serverFor({ text, code, stdout, stderr, complaints }: CommandOutput, shell: Shell): string | undefined {
    const isAtHome = shell.host.name === this.options.host;
    if (
      !this.options.mayMove ||
      !(isAtHome || this.standIns !== null) ||
      /\b(?:ssh|exec)\b(?!.*\| *xargs .*(?:redis-cli|psql))/s.test(text)
    )
      return undefined;
    const said = stderr + (code === 0 ? '' : stdout);
    const unit =
      unmodelledUnit(complaints) ?? /(?:Unit (?:file )?|No files found for |file state for )([\w@-]+)/.exec(said)?.[1];
    if (unit !== undefined) return this.layout.hostWithUnit(unit)?.name;
    const asked = /\b(?:lsof|fuser)\b[^|;]*?[: ](\d{2,5})\b/.exec(text)?.[1];
    if (asked !== undefined && code !== 0) return this.layout.hostWithPort(Number(asked))?.name;
    const path = /No such (?:file|device)/.test(said)
      ? /(?<=[\s'‘])\/(?!proc|sys|tmp|root)[^\s'’:]+/.exec(said)?.[0]
      : undefined;
    if (path?.startsWith('/dev/') === true) return this.layout.serverOf('service')?.name;
    // A folder that every host has is no sign of a server.
    if (path !== undefined && !/^\/var\/\w+\/[^/]*\*/.test(path)) return this.layout.hostWithFile(path)?.name;
    // A network policy may keep the operator's host from a server.
    const closed = /(?:port |:)(\d+)\b.*(?:timed out|Timeout was)|:(\d+) - no response/
      .exec(said)
      ?.slice(1)
      .find(Boolean);
    if (closed !== undefined && this.standIns !== null) return this.layout.hostWithPort(Number(closed))?.name;
    const port = /(?:localhost|127\.0\.0\.1|\/run\/postgresql)\b.*?(?:port |:|PGSQL\.)(\d+)\b/.exec(said)?.[1];
    const wanted = port ?? (/^pg_ctl\b/m.test(said) ? PORTS.postgres : undefined);
    return wanted === undefined ? undefined : this.layout.hostWithPort(Number(wanted))?.name;
  }

  /** Gives the shell the stubs and the variables that a command needs, and answers those that have no value. */
  private prepare(shell: Shell, text: string): string[] {
    for (const name of this.options.stubs.filter((each) => !each.includes('/'))) {
      const path = `/usr/local/bin/${name}`;
      shell.tree.write(path, '#!/bin/bash\n');
      shell.tree.get(path).mode = 0o755;
    }
    return variablesNeeded(text).flatMap((name) => {
      const isSet = shell.variables.find(name) !== undefined && (this.standIns === null || shell.text(name) !== '');
      if (isSet && !this.spoiled.has(name)) return [];
      const value = givenValue(this.options.values, name) ?? this.standIns?.valueOf(name, text);
      if (value === undefined) return [`$${name}`];
      shell.variables.replace(name, { text: toBytes(value), exported: true });
      return [];
    });
  }

  private askFor(missing: readonly string[]): string {
    if (missing.includes('...')) return 'the placeholder ... leaves out a part of the command';
    const names = missing.map((each) => each.replace(/^[<{[$ ]+(?:labels\.)?|[>}\] ]+$/g, '').replaceAll(' ', '-'));
    const line = names.map((name) => this.spoiled.get(name)).find(Boolean);
    const remedy =
      line === undefined ? `pass ${names.map((name) => `--set ${name}=VALUE`).join(' ')}` : `line ${line} did not work`;
    return `no value for the placeholder ${missing.join(', ')}; ${remedy}`;
  }

  private type(text: string, terminal = this.terminal): CommandOutput {
    const { shells, engine } = this.visit;
    const complaints: Complaint[] = [];
    const { shell } = terminal;
    if (shell !== undefined) shell.complain = (complaint) => complaints.push(complaint);
    this.printed = { 1: '', 2: '' };
    const limitUs = FOLLOWS.test(text) ? Math.min(FOLLOW_US, this.options.timeoutUs) : this.options.timeoutUs;
    const started = terminal.enter(text.replace(LOGIN, 'ssh $1'));
    this.isOver ||= !shells.pass(() => !terminal.isBusy, engine.world.nowUs + limitUs);
    const interruptedAfter = terminal.isBusy ? limitUs / SECOND : null;
    for (let presses = 0; presses < 2 && terminal.isBusy; presses++) {
      terminal.interrupt();
      shells.settle();
    }
    const { 1: stdout, 2: stderr } = this.printed;
    return { text, code: started ? terminal.code : 0, stdout, stderr, complaints, interruptedAfter };
  }

  private logIn(host = this.options.host): Terminal<unknown> {
    const terminal = new Terminal(this.visit.shells, host, (text, descriptor) => {
      this.printed[descriptor] += text;
    });
    // Programs read variables such as PGHOST without any command naming them.
    for (const [name, value] of this.options.values)
      if (/^[A-Z_][A-Z\d_]*$/.test(name))
        terminal.shell?.variables.replace(name, { text: toBytes(value), exported: true });
    return terminal;
  }
}

/** Another host or a stand-in may have the unit, the table or the process that a command has missed. */
function isAboutName({ gap, printed }: Complaint): boolean {
  return gap?.unit !== undefined || /does not exist|^kill: /.test(printed);
}

function unmodelledUnit(complaints: readonly Complaint[]): string | undefined {
  return complaints.find(({ gap }) => gap?.unit !== undefined)?.gap?.unit;
}

/** Those that a runbook may have set. The others describe the login itself. */
function copyVariables(from: Shell, to: Shell): void {
  for (const name of from.variables.names()) {
    const variable = from.variables.find(name);
    if (variable !== undefined && variable.readonly !== true && !/^(?:HOSTNAME|(?:OLD)?PWD|BASH\w*|_)$/.test(name))
      to.variables.replace(name, { ...variable });
  }
}

/** The command with the changes that let a run without a human see what it does. */
function asTyped(text: string): string {
  return (
    text
      // Told to be quiet, curl and wget would not say why they fail.
      .replace(/(?<![\w/=-])curl(?= [^|;]*(?<= )(?:-[a-zA-Z]*s|--silent))/g, 'curl -S')
      .replace(/(?<![\w/=-])wget -q(?=O|\s)/g, 'wget -S')
      // A reader leaves a port-forward running in a second terminal.
      .replace(/^(\s*kubectl [^#&|;]*port-forward [^#&|;]*?) *&? *(?:#.*)?$/, '$1 & sleep 1')
      .replace(CONTAINER_LOGIN, '$1hostname')
  );
}
