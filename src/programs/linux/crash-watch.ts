import { type FindingFacts, nonEmpty } from '../../plan/finding-facts.ts';
import { formerly } from '../../plan/former-names/findings.ts';
import type { CodeStack } from '../../sim/events.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { STOP_US } from '../kernel/intake.ts';
import { ownPlaceOf, type Place, thrownPlaceOf } from './crash-place.ts';
import { crashedFunction, ownFunctions, printedFunctions } from './crashed-function.ts';
import { lacksReason, linesAround, type PrintedLine } from './last-lines.ts';
import {
  ACCIDENT,
  CRASH_SIGNALS,
  type Crash,
  complaintIn,
  crashIn,
  type Exit,
  exitIn,
  type LastMoment,
} from './last-words.ts';
import { REPORT, TRACEBACK } from './runtimes.ts';
import type { CrashScene, Ending, ProcessEnd, Surroundings } from './surroundings.ts';
import { javaStackAt } from './thrown-stacks.ts';

/** What a program has printed, or has been refused, so shortly before its end may be the cause. */
const RECENT_US = SECOND;
/** Go prints the stacks of all goroutines after some panics. */
const RECENT_LINES_MAX = 20_000;
const FUNCTIONS_MAX = 10;
/** A thread gets so long to print its message and its stack. */
const REPORT_US = 100 * MS;
/** A program that aborts because of what it has printed does so at once. */
const ABORT_US = 10 * MS;
/** Rust and UBSan report an error without a stack, and no signal need follow. */
const REPORT_WITHOUT_STACK = /\bpanicked at |:\d+: runtime error: /;

type End = Ending & Partial<Pick<ProcessEnd, 'name' | 'servedUs'>>;

const namesIn = (stack: CodeStack): string[] => stack.map(({ name }) => name);

function originArgs(functions: readonly string[], lines: readonly string[], error: string): FindingFacts {
  const nearbyLine = lacksReason(error) ? lines.find((line) => !lacksReason(line)) : undefined;
  return nonEmpty({ nearbyLine, crashStack: functions.slice(0, FUNCTIONS_MAX), linesAround: lines });
}

/** Follows one life of a program, and notices its crashes, also those of a thread or a child that it survives. */
export class CrashWatch {
  runningStack: () => CodeStack = () => [];
  private readonly host: Pick<Surroundings, 'world' | 'agenda'>;
  /** Absent for a program of which only the end counts. */
  private readonly onCrash: ((crash: Crash) => void) | undefined;
  private readonly isHarmless: (error: string) => boolean;
  private readonly printed: PrintedLine[] = [];
  private readonly refusals = new Map<string, { readonly atUs: Us; readonly isProbe: boolean }>();
  private diskErrorUs: Us = -Infinity;
  private stack: { readonly atUs: Us; readonly frames: CodeStack; readonly unreportedPid?: number } | undefined;
  /** Of a process that has printed its error and crashed after another one had crashed without any. */
  private reporterStack: CodeStack | undefined;
  private scene: (CrashScene & { readonly atUs: Us }) | undefined;
  private errorExit = { atUs: -Infinity, program: '', code: 0 };
  private exitStack: { readonly atUs: Us; readonly frames: CodeStack } | undefined;
  /** A crash whose report may not be complete. */
  private open: { readonly atUs: Us; signal: string; end?: End | undefined; isHarmful?: boolean } | undefined;

  constructor(host: CrashWatch['host'], onCrash: CrashWatch['onCrash'], isHarmless: CrashWatch['isHarmless']) {
    this.isHarmless = isHarmless;
    this.host = host;
    this.onCrash = onCrash;
  }

  get recentLines(): string[] {
    return this.linesSince(this.crashedUs - RECENT_US);
  }

  get isReporting(): boolean {
    return this.open !== undefined;
  }

  print(line: string): void {
    const isReport = REPORT.test(line);
    if (isReport) this.closeHarmless('');
    if (this.printed.push({ atUs: this.nowUs, line }) > 2 * RECENT_LINES_MAX) this.printed.splice(0, RECENT_LINES_MAX);
    if (isReport) this.begin('');
    if (isReport && REPORT_WITHOUT_STACK.test(line)) this.keepStack();
  }

  /** The running thread may be crashing. The first stack counts, because a handler often raises its signal again. */
  keepStack(pid?: number): void {
    const hasReport = this.recentLines.some((line) => REPORT.test(line));
    if (this.recentFrames.length === 0) {
      this.stack = { atUs: this.nowUs, frames: this.runningStack(), ...(!hasReport && pid && { unreportedPid: pid }) };
      this.reporterStack = undefined;
    } else if (hasReport && pid && (this.stack!.unreportedPid ?? pid) !== pid)
      this.reporterStack ??= this.runningStack();
  }

  /** As with stacks, the first counts. A JVM handles many signals in its generated code, and those have no functions. */
  keepScene(read: () => CrashScene): void {
    if (!this.recent(this.scene)?.functions.length) this.scene = { ...read(), atUs: this.nowUs };
  }

  /** The executable whose exit code a start script passes on, or that has exited itself. '' if there is none. */
  private programBehind(code = this.errorExit.code): string {
    return this.recent(this.errorExit)?.code === code ? this.errorExit.program : '';
  }

  /** Earlier versions read all stacks of a report as one, and users have stored that place too. */
  placesOf(crash: Crash): [present: Place, former: Place] {
    const program = CRASH_SIGNALS.test(crash.error) ? '' : this.programBehind();
    const whole = ownPlaceOf(crash, this.recentFrames, this.recent(this.scene), program);
    return [(whole.frames.length > 0 && thrownPlaceOf(crash, this.recentLines)) || whole, whole];
  }

  /** The running thread exits with an error code. A script that has started it may then do so too, without a stack. */
  keepExit(program: string, code: number): void {
    if (program !== '') this.errorExit = { atUs: this.nowUs, program, code };
    const frames = this.runningStack();
    if (frames.length > 0) this.exitStack = { atUs: this.nowUs, frames };
  }

  /** The arguments of a finding that tell this crash from others in the same function, or in a shared helper. */
  originOfCrash({ code, error }: Crash, place: Omit<Place, 'site'>): FindingFacts {
    const { frames, functions, inFunction, causedBy } = place;
    const { printed, crashedUs } = this;
    const report = printed.findIndex((each) => this.recent(each) && REPORT.test(each.line));
    const start = report >= 0 ? report : printed.findLastIndex(({ line }) => TRACEBACK.test(line));
    // Nothing announces an accident, so the lines before it are there by chance.
    const lines = code === ACCIDENT ? [] : linesAround(printed, start < 0 ? printed.length : start, crashedUs, true);
    const isUnwound = inFunction !== '' && inFunction === crashedFunction(namesIn(this.recentFrames));
    const unwound = isUnwound && frames.length === 0 ? this.recentFrames.map(({ source }) => source) : undefined;
    const reporter = isUnwound ? ownFunctions(namesIn(this.reporterStack ?? [])) : [];
    return {
      ...nonEmpty({ function: inFunction }),
      ...originArgs(functions, lines, error),
      ...(causedBy && nonEmpty({ causedBy, linesAround: [`first error: ${causedBy}`, ...lines] })),
      ...nonEmpty({
        crashLine: unwound?.[0],
        callLines: (unwound ?? frames).slice(1, FUNCTIONS_MAX),
        reporterStack: reporter.slice(0, FUNCTIONS_MAX),
      }),
    };
  }

  originOfExit(exit: Exit): FindingFacts {
    const lines = this.printed.map(({ line }) => line);
    const at = lines.lastIndexOf(exit.error);
    const asPrinted = (): FindingFacts => this.originOfLine(exit.printed, this.printed);
    const second =
      exit.error === exit.printed ? asPrinted() : this.originOfLine(exit.error, this.printed.slice(0, at + 1));
    const thrown = at < 0 ? [] : ownFunctions(printedFunctions(javaStackAt(lines, at)));
    const present = { ...second, ...originArgs(thrown, [], exit.error) };
    return { ...present, ...formerly(() => ({ now: present, beforeSecond: second, beforeFirst: asPrinted() })) };
  }

  onChildKilled(signal: string, end?: End): void {
    if (signal === 'SIGSEGV') this.closeHarmless(signal);
    if (CRASH_SIGNALS.test(signal)) this.begin(signal, end);
  }

  /** Only its exit tells that Python has not handled an error. Of a routine helper, only a programming error `counts`. */
  onPythonFailed(end: End, counts: boolean): void {
    const crash = crashIn(this.recentLines, this.momentOf(end));
    if (crash !== undefined && (counts || crash.code === ACCIDENT)) this.begin('');
  }

  onDiskError(): void {
    this.diskErrorUs = this.nowUs;
  }

  /** Returns whether this is refused for the first time. */
  refuse(what: string, isProbe: boolean): boolean {
    const isNew = !this.refusals.delete(what);
    this.refusals.set(what, { atUs: this.nowUs, isProbe });
    return isNew;
  }

  private momentOf(end: End): LastMoment {
    const [signal, stack] = [end.signal || end.signalOfChild, namesIn(this.recentFrames)];
    const lastLines = this.linesSince(end.servedUs ?? -1);
    return { ...end, signal, stack, lastLines, followsDiskError: this.followsDiskError };
  }

  /** The crash with which the program ends. Without an ending, it is being killed. */
  crashAt(ending?: End): Crash | undefined {
    if (ending?.signal === 'SIGSEGV') this.closeHarmless(ending.signal);
    const isOwn = ending !== undefined && (this.open === undefined || CRASH_SIGNALS.test(ending.signal));
    return isOwn ? crashIn(this.recentLines, this.momentOf(ending)) : this.openCrash(true);
  }

  /** A server that stops in order prints its fatal line some seconds before it exits. */
  exitAt(ending: End): Exit {
    const moment = this.momentOf(ending);
    const slow = exitIn(this.linesSince(this.crashedUs - STOP_US), moment);
    return { ...(slow.isFatal ? slow : exitIn(this.recentLines, moment)), program: this.programBehind(ending.code) };
  }

  /** The refused call that the program itself gives as the reason for this crash or exit. */
  blamed(crash: Crash | undefined): { readonly what: string; readonly complaint: string } | undefined {
    if (this.followsDiskError) return undefined;
    const isBare = crash !== undefined && CRASH_SIGNALS.test(crash.error);
    const recent = [...this.refusals].filter(([, refusal]) => this.recent(refusal));
    const likely = recent.filter(([, { isProbe }]) => !isProbe);
    const lines = isBare ? this.linesSince(this.crashedUs - ABORT_US) : this.recentLines;
    for (const [what] of (likely.length > 0 ? likely : recent).reverse()) {
      const complaint = complaintIn(lines, crash, what);
      if (complaint !== undefined) return { what, complaint };
    }
    return undefined;
  }

  /** What has been printed so far is dealt with. */
  forget(): void {
    this.open = undefined;
    this.stack = undefined;
    this.scene = undefined;
    this.printed.length = 0;
  }

  private get nowUs(): Us {
    return this.host.world.nowUs;
  }

  private get crashedUs(): Us {
    return this.open?.atUs ?? this.nowUs;
  }

  private recent<Kept extends { readonly atUs: Us }>(kept: Kept | undefined): Kept | undefined {
    return kept !== undefined && kept.atUs >= this.crashedUs - RECENT_US ? kept : undefined;
  }

  private get recentFrames(): CodeStack {
    return this.recent(this.stack)?.frames ?? [];
  }

  private get followsDiskError(): boolean {
    return this.crashedUs - this.diskErrorUs <= STOP_US;
  }

  private originOfLine(error: string, printed: readonly PrintedLine[]): FindingFacts {
    const { exitStack, nowUs } = this;
    const at = printed.findLastIndex(({ line }) => line === error);
    const logged = at < 0 ? [] : printedFunctions(printed.slice(at + 1).map(({ line }) => line));
    const unwound = exitStack !== undefined && exitStack.atUs >= nowUs - RECENT_US ? exitStack.frames : [];
    const lines = at < 0 ? [] : linesAround(printed, at, nowUs, false);
    if (logged.length > 0) return originArgs(ownFunctions(logged), lines, error);
    const callLines = unwound.slice(1, FUNCTIONS_MAX).map(({ source }) => source);
    return { ...originArgs(ownFunctions(namesIn(unwound)), lines, error), ...nonEmpty({ callLines }) };
  }

  private linesSince(fromUs: Us): string[] {
    return this.printed.flatMap(({ atUs, line }) => (atUs >= fromUs ? [line] : []));
  }

  /** A process that goes on without one of its threads has not stopped on purpose, so only its message can excuse that. */
  private openCrash(hasStopped: boolean): Crash | undefined {
    if (this.open === undefined) return undefined;
    const moment = this.momentOf({ ...this.open.end, code: 1, signal: this.open.signal, signalOfChild: '' });
    return crashIn(this.recentLines, hasStopped ? moment : { ...moment, followsDiskError: false });
  }

  /** A crash that the user accepts must not hide the next one, which would otherwise count as its consequence. */
  private closeHarmless(signal: string): void {
    if (this.open === undefined || this.open.isHarmful) return;
    const crash = this.openCrash(false);
    // The report of an accident may be about this very signal.
    if (crash === undefined || (signal !== '' && crash.code === ACCIDENT)) return;
    this.open.isHarmful = !this.isHarmless(crash.error);
    if (this.open.isHarmful) return;
    this.onCrash!(crash);
    this.forget();
  }

  private begin(signal: string, end?: End): void {
    if (this.onCrash === undefined) return;
    if (this.open !== undefined) {
      this.open.signal ||= signal;
      return;
    }
    const open = { atUs: this.nowUs, signal, end };
    this.open = open;
    this.host.agenda.after(this.followsDiskError ? STOP_US : REPORT_US, () => {
      if (this.open !== open) return;
      const crash = this.openCrash(open.signal !== '');
      if (crash !== undefined) this.onCrash!(crash);
      this.forget();
    });
  }
}
