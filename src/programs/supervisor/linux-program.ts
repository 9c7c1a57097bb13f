import { posix } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { factsIn } from '../../plan/facts/fact-log.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import { formerly } from '../../plan/former-names/findings.ts';
import { readableLine } from '../../plan/log-line.ts';
import { digestBytes } from '../../sim/disk/digest.ts';
import type { TraceEvent } from '../../sim/events.ts';
import type { Us } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import type { Closable } from '../kernel/calls.ts';
import { CrashWatch } from '../linux/crash-watch.ts';
import { ACCIDENT, type Crash, type CrashPlace, type Exit, hasOwnReason } from '../linux/last-words.ts';
import { conflictArgs, conflictIn, conflictSentences } from '../linux/race-report.ts';
import type { Ending, Started } from '../linux/surroundings.ts';
import { refusalIn } from '../linux/usage-text.ts';
import { takeAssertion } from './assertions.ts';
import { End } from './channels.ts';
import type { Running } from './children.ts';
import { type Facilities, variablesOf } from './facilities.ts';
import { keptEvent } from './kept-event.ts';
import { noteServerStart } from './server-starts.ts';
import type { Unit } from './unit.ts';

/** A script that has waited for a child ends within this time after it. A round figure of our own. */
const WAITED_US_MAX = 1_000;

const FIND_COMMAND = 'check `command`; name further executables under `tools`, and further folders under `mounts`';
const FIND_LIBRARY =
  "install the library, or name its folder as in `env: { LD_LIBRARY_PATH: '/app/lib' }`; the project is at /app, and a folder outside it also needs `mounts`";
const DO_WITHOUT = 'turn that feature off in its settings; docs/reference/linux-programs.md says what is simulated';
const FUNCTIONS_SHOWN = 4;

/** Cuts the output of a program into lines. */
class Lines {
  /** The unfinished line. */
  rest = '';
  private readonly decoder = new StringDecoder();

  add(bytes: Uint8Array): string[] {
    const lines = this.decoder.write(Buffer.from(bytes)).split('\n');
    lines[0] = this.rest + lines[0];
    this.rest = lines.pop()!;
    return lines;
  }
}

/** One life of a Linux program, as its host's supervisor or its parent in Node sees it. src/programs/linux runs it. */
export class LinuxProgram implements Running {
  readonly pid: number;
  readonly opened = new Set<Closable>();
  private readonly host: Facilities;
  private readonly unit: Unit;
  private readonly argv: readonly string[];
  private readonly name: string;
  /** Standard output and error. */
  private readonly streams = [new Lines(), new Lines()];
  private readonly redirected = new Lines();
  private readonly watch: CrashWatch;
  private readonly startedUs: Us;
  private started: Started | undefined;
  private unread = { bytes: 0, sinceUs: 0 };
  private hasEnded = false;
  /** The fatal error of a child that has been judged already. */
  private failedChild: { readonly atUs: Us; readonly code: number } | undefined;
  private judgedError: string | undefined;
  private wasSignalled = false;

  /** `index` is the place of the unit on its host, or the pid of a child. */
  constructor(host: Facilities, unit: Unit, index: number) {
    this.host = host;
    this.unit = unit;
    this.pid = unit.birth ? index : 100 * unit.lives + index;
    this.argv = unit.birth?.argv ?? host.around.withSettings([...unit.image.commands!.argv!, ...unit.args]);
    this.name = posix.basename(this.argv[0]!);
    this.startedUs = host.world.nowUs;
    // A client may print the panic of a server, and a child is for its parent to handle.
    const onCrash = unit.isService && !unit.birth ? (crash: Crash) => this.report(crash) : undefined;
    this.watch = new CrashWatch(host, onCrash, (error) => host.around.crashes.isHarmless(error));
  }

  get isAlive(): boolean {
    return !this.hasEnded;
  }

  set isAlive(isAlive: boolean) {
    this.hasEnded = !isAlive;
    if (!isAlive) this.started?.cutOff();
  }

  begin(): void {
    const { image, localhost, birth } = this.unit;
    const input = birth?.stdio[0];
    const started = image.commands!.start(this.host, {
      argv: this.argv,
      env: variablesOf(this.host, this.unit),
      folder: birth?.folder ?? image.folder,
      localhost,
      hasInput: input instanceof End,
      onOutput: (fd, bytes) => this.output(fd, bytes),
      onRedirected: (bytes) => this.checkRedirected(bytes),
      note: (text, event) => this.note(text, '', event),
      onUnsupported: (what, isProbe, executable) => this.refuse(what, isProbe, posix.basename(executable)),
      onIgnored: (sentence) => factsIn(this.host.world).note('caveats', { sentence: `Not simulated: ${sentence}` }),
      onDiskError: (errno) => {
        this.watch.onDiskError(errno);
        this.host.around.crashes.diskFailed(this.host.machine.id);
      },
      onChildKilled: (signal) => this.watch.onChildKilled(signal),
      onCrashSignal: (pid) => this.watch.keepStack(pid),
      onCrashScene: (read) => this.watch.keepScene(read),
      onErrorExit: (...exit) => this.exitsWithError(...exit),
      onListen: (server) => {
        (this.unit.servers ??= new Set()).add(server);
        noteServerStart(this.host.machine);
      },
      // An exit with a reason of its own has just been judged.
      onServerDied: (code) => this.judgeChild(code, (exit) => !this.wasSignalled && exit.error !== this.judgedError),
      onAssertion: (line) => takeAssertion(this.host, this.name, line),
      onEnd: (ending) => this.end(ending),
    });
    this.started = started;
    this.watch.runningStack = started.runningStack;
    if (!(input instanceof End)) return;
    input.giveTo(this, () => {
      const sinceUs = this.host.world.nowUs - this.unreadForUs;
      for (const chunk of input.inbox.splice(0)) started.input(Object(chunk).bytes ?? null);
      this.unread = { bytes: started.unreadInputBytes(), sinceUs };
    });
  }

  /** For how long input has been waiting, without the program reading any of it. */
  get unreadForUs(): Us {
    const { bytes, sinceUs } = this.unread;
    return bytes > 0 && bytes === this.started?.unreadInputBytes() ? this.host.world.nowUs - sinceUs : 0;
  }

  enter(action: () => void): void {
    if (this.isAlive) action();
  }

  signal(name: string): void {
    this.wasSignalled = true;
    // Neither a child's signal nor the SIGKILL for a program that has already ended reaches the service.
    if (this.isAlive && this.unit.birth === undefined) this.host.around.crashes.signalled(this.host.machine.id);
    this.note(`gets ${name}`, '', { type: 'signal' });
    if (this.isAlive) this.started?.signal(name);
  }

  /** The stacks of its threads say that, and src/system/code/watcher.ts notes them. */
  noteWaits(): void {}

  vanish(): void {
    const crash = this.watch.crashAt();
    if (crash !== undefined) this.report(crash);
    this.watch.forget();
    this.hasEnded = true;
    this.started?.vanish();
  }

  closeAll(): void {
    this.started?.closeAll();
    for (const each of this.opened) each.close();
  }

  note(text: string, site: string, event?: TraceEvent): void {
    if (this.isAlive && this.host.world.trace.recording)
      this.host.machine.traceLine(site || this.name, text, keptEvent(event));
  }

  private output(fd: 1 | 2, bytes: Uint8Array): void {
    const target = this.unit.birth === undefined ? 'log' : this.unit.birth.stdio[fd];
    this.fold(RECORD.log, digestBytes(bytes));
    if (target !== 'log') {
      if (bytes.length > 0) target?.send({ bytes });
      return;
    }
    const stream = this.streams[fd - 1]!;
    for (const line of stream.add(bytes)) this.print(line);
    this.host.around.crashes.printedPart(this.host.machine.id, stream, stream.rest);
  }

  /** Such a file may hold anything, so its lines are checked like the output, but stay out of the log. */
  private checkRedirected(bytes: Uint8Array): void {
    if (!this.unit.isService || this.unit.birth !== undefined) return;
    for (const line of this.redirected.add(bytes)) {
      this.watch.print(readableLine(line));
      this.host.around.crashes.checkFatal(this.host.machine.id, line);
    }
  }

  private print(line: string): void {
    const { around, machine } = this.host;
    const readable = readableLine(line);
    this.watch.print(readable);
    around.print(machine.id, line);
    this.note(`prints ${readable}`, '', { type: 'print', line: readable });
  }

  private refuse(what: string, isProbe: boolean, caller: string): void {
    if (this.watch.refuse(what, isProbe) && !isProbe) {
      this.host.around.unsupported(what, caller);
      this.note(`is denied ${what}`, '', { type: 'denial' });
    }
  }

  /**
   * A script may start the server again, so that the service itself never exits. Its other children are left alone,
   * because a script that waits for a server often calls a client which prints a fatal error.
   */
  private exitsWithError(program: string, code: number, child: string | undefined, executable: string): void {
    const { watch, unit } = this;
    watch.keepExit(program, code);
    if (child !== undefined) this.failedChild = { atUs: this.host.world.nowUs, code };
    const isServer = child !== undefined && unit.servers?.has(child) === true;
    if (posix.basename(executable).startsWith('python')) watch.onPythonFailed(code, isServer);
    if (isServer) this.judgeChild(code, hasOwnReason);
    else if (child !== undefined && posix.basename(executable).startsWith('node'))
      this.judgeChild(code, ({ excuse }) => excuse === ACCIDENT);
  }

  /** Judges the end of a child like that of the service, if it `counts`. */
  private judgeChild(code: number, counts: (exit: Exit) => boolean): void {
    const { watch, unit } = this;
    const { around, machine } = this.host;
    if (!unit.isService) return;
    if (!around.crashes.hasStartedWell(unit) || watch.crashAt() !== undefined || watch.blamed(undefined)) return;
    const exit = watch.exitAt({ code, signal: '', signalOfChild: '', leavesOthers: true });
    if (!counts(exit)) return;
    this.judgedError = exit.error;
    around.crashes.exited(machine.id, unit, exit, this.startedUs, watch.originOfExit(exit));
  }

  private end(ending: Ending): void {
    const { host, unit } = this;
    const { code, signal } = ending;
    for (const stream of this.streams) {
      if (stream.rest !== '') this.print(stream.rest);
      host.around.crashes.printedPart(host.machine.id, stream, '');
    }
    // The death of a child is for its parent to handle.
    if (unit.birth === undefined) this.explain(ending);
    if (code === 0 && ending.leavesOthers && unit.isService && this.isUndisturbed) this.leftOthers(ending);
    this.watch.forget();
    if (code !== 0) this.note(`exits with ${signal || code}`, '', { type: this.wasSignalled ? 'error-exit' : 'exit' });
    if (signal !== '') unit.birth?.reports.send({ signal });
    this.hasEnded = true;
    this.closeAll();
    this.fold(RECORD.crash, code);
    if (!host.children.ended(unit, code)) host.ended(unit, code);
  }

  private leftOthers(ending: Ending): void {
    const { around, machine, world } = this.host;
    const { failedChild } = this;
    if (around.crashes.hasStartedWell(this.unit))
      around.crashes.exited(machine.id, this.unit, this.watch.exitAt(ending), this.startedUs);
    else if (failedChild !== undefined && world.nowUs - failedChild.atUs <= WAITED_US_MAX)
      around.diedOf(
        machine.id,
        `${this.name} has ended, because a program that it had started exited with ${failedChild.code}`,
        'correct the error that this program has printed',
      );
    else
      around.diedOf(
        machine.id,
        `${this.name} has exited and left processes in the background, which end with it`,
        'keep the server in the foreground: turn its daemon mode off, or end the script with `exec` or `wait`',
      );
  }

  /** Whether this is its first life, and nothing has happened to it. */
  private get isUndisturbed(): boolean {
    const { around, world } = this.host;
    const { birth, lives } = this.unit;
    return birth === undefined && lives === 1 && !this.wasSignalled && !around.hadFault(-1, 0, world.nowUs);
  }

  /** A program that has died of something that is not simulated has shown no bug. Returns whether that is so. */
  private blamesRefusal(crash?: Crash): boolean {
    const { what, complaint } = this.watch.blamed(crash) ?? {};
    if (what === undefined) return false;
    const problem = `${this.name}: ${what} is not simulated, and the program ended after printing: ${complaint}`;
    this.host.around.diedOf(this.host.machine.id, problem, DO_WITHOUT);
    return true;
  }

  private report(crash: Crash): void {
    const { around, machine } = this.host;
    const { error, code, wrapper } = crash;
    if (!around.crashes.isHarmless(error) && this.blamesRefusal(crash)) return;
    const [place, whole] = this.watch.placesOf(crash);
    const { site, frames, functions } = place;
    const stack = frames.length > 0 ? frames : functions.slice(0, FUNCTIONS_SHOWN);
    this.note(`crashes: ${place.error || error}`, site, { type: 'crash' });
    const conflict = conflictIn(crash.stackLines);
    if (conflict !== undefined) for (const text of conflictSentences(conflict)) this.note(text, '', { type: 'crash' });
    else if (stack.some((each) => each !== site))
      this.note(`crashes: in ${stack.join(', called from ')}`, '', { type: 'crash' });
    const cause = around.crashes.credible(machine.id, code, error, this.startedUs);
    const namesAt = (each: CrashPlace, at = '', said = error): FindingFacts & { site: string } => ({
      ...this.watch.originOfCrash(crash, each),
      site: `crash at ${at || this.unit.image.name}`,
      error: said,
    });
    const present = namesAt(place, site, place.error || error);
    const { site: _, ...origin } = present;
    around.crashed(machine.id, this.unit, error, cause, site, {
      ...origin,
      ...(conflict && conflictArgs(conflict)),
      ...(frames.length === 0 && site && { binary: site }),
      ...formerly(() => ({
        now: present,
        beforeSecond: namesAt(whole, whole.site),
        beforeFirst: namesAt(crash, crash.frames[0]),
        ...(wrapper?.frames[0] && { wrapperSite: wrapper.frames[0], wrapperFunction: wrapper.inFunction }),
      })),
    });
  }

  private explain(ending: Ending): void {
    const { watch, unit } = this;
    const { around, machine } = this.host;
    const crash = watch.crashAt(ending);
    if (crash !== undefined) this.report(crash);
    const exit = watch.exitAt(ending);
    const isSeparate = ending.signal === '' && hasOwnReason(exit);
    // A crash that the user accepts must not hide a fatal error after it.
    if (crash !== undefined && !(isSeparate && around.crashes.isHarmless(crash.error))) return;
    if (ending.code === 0 || (ending.signal === '' && this.blamesRefusal())) return;
    if (exit.error === this.judgedError) return;
    const mayBeWrong = this.isUndisturbed && !around.crashes.hasStartedWell(unit);
    const refusal = mayBeWrong ? refusalIn(watch.recentLines, ending, unit.isService === true) : undefined;
    if (refusal !== undefined)
      around.diedOf(
        machine.id,
        `${this.name} exits with ${ending.code} before any fault, after printing: ${refusal}`,
        refusal.includes('shared libraries') ? FIND_LIBRARY : FIND_COMMAND,
      );
    // Many programs pass SIGTERM on in their exit code.
    else if (unit.isService && (!this.wasSignalled || isSeparate))
      around.crashes.exited(machine.id, unit, exit, this.startedUs, watch.originOfExit(exit));
    else if (unit.isService && ending.signal === '') around.crashes.exitedOnSignal(machine.id, exit);
  }

  private fold(kind: number, value: number): void {
    const { world, machine } = this.host;
    world.trace.fold(world.nowUs, kind, machine.id, this.pid, value, 0);
  }
}
