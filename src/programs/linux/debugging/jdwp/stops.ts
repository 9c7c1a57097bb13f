/** Turns the breakpoints, steps and exceptions that a debugger has asked for into traps in one JVM, and their hits into stops. */
import { BytecodeTraps } from '../../jvm/bytecode-traps.ts';
import { OPCODE } from '../../jvm/bytecodes.ts';
import { type JavaClass, lineAt } from '../../jvm/classes.ts';
import { type JavaFrame, SLOT, type Start } from '../../jvm/frames.ts';
import type { Jvm } from '../../jvm/jvm.ts';
import { handlerOf } from '../../jvm/method-tables.ts';
import type { Thread } from '../../tasks/tasks.ts';
import { REGISTER } from '../../tracing/tracee.ts';
import type { Traps } from '../live/debugged-thread.ts';
import { NO_TRAPS } from '../live/goals.ts';
import { CALL_BYTES, CompiledLines, type Line } from './compiled-lines.ts';
import { EVENT, type Occasion, POLICY, type Request, type Requests } from './requests.ts';
import { Step } from './step.ts';
import { isSameMethod } from './types.ts';
import type { View } from './view.ts';

const COMPILER = /^C\d Compiler/;

/** A stop without requests only lets the debugger hear of new classes. */
export interface Stop {
  readonly requests: readonly Request[];
  readonly frames: readonly JavaFrame[];
  readonly exception?: { readonly object: number; readonly handler: Line | undefined };
}

interface Breakpoint extends Line {
  readonly request: Request;
}

const addressOf = ({ method, bci }: Line): number => method.codeAt + bci;

function registersOf({ tracee }: Thread): Start {
  return { sp: tracee.get(REGISTER.rsp), fp: tracee.get(REGISTER.rbp), pc: tracee.get(REGISTER.rip) };
}

export class Stops {
  readonly jvm: Jvm;
  private readonly view: View;
  private readonly requests: Requests;
  private readonly notify: (sentence: string) => void;
  private readonly traps: BytecodeTraps;
  private readonly compiled: CompiledLines<Breakpoint>;
  private readonly exceptionsAt: number;
  /** Only the requests whose classes this JVM has loaded. */
  private readonly breakpoints = new Map<Request, Breakpoint>();
  private readonly steps = new Map<Request, Step>();
  private trapped: readonly number[] = [];
  private wantsExceptions = false;
  private readonly lastExceptions = new WeakMap<Thread, number>();

  constructor(jvm: Jvm, view: View, requests: Requests, notify: (sentence: string) => void) {
    this.jvm = jvm;
    this.view = view;
    this.requests = requests;
    this.notify = notify;
    this.traps = new BytecodeTraps(jvm, 'debugger');
    this.compiled = new CompiledLines(jvm, (line, hasCall) => notify(compiledSentence(line, hasCall)));
    this.exceptionsAt = this.traps.interpreter.exceptionEntry();
    this.traps.setActive(true);
  }

  end(): void {
    this.traps.setActive(false);
  }

  /** To be called before the node goes on, if the requests or the loaded classes may have changed. */
  update(): void {
    const { requests, breakpoints, steps, view } = this;
    const [lines, stepping] = [requests.of(EVENT.breakpoint), requests.of(EVENT.step)];
    for (const request of breakpoints.keys()) if (!lines.includes(request)) breakpoints.delete(request);
    for (const request of steps.keys()) if (!stepping.includes(request)) steps.delete(request);
    for (const request of lines.filter((each) => !breakpoints.has(each))) this.resolve(request);
    const lambdas: number[] = [];
    for (const request of stepping) {
      const [from] = view.framesOf(request.step!.shown);
      if (!steps.has(request)) steps.set(request, new Step(request.step!, from));
      if (from?.compiled && from.method.lines.length > 0)
        this.notify(`${from.method.name} is compiled, so a step in it ends only in an interpreted method.`);
      // A step skips the JDK, but should enter the lambdas that it calls back.
      const methods = from && request.step!.depth === 'into' ? this.jvm.classes.methodsOf(from.method.holder) : [];
      lambdas.push(...methods.filter(({ name }) => name.startsWith('lambda$')).map(({ codeAt }) => codeAt));
    }
    for (const address of this.trapped) this.traps.remove(address);
    this.trapped = [...[...breakpoints.values()].map(addressOf), ...lambdas];
    for (const address of this.trapped) this.traps.add(address);
    this.compiled.setLines([...breakpoints.values()]);
    this.wantsExceptions = requests.of(EVENT.exception).length > 0;
  }

  trapsOf(thread: Thread): Traps {
    if (COMPILER.test(thread.name)) {
      this.compiled.expectNewCode();
      return NO_TRAPS;
    }
    // The other threads of the JVM itself run no Java code, and may move or read compiled code.
    const calls = this.breakpoints.size === 0 || this.jvm.recordOf(thread) === 0 ? [] : this.compiled.addresses();
    this.traps.trapFramesFrom(this.stepOf(thread)?.[1].lowestFrame);
    return {
      ...NO_TRAPS,
      breakpoints: [this.traps.trapAt, ...(this.wantsExceptions ? [this.exceptionsAt] : []), ...calls],
    };
  }

  arrives(thread: Thread): Stop | undefined {
    const address = thread.tracee.get(REGISTER.rip);
    if (address === this.traps.trapAt) return this.atBytecode(thread);
    if (address === this.exceptionsAt) return this.wantsExceptions ? this.atException(thread) : undefined;
    const calls = this.compiled.at(address);
    if (calls.length === 0) return undefined;
    const { frames } = this.jvm.stackOf(thread, { ...registersOf(thread), pc: address + CALL_BYTES });
    const depth = Math.max(...calls.map((call) => call.depth));
    const requests = calls.filter((call) => call.depth === depth).map(({ line }) => line.request);
    return this.stopFor(requests, thread, frames.slice(depth));
  }

  /** Returns a stop if the debugger wants to set its breakpoints before the thread runs a class for the first time. */
  meetClass(thread: Thread): Stop | undefined {
    const { requests, view } = this;
    const loaded = thread.tracee.get(REGISTER.rip) === this.traps.trapAt ? this.traps.takeNewClass(thread) : undefined;
    if (loaded === undefined) return undefined;
    const type = view.types.of(loaded);
    const waiting = requests.of(EVENT.breakpoint).filter((each) => each.location!.type === type);
    if (waiting.some((each) => !this.breakpoints.has(each))) this.update();
    const occasion = { threadId: view.idOf(thread), classNames: this.namesOf(loaded) };
    const isAwaited = requests
      .of(EVENT.classPrepare)
      .some((each) => each.policy !== POLICY.none && each.isAbout(occasion));
    return isAwaited && !type.isKnown ? { requests: [], frames: this.jvm.stackOf(thread).frames } : undefined;
  }

  namesOf(loaded: JavaClass): string[] {
    return this.jvm.classes.withSuperclasses(loaded).map(({ name }) => name);
  }

  private resolve(request: Request): void {
    const { type, method: wanted, bci } = request.location!;
    const method = type.loaded && this.jvm.classes.methodsOf(type.loaded).find((each) => isSameMethod(each, wanted));
    if (method !== undefined) this.breakpoints.set(request, { request, method, bci });
  }

  private stepOf(thread: Thread): [Request, Step] | undefined {
    for (const entry of this.steps) if (entry[0].step!.shown.thread === thread) return entry;
    return undefined;
  }

  private atBytecode(thread: Thread): Stop | undefined {
    const { vm, classes } = this.jvm;
    const address = thread.tracee.get(REGISTER.r13);
    const hits = [...this.breakpoints.values()]
      .filter((each) => addressOf(each) === address)
      .map(({ request }) => request);
    const [request, step] = this.stepOf(thread) ?? [];
    if (request && step) {
      const base = thread.tracee.get(REGISTER.rbp);
      this.jvm.refresh();
      const method = classes.methodAt(vm.long(base + SLOT.method));
      const isTrapped = base >= step.lowestFrame || address === method.codeAt;
      const isWanted = request.isAbout(this.occasionOf(thread, method.holder));
      if (isTrapped && step.endsAt({ method, bci: address - method.codeAt, base }, isWanted)) {
        this.steps.set(request, new Step(request.step!, { method, bci: address - method.codeAt, base }));
        hits.unshift(request);
      }
    }
    return hits.length === 0 ? undefined : this.stopFor(hits, thread, this.jvm.stackOf(thread).frames);
  }

  private atException(thread: Thread): Stop | undefined {
    const { jvm } = this;
    const [object, bytecode] = [thread.tracee.get(REGISTER.rax), thread.tracee.get(REGISTER.r13)];
    // An exception also comes here in each frame that it leaves.
    const isThrown = thread.tracee.memory.peek(bytecode, 1)[0] === OPCODE.throw;
    if (!isThrown && this.lastExceptions.get(thread) === object) return undefined;
    this.lastExceptions.set(thread, object);
    const { frames, isWhole } = jvm.stackOf(thread, { ...registersOf(thread), bytecode });
    const classNames = this.namesOf(this.view.readers.objects.classOf(object));
    const [handler] = frames.flatMap(({ method, bci }) => {
      const found = handlerOf(jvm, method, bci, classNames);
      return found === undefined ? [] : [{ method, bci: found }];
    });
    // A missing frame may catch it.
    const exception = { classNames, isCaught: handler !== undefined || !isWhole };
    const stop = this.stopFor(this.requests.of(EVENT.exception), thread, frames, { exception });
    return stop && { ...stop, exception: { object, handler } };
  }

  private occasionOf(thread: Thread, holder: JavaClass): Occasion {
    return { threadId: this.view.idOf(thread), classNames: this.namesOf(holder) };
  }

  private stopFor(
    wanted: readonly Request[],
    thread: Thread,
    frames: Stop['frames'],
    more?: Occasion,
  ): Stop | undefined {
    if (frames.length === 0) return undefined;
    const occasion = { ...this.occasionOf(thread, frames[0]!.method.holder), ...more };
    const requests = wanted.filter((request) => request.fires(occasion));
    return requests.length === 0 ? undefined : { requests, frames };
  }
}

function compiledSentence({ method: { holder, name, lines }, bci }: Line, hasCall: boolean): string {
  const effect = hasCall ? 'stops only before its first call, and may lack variables' : 'does not stop there';
  const remedy = `-XX:CompileCommand=exclude,${holder.name}::${name}`;
  return `The JVM has compiled ${name}, so line ${lineAt(lines, bci)} ${effect}. ${remedy} prevents that, but gives other runs.`;
}
