/** A session of gdb on one node. It lasts over several runs of the plan, because going backwards begins a new one. */

import type { Engine } from '../../../engine/engine.ts';
import type { RunResult } from '../../../plan/result.ts';
import { shellWord } from '../../../plan/shell-word.ts';
import { isUserError, UserError } from '../../../plan/user-error.ts';
import { goSupportFor } from '../../../programs/linux/debugging/gdb/go-support.ts';
import { type Request, Stub } from '../../../programs/linux/debugging/gdb/stub.ts';
import { type Search, stepBack, toLastHit } from '../../../programs/linux/debugging/live/backward.ts';
import { type Cause, type Goal, type Halt, Onward, ToMoment } from '../../../programs/linux/debugging/live/goals.ts';
import { Points } from '../../../programs/linux/debugging/live/points.ts';
import type { Process, Thread } from '../../../programs/linux/tasks/tasks.ts';
import { type CommandOutput, printable } from '../../terminal/output.ts';
import { type Client, LOOPBACK } from './client.ts';
import { Course } from './course.ts';
import { DebuggedRun, type Director } from './debugged-run.ts';
import { type Destination, type Failure, runWatched, timeText } from './failure.ts';
import { Monitor } from './monitor.ts';
import type { DebugOptions } from './options.ts';
import { type Executable, fileOf } from './programs.ts';

/** The programs are for x86-64, which the usual gdb of another processor does not know. */
export const GDB = process.arch === 'x64' ? 'gdb' : 'gdb-multiarch';

const ABANDONED = 'the debugger has left this run';
const CHANGED =
  'The debugger has changed the run, so it is no longer the one that failed. Does the program read its own code?';

export class GdbSession implements Director {
  readonly isShown = true;
  readonly course: Course;
  private readonly failure: Failure;
  private readonly options: DebugOptions;
  private readonly client: Client;
  private readonly out: CommandOutput;
  /** The files that may be the program, and the one that was chosen at the first stop. */
  private readonly candidates: ReadonlyMap<string, Executable>;
  private file: string | undefined;
  private readonly points = new Points();
  private readonly monitor: Monitor;
  private readonly stub: Stub;
  /** Whether the present run is on its way to the destination of `monitor goto`. */
  private isHeading = false;
  /** Finds the goal of the next run, after the present one has been abandoned. */
  private again: ((search: Search) => Promise<Goal>) | undefined;

  constructor(
    failure: Failure,
    candidates: ReadonlyMap<string, Executable>,
    options: DebugOptions,
    client: Client,
    out: CommandOutput,
  ) {
    this.failure = failure;
    this.candidates = candidates;
    this.options = options;
    this.client = client;
    this.out = out;
    this.course = new Course(failure.recorded);
    this.monitor = new Monitor(failure);
    this.stub = new Stub(client, this.points, (text) => out.stderr(`firedrill: ${text}\n`));
  }

  /** Returns the result of the last run, which has gone to its end. */
  async run(start: Destination): Promise<RunResult> {
    this.monitor.destination = start;
    let result = await this.runTo(new ToMoment(this.points, start.atUs), this);
    for (let again = this.again; again !== undefined; again = this.again) {
      this.again = undefined;
      result = await this.runTo(await again((goal) => this.search(goal)), this);
    }
    if (this.file === undefined)
      throw new UserError(
        `no program to debug runs on ${this.failure.name} from ${timeText(start.atUs)} on`,
        'choose an earlier --from; `replay --logs` shows when nodes are up',
      );
    this.stub.end(`The run has ended with the hash ${result.traceHash}.`);
    return result;
  }

  follows(process: Process): boolean {
    return this.file === undefined ? this.candidates.has(fileOf(process)) : fileOf(process) === this.file;
  }

  takeInterrupt(): boolean {
    return this.client.takeInterrupt();
  }

  starts(process: Process, { engine, goal, threads }: DebuggedRun): void {
    if (!(goal instanceof Onward) || !this.candidates.has(fileOf(process))) return;
    const start = `At ${timeText(engine.world.nowUs)}, ${this.failure.name} starts`;
    if (this.follows(process)) this.print(`${start} ${process.startedAs} as process ${process.pid}.`);
    else if (threads.length === 0)
      this.print(`${start} ${fileOf(process)}. To debug that file, begin another session with a later --from.`);
  }

  halts({ cause, position }: Halt, stopped: Thread, run: DebuggedRun): Goal | undefined {
    const isFirst = this.file === undefined;
    const thread = isFirst && position.leg === undefined ? serverAmong(run.threads, stopped) : stopped;
    const here = thread === stopped ? position : run.trail.betweenTurns(thread);
    const notice = this.noticeOf(cause, run, position.leg !== undefined);
    this.checkCourse(run.engine);
    if (isFirst && !this.connect(thread, notice!, run)) return undefined;
    if (!isFirst && notice !== undefined) this.print(notice);
    if (cause.kind !== 'breakpoint' && cause.kind !== 'step') this.monitor.destination = undefined;
    // An interrupt waits while gdb steps. One that came on the way backwards is over with this stop.
    if (run.goal?.isDue === undefined) this.client.takeInterrupt();
    const { destination } = this.monitor;
    const request = this.stub.serve({
      host: run.host!,
      cause,
      thread,
      threads: run.threads,
      canWatch: (watchpoints) => run.canWatch(thread, watchpoints),
      monitor: (command) => this.monitor.answer(command, run.engine).map((line) => printable(line)),
    });
    if (this.monitor.destination !== destination) this.isHeading = false;
    return this.goalOf(request, { cause, position: here }, thread, run);
  }

  private goalOf(request: Request, { cause, position }: Halt, thread: Thread, run: DebuggedRun): Goal | undefined {
    const { points, monitor } = this;
    const { destination } = monitor;
    if (request.kind === 'detach') return undefined;
    if (request.kind === 'resume') {
      // gdb steps over the breakpoint at which it stands before it continues.
      if (destination === undefined || request.stepping !== undefined)
        return new Onward(points, request, position.leg && thread);
      const goal = new ToMoment(points, destination.atUs);
      const isAhead = this.isHeading || (cause.kind !== 'end' && destination.atUs > run.engine.world.nowUs);
      this.isHeading = true;
      if (isAhead) return goal;
      this.again = async () => goal;
    } else {
      monitor.destination = undefined;
      const back = request.kind === 'step-back' ? request.thread : undefined;
      const priorTurn = back === undefined || back === thread ? position.priorTurn : run.trail.lastTurnOf(back);
      const from = { ...position, priorTurn };
      this.again = back ? stepBack(points, from, back) : (search) => toLastHit(points, from, search);
    }
    run.engine.giveUp(ABANDONED);
    return undefined;
  }

  private noticeOf(cause: Cause, { engine }: DebuggedRun, isAtInstruction: boolean): string | undefined {
    const { name } = this.failure;
    const now = timeText(engine.world.nowUs);
    const words = this.monitor.destination?.words;
    switch (cause.kind) {
      case 'moment':
        return isAtInstruction
          ? `The program was not running just before ${words}. ${name} is stopped at its next start, at ${now}.`
          : `${name} is stopped just before ${words}.`;
      case 'exit':
        return `At ${now}, the process is about to exit with ${cause.code}.`;
      case 'thread-ended':
        return `The thread has ended. ${name} is stopped at ${now}.`;
      case 'missed':
        return `That instruction cannot be reached, because the thread begins or spins there. ${name} is stopped at ${now}.`;
      case 'end':
        return `The run is at its end, at ${now}. \`reverse-continue\` goes back, and \`continue\` finishes it.`;
      default:
        return undefined;
    }
  }

  /** Returns whether a debugger is there. An error must not pass through the run, which would blame the system for it. */
  private connect({ process }: Thread, notice: string, { engine }: DebuggedRun): boolean {
    const { client, out } = this;
    const { port, debuggerArguments } = this.options;
    const executable = process.code.find(({ path }) => path === process.executable)!.real;
    this.file = fileOf(process);
    out.stderr(`${notice}\nThe debugger sees the program's memory, in which secrets are not masked.\n`);
    try {
      if (port !== undefined) {
        const address = `${LOOPBACK}:${client.listenOn(port)}`;
        const words = [executable, ...goSupportFor(executable)].map(shellWord).join(' ');
        out.stderr(`Waiting on ${address}, as for: ${GDB} ${words} -ex 'target remote ${address}'\n`);
        return client.accept();
      }
      out.stderr('`monitor help` lists the commands for the simulation.\n');
      // gdb prints a line for each file that it reads through the connection, and does so again at each restart.
      const sysroot = this.candidates.get(this.file)!.hasLocalLibraries ? ['-iex', 'set sysroot /'] : [];
      const gdb = [GDB, '-q', executable, ...sysroot, ...goSupportFor(executable)];
      if (client.startConnected((socket) => [...gdb, '-ex', `target remote ${socket}`, ...debuggerArguments]))
        return true;
      throw new UserError(`gdb has ended with ${client.ending} before it connected`, 'check the words after --');
    } catch (error) {
      if (!isUserError(error)) throw error;
      this.again = () => Promise.reject(error);
      engine.giveUp(ABANDONED);
      return false;
    }
  }

  private checkCourse(engine: Engine): void {
    if (this.course.noticesChange(engine)) this.out.stderr(`firedrill: ${CHANGED}\n`);
  }

  private print(line: string): void {
    this.stub.print(printable(line));
  }

  private async runTo(goal: Goal, director: Director): Promise<RunResult> {
    const { failure } = this;
    return (await runWatched(failure, false, (engine) => new DebuggedRun(engine, failure.node, goal, director))).result;
  }

  private async search(goal: Goal): Promise<void> {
    await this.runTo(goal, {
      isShown: false,
      follows: (process) => this.follows(process),
      halts: (_halt, _thread, { engine }) => {
        this.checkCourse(engine);
        engine.giveUp(ABANDONED);
        return undefined;
      },
    });
  }
}

/** A server has more threads than the other programs of its host, or at least it is younger. */
function serverAmong(threads: readonly Thread[], running: Thread): Thread {
  const { process } = threads.toSorted((one, other) => one.process.threads.size - other.process.threads.size).at(-1)!;
  return running.process === process ? running : threads.find((each) => each.process === process)!;
}
