import { posix } from 'node:path';
import { factsIn } from '../../plan/facts/fact-log.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import { formerly } from '../../plan/former-names/findings.ts';
import { readableLine } from '../../plan/log-line.ts';
import { digestBytes } from '../../sim/disk/digest.ts';
import type { TraceEvent } from '../../sim/events.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import type { Closable } from '../kernel/calls.ts';
import { CrashWatch } from '../linux/crash-watch.ts';
import {
  ACCIDENT,
  CRASH_SIGNALS,
  type Crash,
  type CrashPlace,
  type Exit,
  hasOwnReason,
  STOP_SIGNALS,
} from '../linux/last-words.ts';
import { conflictArgs, conflictIn, conflictSentences } from '../linux/race-report.ts';
import { REPORT } from '../linux/runtimes.ts';
import type { ProcessEnd, Started } from '../linux/surroundings.ts';
import { refusalIn } from '../linux/usage-text.ts';
import { takeAssertion } from './assertions.ts';
import { End } from './channels.ts';
import type { Running } from './children.ts';
import { type Facilities, isOfNode, variablesOf } from './facilities.ts';
import { keptEvent } from './kept-event.ts';
import { Lines } from './lines.ts';
import { noteServerStart } from './server-starts.ts';
import { causeOfExit, type Unit } from './unit.ts';

/** A script that has waited for a child ends within this time after it. A round figure of our own. */
const WAITED_US_MAX = 1_000;

const FIND_COMMAND = 'check `command`; name further executables under `tools`, and further folders under `mounts`';
const FIND_LIBRARY =
  "install the library, or name its folder as in `env: { LD_LIBRARY_PATH: '/app/lib' }`; the project is at /app, and a folder outside it also needs `mounts`";
const DO_WITHOUT = 'turn that feature off in its settings; docs/reference/linux-programs.md says what is simulated';
const FUNCTIONS_SHOWN = 4;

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
  private readonly files = new WeakMap<object, Lines>();
  private readonly watch: CrashWatch;
  private readonly startedUs: Us;
  private readonly isWatched: boolean;
  private started: Started | undefined;
  private unread = { bytes: 0, sinceUs: 0 };
  private hasEnded = false;
  private failedChild: { readonly atUs: Us; readonly code: number } | undefined;
  /** The latest end that has been judged, which a script may pass on. */
  private judged: { readonly atUs: Us; readonly error: string } | undefined;
  /** The file into which it is writing the report of a crash. */
  private reportFile: object | undefined;
  private wasSignalled = false;
  private lastSignal: string | undefined;

  /** `index` is the place of the unit on its host, or the pid of a child. */
  constructor(host: Facilities, unit: Unit, index: number) {
    this.host = host;
    this.unit = unit;
    this.pid = unit.birth ? index : 100 * unit.lives + index;
    this.argv = unit.birth?.argv ?? host.around.withSettings([...unit.image.commands!.argv!, ...unit.args]);
    this.name = posix.basename(this.argv[0]!);
    this.startedUs = host.world.nowUs;
    // A client may print the panic of a server, and a child of a web service is for its parent to handle.
    this.isWatched = unit.birth === undefined ? unit.isService === true : isOfNode(host, unit);
    const onCrash = this.isWatched ? (crash: Crash) => this.report(crash) : undefined;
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
      onFileWritten: (file, bytes) => this.checkFile(file, bytes),
      note: (text, event) => this.note(text, '', event),
      onUnsupported: (what, isProbe, executable) => this.refuse(what, isProbe, posix.basename(executable)),
      onIgnored: (sentence) => factsIn(this.host.world).note('caveats', { sentence: `Not simulated: ${sentence}` }),
      onDiskError: () => {
        this.watch.onDiskError();
        this.host.around.crashes.disturbances.noteDiskError(this.host.machine.id);
      },
      onExitInHandler: () => this.watch.onChildKilled('SIGSEGV'),
      onCrashSignal: (pid) => this.watch.keepStack(pid),
      onCrashScene: (read) => this.watch.keepScene(read),
      onListen: (server) => {
        (this.unit.servers ??= new Set()).add(server);
        noteServerStart(this.host.machine);
      },
      onServed: () => void (this.unit.servedUs = this.host.world.nowUs),
      onProcessEnd: (end, isRunning) => this.processEnds(end, isRunning),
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
    this.wasSignalled ||= STOP_SIGNALS.test(name);
    this.lastSignal = name;
    // Neither a child's signal nor the SIGKILL for a program that has already ended reaches the service.
    if (this.isAlive && this.unit.birth === undefined)
      this.host.around.crashes.disturbances.noteSignal(this.host.machine.id);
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
      if (fd === 2) this.checkRedirected(bytes);
      if (bytes.length > 0) target?.send({ bytes });
      return;
    }
    const stream = this.streams[fd - 1]!;
    for (const line of stream.add(bytes)) this.print(line);
    this.host.around.crashes.printedPart(this.host.machine.id, stream, stream.rest);
  }

  /** Such a file may hold anything, so its lines are checked like the output, but stay out of the log. */
  private checkRedirected(bytes: Uint8Array): void {
    if (!this.isWatched) return;
    for (const line of this.redirected.add(bytes)) {
      this.watch.print(readableLine(line));
      this.host.around.crashes.checkFatal(this.host.machine.id, line);
    }
  }

  /** Any other file counts as output only for the report of a crash, unless that has already begun elsewhere. */
  private checkFile(file: object, bytes: Uint8Array): void {
    const { watch } = this;
    if (!this.isWatched) return;
    if (!this.files.has(file)) this.files.set(file, new Lines());
    for (const line of this.files.get(file)!.addIfText(bytes)) {
      this.host.around.crashes.checkFatal(this.host.machine.id, line);
      if (!watch.isReporting) this.reportFile = REPORT.test(line) ? file : undefined;
      if (file === this.reportFile) watch.print(readableLine(line));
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

  /** Whether a process ends although nobody wants that. Only a server must not exit with 0, and its workers may. */
  private isUnexpected(end: ProcessEnd): boolean {
    const { unit } = this;
    const isMain = end.isFirst && unit.birth === undefined;
    const role = isMain || unit.servers?.has(end.command) ? 'server' : end.role;
    // The service as a whole is asked only from outside. Its own processes may also signal it to report an error.
    const isAskedWithin = end.wasAsked && (!isMain || end.code === 0);
    const wasAsked = isAskedWithin || this.wasSignalled || (end.isFirst && end.signal === this.lastSignal);
    if (!this.isWatched || this.host.around.crashes.isRoutine({ ...end, role })) return false;
    // A master kills a worker that hangs, and no fault shows that the worker had a right to hang.
    if (end.signal === 'SIGKILL' && end.hasAccepted && !end.isFirst && !this.wasSignalled) return true;
    if (wasAsked) return role === 'server' && end.signal === 'SIGPIPE';
    // A process that listens and then leaves the work to a daemon has not served.
    const sinceUs = isMain ? 0 : end.hasListened ? this.host.world.nowUs - end.livedUs : Infinity;
    return end.code !== 0 || (unit.servedUs ?? -1) >= sinceUs;
  }

  /** A master or a script may start the server again, so that the service itself never exits. */
  private processEnds(end: ProcessEnd, isRunning: boolean): void {
    const { watch, unit } = this;
    const { around, world } = this.host;
    const isUnexpected = this.isUnexpected(end);
    const hasFailed = end.code !== 0 && end.signal === '';
    if (isRunning && (hasFailed || (isUnexpected && !CRASH_SIGNALS.test(end.signal))))
      watch.keepExit(end.program, end.code);
    if (end.isFirst) return;
    if (end.signal !== '') watch.onChildKilled(end.signal, end);
    if (hasFailed) this.failedChild = { atUs: world.nowUs, code: end.code };
    if (hasFailed && end.executable.startsWith('python')) watch.onPythonFailed(end, isUnexpected);
    // Its words may accuse a server that was told to stop, and a helper in Node.
    const mayAccuse = hasFailed && (unit.servers?.has(end.command) === true || end.executable.startsWith('node'));
    if (!this.isWatched || !(isUnexpected || mayAccuse) || !around.crashes.hasStartedWell(unit)) return;
    if (watch.crashAt() !== undefined || watch.blamed(undefined)) return;
    const exit = watch.exitAt(end);
    if (isUnexpected || (unit.servers?.has(end.command) ? hasOwnReason(exit) : exit.excuse === ACCIDENT))
      this.judge(exit, end);
  }

  private judge(exit: Exit, { intake }: ProcessEnd): void {
    const { around, machine, world } = this.host;
    this.judged = { atUs: world.nowUs, error: exit.error };
    const cause = causeOfExit(exit, this.startedUs, intake);
    around.crashes.exited(machine.id, this.unit, exit, cause, this.watch.originOfExit(exit));
  }

  private end(ending: ProcessEnd & { readonly leavesOthers: boolean }): void {
    const { host, unit } = this;
    const { code, signal } = ending;
    for (const stream of this.streams) {
      if (stream.rest !== '') this.print(stream.rest);
      host.around.crashes.printedPart(host.machine.id, stream, '');
    }
    if (code === 0 && ending.leavesOthers && unit.isService && this.isUndisturbed) this.leftOthers(ending);
    if (unit.birth === undefined || this.isUnexpected(ending)) this.explain(ending);
    if (code !== 0 && unit.birth !== undefined) unit.intake?.inherit(ending.intake);
    this.watch.forget();
    const type = this.wasSignalled ? 'error-exit' : 'exit';
    if (code !== 0) this.note(`exits with ${signal || code}`, '', { type, code, signal });
    if (signal !== '') unit.birth?.reports.send({ signal });
    this.hasEnded = true;
    this.closeAll();
    this.fold(RECORD.crash, code);
    if (!host.children.ended(unit, code)) host.ended(unit, code);
  }

  private leftOthers(ending: ProcessEnd): void {
    const { around, machine, world } = this.host;
    const { failedChild } = this;
    if (around.crashes.hasStartedWell(this.unit)) this.judge(this.watch.exitAt(ending), ending);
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
    const { error, code, names, wrapper } = crash;
    if (!around.crashes.isHarmless(error) && this.blamesRefusal(crash)) return;
    const [place, whole] = this.watch.placesOf(crash);
    const { site, frames, functions } = place;
    const stack = frames.length > 0 ? frames : functions.slice(0, FUNCTIONS_SHOWN);
    this.note(`crashes: ${place.error || error}`, site, { type: 'crash' });
    const conflict = conflictIn(crash.stackLines);
    if (conflict !== undefined) for (const text of conflictSentences(conflict)) this.note(text, '', { type: 'crash' });
    else if (stack.some((each) => each !== site))
      this.note(`crashes: in ${stack.reduce((all, caller) => `${all}, called from ${caller}`)}`, '', { type: 'crash' });
    const cause = { code, names, startedUs: this.startedUs };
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

  private explain(ending: ProcessEnd): void {
    const { watch, unit, judged } = this;
    const { around, machine, world } = this.host;
    const crash = watch.crashAt(ending);
    if (crash !== undefined) this.report(crash);
    const exit = watch.exitAt(ending);
    const isSeparate = ending.signal === '' && hasOwnReason(exit);
    // A crash that the user accepts must not hide a fatal error after it.
    if (crash !== undefined && !(isSeparate && around.crashes.isHarmless(crash.error))) return;
    const isUnexpected = this.isUnexpected(ending);
    if (ending.code === 0 ? !isUnexpected : ending.signal === '' && this.blamesRefusal()) return;
    // A script or a master passes on the end of its server.
    const mayPassOn = judged !== undefined && world.nowUs - judged.atUs <= SECOND;
    if (mayPassOn && ((ending.role === 'command' && !isSeparate) || exit.error === judged.error)) return;
    const mayBeWrong = ending.code !== 0 && this.isUndisturbed && !around.crashes.hasStartedWell(unit);
    const refusal = mayBeWrong ? refusalIn(watch.recentLines, ending, unit.isService === true) : undefined;
    if (refusal !== undefined)
      around.diedOf(
        machine.id,
        `${this.name} exits with ${ending.code} before any fault, after printing: ${refusal}`,
        refusal.includes('shared libraries') ? FIND_LIBRARY : FIND_COMMAND,
      );
    // Many programs pass SIGTERM on in their exit code.
    else if (isUnexpected || (unit.isService && isSeparate)) this.judge(exit, ending);
    else if (unit.isService && ending.signal === '') around.crashes.exitedOnSignal(machine.id, exit);
  }

  private fold(kind: number, value: number): void {
    const { world, machine } = this.host;
    world.trace.fold(world.nowUs, kind, machine.id, this.pid, value, 0);
  }
}
