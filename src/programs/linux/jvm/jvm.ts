/**
 * Looks into a HotSpot JVM from outside, through the tables that its library exports for debuggers. It needs no agent,
 * so a run keeps its hash.
 *
 * Read vm.ts for the memory, classes.ts and code-cache.ts for the methods and their machine code, and frames.ts for the
 * stacks. None of these writes. bytecode-traps.ts stops threads in Java code, for sleeps and for a debugger.
 */
import { factsIn } from '../../../plan/facts/fact-log.ts';
import type { CodeMapping, Process, Thread } from '../tasks/tasks.ts';
import { isInFilter } from '../tracing/space.ts';
import { REGISTER } from '../tracing/tracee.ts';
import { Classes } from './classes.ts';
import { CodeCache } from './code-cache.ts';
import { anchorAt, type JavaStack, type Start, walk } from './frames.ts';
import { ifReadable, UnreadableJvm } from './tables.ts';
import { Vm } from './vm.ts';

/** Some offsets are in no table, and another release might give wrong frames. test/programs/linux/jvm checks these. */
const RELEASES = [17, 21, 25];
/** The JVM has generated its interpreter when it starts its second Java thread. No code of the user's has run by then. */
const THREADS_WHEN_READY = 2;

const NO_STACK: JavaStack = { frames: [], isWhole: false };

export class Jvm {
  readonly vm: Vm;
  readonly classes: Classes;
  readonly code: CodeCache;
  private readonly records = new WeakMap<Thread, number>();
  private collections = 0;

  constructor(vm: Vm) {
    this.vm = vm;
    this.classes = new Classes(vm);
    this.code = new CodeCache(vm, this.classes);
  }

  /** To be called before classes are read, if a thread has run since the last time. */
  refresh(): void {
    const collections = this.vm.collections();
    if (collections !== this.collections) this.classes.forget();
    this.collections = collections;
  }

  /** The address of HotSpot's `JavaThread`, or 0 for a thread without one. A thread gets another when it attaches again. */
  recordOf(thread: Thread): number {
    const { vm } = this;
    const rsp = thread.tracee.get(REGISTER.rsp);
    const isOwn = (record: number): boolean => {
      const top = vm.follow(record, 'JavaThread._stack_base');
      return rsp < top && rsp >= top - vm.follow(record, 'JavaThread._stack_size');
    };
    const list = vm.long(vm.static('ThreadsSMRSupport._java_thread_list'));
    const all = vm.longs(vm.follow(list, 'ThreadsList._threads'), vm.int(list + vm.tables.of('ThreadsList._length')));
    const known = this.records.get(thread) ?? 0;
    const record = all.includes(known) && isOwn(known) ? known : (all.find(isOwn) ?? 0);
    this.records.set(thread, record);
    return record;
  }

  /** A thread has no frames while it is stopped at an arbitrary instruction of Java code, unless `start` gives them. */
  stackOf(thread: Thread, start?: Start): JavaStack {
    const stack = ifReadable(() => {
      this.refresh();
      const from = start ?? this.lastFrameOf(thread);
      return from && walk(this, from);
    });
    return stack ?? NO_STACK;
  }

  private lastFrameOf(thread: Thread): Start | undefined {
    const { tracee } = thread;
    if (isInFilter(tracee.get(REGISTER.rip))) {
      const [sp, fp, bytecode] = [tracee.get(REGISTER.rsp), tracee.get(REGISTER.rbp), tracee.get(REGISTER.r13)];
      return { sp, fp, pc: this.code.interpreter.from, bytecode };
    }
    const record = this.recordOf(thread);
    return record === 0 ? undefined : anchorAt(this.vm, record + this.vm.tables.of('JavaThread._anchor'));
  }
}

/** By the list of a process's code, which is replaced when a library is loaded. */
const libraries = new WeakMap<Process['code'], CodeMapping | undefined>();
/** By the mapping of the library. A text is the reason why that JVM cannot be read. */
const jvms = new WeakMap<CodeMapping, Jvm | string>();

function libraryOf({ code }: Process): CodeMapping | undefined {
  const isJvm = ({ path }: CodeMapping): boolean => path.endsWith('/libjvm.so');
  if (!libraries.has(code)) libraries.set(code, code.find(isJvm));
  return libraries.get(code);
}

function open(process: Process, library: CodeMapping): Jvm | string | undefined {
  try {
    const vm = new Vm(process, library);
    if (vm.int(vm.static('Threads._number_of_threads')) < THREADS_WHEN_READY) return undefined;
    return RELEASES.includes(vm.release) ? new Jvm(vm) : `it is Java ${vm.release}`;
  } catch (error) {
    if (error instanceof UnreadableJvm) return error.message;
    throw error;
  }
}

/** Undefined for another program, and for a JVM that is still starting. A text says why a JVM cannot be read. */
export function jvmOrObstacleOf(process: Process): Jvm | string | undefined {
  const library = libraryOf(process);
  // The library has filled its tables before the JVM gets a thread of its own. The child of a fork has only one.
  if (library === undefined || process.threads.size <= THREADS_WHEN_READY) return undefined;
  const known = jvms.get(library);
  if (known !== undefined) return known;
  const opened = open(process, library);
  if (opened !== undefined) jvms.set(library, opened);
  if (typeof opened === 'string') {
    const sentence = `Notice: a JVM shows no Java methods, because ${opened}. firedrill reads HotSpot ${RELEASES.join(', ')}.`;
    factsIn(process.job.surroundings.world).note('caveats', { sentence });
  }
  return opened;
}

export function jvmOf(process: Process): Jvm | undefined {
  const found = jvmOrObstacleOf(process);
  return typeof found === 'string' ? undefined : found;
}
