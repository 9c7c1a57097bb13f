/** Answers a client of gdb's remote protocol while the run stands still. The client sees all starts of a program as one process. */
import { SIGNAL } from '../../abi.ts';
import type { LinuxHost } from '../../host.ts';
import type { Thread } from '../../tasks/tasks.ts';
import { cleanMemory } from '../live/debugged-thread.ts';
import type { Cause, Resumption } from '../live/goals.ts';
import { codeAt, type Points } from '../live/points.ts';
import type { Watchpoint } from '../live/watchpoints.ts';
import { CodeFiles } from './code-files.ts';
import { conditionOf } from './conditions.ts';
import { escaped, hexOf, numberOf, PACKET_BYTES_MAX, Packets, textOf, type Wire } from './packets.ts';
import { allRegisters, oneRegister, TARGET_XML } from './registers.ts';
import { pointsToStaticLoader } from './static-loader.ts';

const FEATURES = [
  `PacketSize=${PACKET_BYTES_MAX.toString(16)}`,
  ...['features', 'auxv', 'threads'].map((object) => `qXfer:${object}:read+`),
  ...['QStartNoAckMode', 'swbreak', 'vContSupported', 'ConditionalBreakpoints', 'ReverseContinue', 'ReverseStep'].map(
    (name) => `${name}+`,
  ),
].join(';');
const FIXED_ANSWERS = new Map([
  ['qAttached', '1'],
  ['qSymbol::', 'OK'],
  ['qsThreadInfo', 'l'],
  ['vCont?', 'vCont;c;C;s;S'],
]);
const FAILED = 'E01';
/** gdb numbers the other signals of a crash as Linux does. */
const GDB_SIGNALS: Readonly<Record<number, number>> = { [SIGNAL.SIGBUS]: 10 };
const CONSOLE_CHARACTERS_MAX = 1_000;
const WOULD_CHANGE = 'is refused, because the run would no longer be the one that failed';
const TOO_MANY_WATCHED =
  'The processor cannot watch this: it has four registers, each for up to 8 aligned bytes, and an emulated one sees only writes. Watch less, or use `set can-use-hw-watchpoints 0`, which is slow.';

/** A stopped run. */
interface Scene {
  readonly host: LinuxHost;
  readonly cause: Cause;
  readonly thread: Thread;
  readonly threads: readonly Thread[];
  canWatch(watchpoints: readonly Watchpoint[]): boolean;
  /** Returns the lines that a `monitor` command prints. */
  monitor(command: string): string[];
}

export type Request =
  | ({ readonly kind: 'resume' } & Resumption)
  | { readonly kind: 'back' | 'detach' }
  | { readonly kind: 'step-back'; readonly thread: Thread };

const idOf = ({ tid }: Thread): string => tid.toString(16);

function signalOf(cause: Cause): number {
  if (cause.kind === 'signal') return GDB_SIGNALS[cause.signal] ?? cause.signal;
  if (cause.kind === 'interrupt') return SIGNAL.SIGINT;
  return ['breakpoint', 'watchpoint', 'step', 'beginning'].includes(cause.kind) ? SIGNAL.SIGTRAP : 0;
}

function reasonOf(cause: Cause): string {
  if (cause.kind === 'watchpoint')
    return `${cause.watched.seesReads ? 'awatch' : 'watch'}:${cause.watched.address.toString(16)};`;
  return cause.kind === 'breakpoint' ? 'swbreak:;' : cause.kind === 'beginning' ? 'replaylog:begin;' : '';
}

function stopReply(thread: Thread, signal: number, reason = ''): string {
  // lldb goes on after a stop without a signal, unless that has a description.
  const description = signal === 0 ? `description:${hexOf('stopped by firedrill')};` : '';
  return `T${signal.toString(16).padStart(2, '0')}thread:${idOf(thread)};${reason}${description}`;
}

function threadsXml(threads: readonly Thread[]): string {
  const hasProcesses = threads.some(({ process }) => process !== threads[0]!.process);
  const items = threads.map((thread) => {
    const name = thread.name.replace(/[^\w .:/-]/g, '_');
    return `<thread id="${idOf(thread)}" name="${name}">${hasProcesses ? `process ${thread.process.pid}` : ''}</thread>`;
  });
  return `<threads>${items.join('')}</threads>`;
}

export class Stub {
  private readonly packets: Packets;
  private readonly points: Points;
  /** The protocol cannot carry the reason why a write has failed, so it goes to firedrill's terminal. */
  private readonly warn: (text: string) => void;
  private readonly files = new CodeFiles();
  /** gdb passes these back when it resumes, and the program gets them anyway. */
  private readonly reportedSignals = new Set([0]);
  /** Whether the client has resumed the program at least once, and so waits for a reply at each stop. */
  private hasResumed = false;
  private scene!: Scene;
  private selected!: Thread;
  private resumed: Thread | undefined;

  constructor(wire: Wire, points: Points, warn: (text: string) => void) {
    this.packets = new Packets(wire);
    this.points = points;
    this.warn = warn;
  }

  /** Prints on the client's console. That works only while it waits for a stop or for a `monitor` command. */
  print(line: string): void {
    const characters = [...`${line}\n`];
    for (let at = 0; at < characters.length; at += CONSOLE_CHARACTERS_MAX)
      this.packets.send(`O${hexOf(characters.slice(at, at + CONSOLE_CHARACTERS_MAX).join(''))}`);
  }

  /** Reports a stop, and answers until the client asks to go on. */
  serve(scene: Scene): Request {
    const { cause, thread } = scene;
    this.scene = scene;
    this.selected = thread;
    this.resumed = undefined;
    if (cause.kind === 'signal') this.reportedSignals.add(signalOf(cause));
    if (this.hasResumed) this.packets.send(stopReply(thread, signalOf(cause), reasonOf(cause)));
    for (;;) {
      const packet = this.packets.receive();
      const answer = packet === undefined ? ({ kind: 'detach' } as const) : this.answer(packet);
      if (typeof answer === 'string') this.packets.send(answer);
      else {
        this.hasResumed = answer.kind !== 'detach';
        return answer;
      }
      if (packet === 'QStartNoAckMode') this.packets.acknowledges = false;
    }
  }

  /** Tells a client that still waits that the run is over. */
  end(line: string): void {
    if (!this.hasResumed) return;
    this.print(line);
    this.packets.send('W00');
  }

  private answer(packet: string): string | Request {
    const [letter, rest] = [packet[0], packet.slice(1)];
    const { selected } = this;
    switch (letter) {
      case '?':
        return stopReply(this.scene.thread, SIGNAL.SIGTRAP);
      case 'g':
        return allRegisters(selected.tracee).toString('hex');
      case 'p':
        return oneRegister(selected.tracee, numberOf(rest)).toString('hex') || FAILED;
      case 'm':
        return this.readMemory(rest);
      case 'M':
      case 'G':
      case 'P':
        this.warn(`Writing to ${letter === 'M' ? 'memory' : 'a register'} ${WOULD_CHANGE}. So is calling a function.`);
        return `E.writing ${WOULD_CHANGE}`;
      case 'H':
        return this.select(rest[0]!, rest.slice(1));
      case 'T':
        return this.threadOf(rest) ? 'OK' : FAILED;
      case 'Z':
      case 'z':
        return this.changePoint(letter === 'Z', rest);
      case 'c':
      case 's':
        return this.resume(rest === '' ? [`${letter}:${idOf(this.resumed ?? selected)}`, 'c'] : [packet]);
      case 'b':
        return rest === 'c' ? { kind: 'back' } : rest === 's' ? this.stepBack() : '';
      case 'D':
        this.packets.send('OK');
        return { kind: 'detach' };
      case 'k':
        return { kind: 'detach' };
      default:
        return FIXED_ANSWERS.get(packet) ?? this.answerNamed(packet);
    }
  }

  private answerNamed(packet: string): string | Request {
    const [name = '', ...words] = packet.split(/[:;,]/);
    const { scene, selected } = this;
    switch (name) {
      case 'qSupported':
        return FEATURES;
      case 'QStartNoAckMode':
        return 'OK';
      case 'qC':
        return `QC${idOf(selected)}`;
      case 'qfThreadInfo':
        return `m${scene.threads.map(idOf).join()}`;
      case 'qXfer':
        return this.transfer(words);
      case 'vFile':
        return this.files.answer({ host: scene.host, process: selected.process }, words[0] ?? '', words.slice(1));
      case 'vCont':
        return this.resume(packet.split(';').slice(1));
      case 'qRcmd':
        for (const line of scene.monitor(textOf(words[0] ?? ''))) this.print(line);
        return 'OK';
      default:
        return '';
    }
  }

  private readMemory(range: string): string {
    const [address = 0, length = 0] = range.split(',').map(numberOf);
    const bytes = cleanMemory(this.selected, address, Math.min(Math.max(0, length || 0), PACKET_BYTES_MAX / 2));
    if (!this.hasResumed && pointsToStaticLoader(this.selected, bytes)) bytes.fill(0);
    return bytes.toString('hex') || FAILED;
  }

  private threadOf(id: string | undefined): Thread | undefined {
    return this.scene.threads.find(({ tid }) => tid === numberOf(id));
  }

  private select(purpose: string, id: string): string {
    const thread = this.threadOf(id);
    if (thread === undefined && numberOf(id) > 0) return FAILED;
    if (purpose === 'g') this.selected = thread ?? this.selected;
    else this.resumed = thread;
    return 'OK';
  }

  private transfer([object, operation, , offset, length]: readonly string[]): string {
    const read = new Map([
      ['features', () => Buffer.from(TARGET_XML)],
      ['auxv', () => this.selected.tracee.space.auxiliary],
      ['threads', () => Buffer.from(threadsXml(this.scene.threads))],
    ]).get(object ?? '');
    if (read === undefined || operation !== 'read') return '';
    const [whole, end] = [read(), numberOf(offset) + numberOf(length)];
    return (end < whole.length ? 'm' : 'l') + escaped(whole.subarray(numberOf(offset), end));
  }

  /** x86-64 cannot watch reads alone. gdb then asks for all accesses, and tells them apart itself. */
  private changePoint(isAdded: boolean, rest: string): string {
    const [, type, at, size, conditions = ''] = /^([0124]),([\da-f]+),([\da-f]+)(.*)$/.exec(rest) ?? [];
    if (type === undefined) return '';
    const { points, selected } = this;
    const [address, length, seesReads] = [numberOf(at), numberOf(size), type === '4'];
    if (type === '0' || type === '1') {
      if (!isAdded) points.breakpoints.delete(address);
      // A library that is not mapped yet may come later.
      else if (!codeAt(selected, address) && cleanMemory(selected, address, 1).length > 0)
        return 'E.a breakpoint must be in the code of an executable or a library';
      else points.breakpoints.set(address, conditionOf(conditions));
      return 'OK';
    }
    const others = points.watchpoints.filter(
      (each) => each.address !== address || each.length !== length || each.seesReads !== seesReads,
    );
    const watchpoints = isAdded ? [...others, { address, length, seesReads }] : others;
    if (isAdded && !this.scene.canWatch(watchpoints)) {
      this.warn(TOO_MANY_WATCHED);
      return FAILED;
    }
    points.watchpoints = watchpoints;
    return 'OK';
  }

  /** Each action is a letter, perhaps with a signal, and perhaps with a thread. */
  private resume(texts: readonly string[]): string | Request {
    const actions = texts.map((text) => {
      const [, letter = '', signal = '0', id = '-1'] = /^([cs])(\w\w)?(?::(-?\w+))?$/i.exec(text) ?? [];
      const isAllowed = letter !== '' && this.reportedSignals.has(numberOf(signal));
      return { isAllowed, steps: /s/i.test(letter), isForAll: id === '-1', thread: this.threadOf(id) };
    });
    if (!actions.every(({ isAllowed }) => isAllowed)) {
      this.print(`Sending a signal ${WOULD_CHANGE}.`);
      return stopReply(this.selected, 0);
    }
    const step = actions.find(({ steps }) => steps);
    const only = actions.some(({ isForAll }) => isForAll) ? undefined : actions.flatMap(({ thread }) => thread ?? []);
    return { kind: 'resume', stepping: step && (step.thread ?? this.selected), only };
  }

  private stepBack(): Request {
    return { kind: 'step-back', thread: this.resumed ?? this.selected };
  }
}
