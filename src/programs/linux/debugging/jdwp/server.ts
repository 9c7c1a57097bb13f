/**
 * Serves the reading part of the Java Debug Wire Protocol from outside a JVM. The JVM's own agent would add threads and
 * sockets, and so change the run.
 *
 * This file has the session: it sends events, and answers commands until the debugger resumes. stops.ts finds where a
 * thread must stop, view.ts and types.ts give ids to what the debugger sees, and commands.ts has the answers.
 *
 * These rules always hold:
 *   - Nothing is written that the JVM can notice, and no Java code runs for the debugger.
 *   - The whole run stops and goes on together, whichever threads the debugger names.
 *   - To the debugger, all starts of the node are one JVM, in which threads end and begin.
 */
import type { Jvm } from '../../jvm/jvm.ts';
import { ifReadable, UnreadableJvm } from '../../jvm/tables.ts';
import type { Thread } from '../../tasks/tasks.ts';
import type { Traps } from '../live/debugged-thread.ts';
import { NO_TRAPS } from '../live/goals.ts';
import { READING_COMMANDS, statusOf } from './commands.ts';
import { EVENT, type Occasion, OF_METHODS, POLICY, type Request, Requests } from './requests.ts';
import { type Stop, Stops } from './stops.ts';
import { isArray, signatureOf, type Type, taggedType } from './types.ts';
import { type ShownThread, View } from './view.ts';
import {
  byte,
  type Command,
  Connection,
  type Data,
  ERROR,
  id,
  int,
  list,
  type PolledWire,
  Refusal,
  refuse,
  text,
} from './wire.ts';

const LOCATION_BYTES = 25;

export interface Listener {
  /** For what the protocol has no words for. The same sentence may come again. */
  notify(sentence: string): void;
  /** A thread has come to a breakpoint, a step or an exception. */
  onStop(): void;
}

export class JdwpServer {
  hasLeft = false;
  private readonly connection: Connection;
  private readonly listener: Listener;
  private readonly view = new View();
  private readonly requests = new Requests();
  private stops: Stops | undefined;
  private knownThreads: readonly ShownThread[] = [];

  constructor(wire: PolledWire, listener: Listener) {
    this.connection = new Connection(wire);
    this.listener = listener;
  }

  get jvm(): Jvm | undefined {
    return this.stops?.jvm;
  }

  /** Without a JVM, the node is down. Throws UnreadableJvm for one that cannot be debugged. */
  follow(jvm: Jvm | undefined): void {
    this.stops = undefined;
    this.view.follow(jvm);
    if (jvm === undefined) return;
    this.stops = new Stops(jvm, this.view, this.requests, (sentence) => this.listener.notify(sentence));
    this.stops.update();
  }

  /** Answers a new client until it lets the run go on. Returns whether it is a Java debugger. */
  begin(): boolean {
    if (!this.connection.shakeHands()) return false;
    const { view } = this;
    for (const type of view.look()) type.isKnown = true;
    this.knownThreads = view.threads;
    this.report([{ kind: EVENT.start, id: 0, policy: POLICY.all }], () => id(view.threads[0]?.id ?? 0));
    this.goOn();
    return true;
  }

  /** To be called now and then while the run goes on. An editor sets breakpoints and asks for a pause at any time. */
  poll(): void {
    if (this.hasLeft || !this.connection.hasCommand()) return;
    ifReadable(() => this.announce(undefined));
    while (!this.hasLeft && this.connection.hasCommand()) this.answerNext();
    this.serve();
    this.goOn();
  }

  end(): void {
    // The first of these events needs no request.
    const requests = [{ kind: EVENT.death, id: 0 }, ...this.requests.of(EVENT.death)];
    this.send(requests, POLICY.none, () => []);
  }

  trapsOf(thread: Thread): Traps {
    return (thread.process === this.jvm?.vm.process && ifReadable(() => this.stops!.trapsOf(thread))) || NO_TRAPS;
  }

  arrives(thread: Thread): void {
    if (thread.process !== this.jvm?.vm.process) return;
    for (const look of ['meetClass', 'arrives'] as const) {
      const stop = ifReadable(() => this.stops?.[look](thread));
      if (stop !== undefined) this.halt(thread, stop);
    }
  }

  private halt(thread: Thread, stop: Stop): void {
    const { view } = this;
    const { requests, frames, exception } = stop;
    try {
      this.announce(thread, frames);
      const where = [id(view.idOf(thread)), view.types.location(frames[0] ?? refuse('invalidFrame'))];
      const handler = exception?.handler ? view.types.location(exception.handler) : Buffer.alloc(LOCATION_BYTES);
      const data = exception ? [where, view.tagged(exception.object), handler] : where;
      if (requests.length > 0) this.listener.onStop();
      this.report(requests, () => data);
    } catch (error) {
      if (!(error instanceof Refusal || error instanceof UnreadableJvm)) throw error;
      if (requests.length > 0) this.listener.notify('A stop was left out, because the JVM could not be read there.');
    }
    this.goOn();
  }

  /** Reports the threads and the classes that have come and gone since the debugger has last heard of them. */
  private announce(stopped: Thread | undefined, frames?: Stop['frames']): void {
    const { view, knownThreads } = this;
    const loaded = view.look();
    if (stopped && frames) view.setFrames(stopped, frames);
    this.knownThreads = view.threads;
    for (const [kind, some, others] of [
      [EVENT.threadStart, view.threads, knownThreads],
      [EVENT.threadDeath, knownThreads, view.threads],
    ] as const)
      for (const each of some.filter((shown) => !others.includes(shown)))
        this.send(this.firing(kind, { threadId: each.id }), POLICY.none, () => id(each.id));
    // A class that the debugger has never asked about cannot be described while it is not loaded.
    const gone = view.types.known.filter(({ loaded, description }) => !loaded && !description);
    for (const type of [...gone, ...view.types.replaced.splice(0)]) this.unload(type);
    const threadId = stopped ? view.idOf(stopped) : (view.threads[0]?.id ?? 0);
    const added = loaded.filter((type) => !type.isKnown);
    for (const type of added) type.isKnown = true;
    for (const type of new Set(added.filter((each) => !isArray(each)))) {
      const requests = this.firing(EVENT.classPrepare, {
        threadId,
        classNames: this.stops?.namesOf(type.loaded!) ?? [],
      });
      this.report(requests, () => [id(threadId), taggedType(type), text(signatureOf(type)), statusOf(type)]);
    }
  }

  private unload(type: Type): void {
    type.isKnown = false;
    if (this.requests.of(EVENT.breakpoint).some(({ location }) => location!.type === type))
      this.listener.notify(`${type.name} has other code in this start, so set its breakpoints again.`);
    this.send(this.firing(EVENT.classUnload, { classNames: [type.name] }), POLICY.none, () => text(signatureOf(type)));
  }

  private firing(kind: number, occasion: Occasion): Request[] {
    return this.requests.of(kind).filter((request) => request.fires(occasion));
  }

  /** Sends events, and waits if one of their requests asks for that. */
  private report(requests: readonly Pick<Request, 'kind' | 'id' | 'policy'>[], data: () => Data): void {
    const policy = Math.max(POLICY.none, ...requests.map((request) => request.policy));
    this.send(requests, policy, data);
    if (policy !== POLICY.none) this.view.suspensions++;
    this.serve();
  }

  private send(requests: readonly Pick<Request, 'kind' | 'id'>[], policy: number, data: () => Data): void {
    if (requests.length === 0 || this.hasLeft) return;
    this.connection.sendEvents([byte(policy), list(requests, (each) => [byte(each.kind), int(each.id), data()])]);
  }

  private serve(): void {
    while (this.view.suspensions > 0 && !this.hasLeft) this.answerNext();
  }

  private goOn(): void {
    ifReadable(() => (this.hasLeft ? this.stops?.end() : this.stops?.update()));
    if (this.hasLeft) this.stops = undefined;
  }

  private answerNext(): void {
    const { connection } = this;
    const command = connection.next();
    this.hasLeft = command === undefined;
    if (command === undefined) return;
    try {
      const data = ifReadable(
        () =>
          this.control(command) ?? READING_COMMANDS.get(command.name)?.(command, this.view) ?? refuse('notImplemented'),
      );
      connection.reply(command, data ?? [], data ? 0 : ERROR.internal);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      if (error.message !== '') this.listener.notify(error.message);
      connection.reply(command, [], error.code);
    }
  }

  /** Carries out a command about the session itself. Undefined for the others. */
  private control(command: Command): Data | undefined {
    const { view, requests } = this;
    switch (command.name) {
      // The debugger leaves, or asks the JVM to exit. The run then goes to its end without it.
      case '1.6':
      case '1.10':
        this.hasLeft = true;
        return [];
      // It suspends the JVM or a thread.
      case '1.8':
      case '11.2':
        view.suspensions++;
        return [];
      // It resumes one of them.
      case '1.9':
      case '11.3':
        view.suspensions = Math.max(0, view.suspensions - 1);
        return [];
      case '15.1': {
        const request = requests.add(command, view);
        // Editors ask for these at each step, to show the value that a method has returned.
        if (OF_METHODS.includes(request.kind))
          this.listener.notify('The entries and exits of methods are not reported.');
        return int(request.id);
      }
      case '15.2': {
        const [kind, number] = [command.byte(), command.int()];
        requests.remove(requests.of(kind).filter((each) => each.id === number));
        return [];
      }
      case '15.3':
        requests.remove(requests.of(EVENT.breakpoint));
        return [];
      default:
        return undefined;
    }
  }
}
