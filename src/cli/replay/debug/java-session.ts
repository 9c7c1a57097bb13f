/** A session of a Java debugger on one node. It follows one JVM at a time, and the next when that has ended. */
import { existsSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import type { Engine } from '../../../engine/engine.ts';
import type { RunResult } from '../../../plan/result.ts';
import { isUserError, UserError } from '../../../plan/user-error.ts';
import { JdwpServer } from '../../../programs/linux/debugging/jdwp/server.ts';
import { DebuggedThread, type Debugger, type Traps } from '../../../programs/linux/debugging/live/debugged-thread.ts';
import { type Jvm, jvmOf, jvmOrObstacleOf } from '../../../programs/linux/jvm/jvm.ts';
import { UnreadableJvm } from '../../../programs/linux/jvm/tables.ts';
import type { Process, Thread } from '../../../programs/linux/tasks/tasks.ts';
import { isExecutable } from '../../../programs/toolchain/binaries.ts';
import { type CommandOutput, printable } from '../../terminal/output.ts';
import { programsOf } from '../moment.ts';
import { betweenEvents } from './between-events.ts';
import { type Client, LOOPBACK } from './client.ts';
import { type Destination, type Failure, runWatched, timeText } from './failure.ts';
import type { DebugOptions } from './options.ts';
import { fileOf } from './programs.ts';

const JDB = 'jdb';
/** jdb starts sooner without the optimising compiler. */
const JDB_OPTIONS = ['-J-XX:TieredStopAtLevel=1'];
/** Where Maven and Gradle keep the sources that `list` shows. */
const USUAL_SOURCES = 'src/main/java';
const UNREADABLE = 'use HotSpot 17, 21 or 25 without ZGC and Shenandoah, or use replay with --logs, --strace or --exec';

const isAlive = ({ job, hasEnded }: Process): boolean => job.isAlive && !hasEnded;

/** That of the node's JDK comes first. A JRE has none, and that of an image cannot run here. */
function jdbFor(process: Process): string {
  const own = process.job.container === undefined ? [dirname(fileOf(process))] : [];
  const folders = [...own, ...(globalThis.process.env['PATH'] ?? '').split(delimiter).filter(Boolean)];
  const found = folders.map((folder) => join(folder, JDB)).find(isExecutable);
  if (found !== undefined) return found;
  throw new UserError(
    `${JDB} was not found`,
    'put the folder bin of a JDK into PATH, or use --port for another debugger',
  );
}

export class JavaSession implements Debugger {
  private readonly failure: Failure;
  private readonly start: Destination;
  private readonly options: DebugOptions;
  private readonly client: Client;
  private readonly out: CommandOutput;
  private readonly server: JdwpServer;
  private readonly said = new Set<string>();
  private engine: Engine | undefined;
  private isDue = false;
  private hasBegun = false;
  /** An error must not pass through the run, which would blame the system for it. */
  private error: Error | undefined;

  constructor(failure: Failure, start: Destination, options: DebugOptions, client: Client, out: CommandOutput) {
    this.failure = failure;
    this.start = start;
    this.options = options;
    this.client = client;
    this.out = out;
    this.server = new JdwpServer(client, {
      notify: (sentence) => this.said.size < this.said.add(sentence).size && this.print(`firedrill: ${sentence}`),
      onStop: () => this.print(`${failure.name} is stopped at ${this.now}.`),
    });
  }

  async run(): Promise<RunResult> {
    const { failure, start } = this;
    const { result } = await runWatched(failure, false, (engine) => this.watch(engine));
    if (this.error !== undefined) throw this.error;
    if (!this.hasBegun)
      throw new UserError(
        `no JVM runs on ${failure.name} from ${timeText(start.atUs)} on`,
        'choose an earlier --from; `replay --logs` shows when nodes are up',
      );
    this.server.end();
    this.client.hangUp();
    return result;
  }

  resumes({ process }: Thread): void {
    if (this.isDue) this.follow(() => [process], true);
  }

  trapsOf(thread: Thread): Traps {
    return this.server.trapsOf(thread);
  }

  arrives(thread: Thread): void {
    this.server.arrives(thread);
  }

  private get now(): string {
    return timeText(this.engine!.world.nowUs);
  }

  private watch(engine: Engine): void {
    const { node } = this.failure;
    const { code } = programsOf(engine)!;
    this.engine = engine;
    code.onHost = (id, host) => {
      if (id !== node) return;
      host.onThread.push((thread) => {
        thread.tracee.runner = new DebuggedThread(thread, this);
      });
    };
    betweenEvents(engine, (nextUs) => {
      if (!this.isDue && nextUs < this.start.atUs) return;
      this.isDue = true;
      // A server has more threads than the tools of its host.
      this.follow(() => code.processesOn(node).sort((one, other) => other.threads.size - one.threads.size), false);
      if (this.hasBegun && this.error === undefined) this.server.poll();
    });
  }

  /** Leaves a JVM that has ended, and takes the first one among the candidates if there is none. */
  private follow(candidates: () => Process[], isAtStart: boolean): void {
    const { server, failure } = this;
    if (server.hasLeft || this.error !== undefined || (server.jvm && isAlive(server.jvm.vm.process))) return;
    if (server.jvm !== undefined) {
      server.follow(undefined);
      this.print(`At ${this.now}, the JVM of ${failure.name} has ended.`);
    }
    const process = candidates().find((each) => isAlive(each) && jvmOrObstacleOf(each) !== undefined);
    if (process === undefined) return;
    try {
      const jvm = jvmOf(process);
      if (jvm === undefined) throw new UnreadableJvm(String(jvmOrObstacleOf(process)));
      server.follow(jvm);
      if (this.hasBegun) this.print(`At ${this.now}, ${failure.name} starts a JVM as process ${process.pid}.`);
      else this.connect(jvm, isAtStart);
    } catch (error) {
      if (error instanceof UnreadableJvm)
        this.error = new UserError(
          `the JVM of ${failure.name} cannot be debugged, because ${error.message}`,
          UNREADABLE,
        );
      else if (isUserError(error)) this.error = error;
      else throw error;
      this.engine!.giveUp('the debugger has left this run');
    }
  }

  private connect({ vm }: Jvm, isAtStart: boolean): void {
    const { client, failure, start } = this;
    const { port, debuggerArguments } = this.options;
    this.hasBegun = true;
    this.print(
      isAtStart
        ? `No JVM was running just before ${start.words}. ${failure.name} is stopped at its next start, at ${this.now}.`
        : `${failure.name} is stopped just before ${start.words}.`,
    );
    this.print("The debugger sees the program's memory, in which secrets are not masked.");
    const jdb = port === undefined ? jdbFor(vm.process) : undefined;
    const address = `${LOOPBACK}:${client.listenOn(port ?? 0)}`;
    const sources = existsSync(USUAL_SOURCES) ? ['-sourcepath', USUAL_SOURCES] : [];
    if (jdb === undefined) this.print(`Waiting on ${address}, as for: ${JDB} -attach ${address}`);
    else client.start([jdb, ...JDB_OPTIONS, ...sources, ...debuggerArguments, '-attach', address]);
    if (!client.accept())
      throw new UserError(`${JDB} has ended with ${client.ending} before it connected`, 'check the words after --');
    if (!this.server.begin())
      throw new UserError(
        `the client on ${address} does not speak JDWP`,
        `connect ${JDB}, or the Java debugger of an editor`,
      );
  }

  private print(line: string): void {
    this.out.stderr(`${printable(line)}\n`);
  }
}
