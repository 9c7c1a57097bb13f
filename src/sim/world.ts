import type { DiskOp, LogLevel, Message, ProcessAssertion, ProcessFactory } from './api.ts';
import { CallResults } from './call-results.ts';
import type { ClockOptions } from './clock.ts';
import { EVENT, type WorldCore } from './core.ts';
import type { Decisions } from './decisions.ts';
import type { DiskOptions } from './disk/disk.ts';
import { SpareBuffers } from './disk/spare-buffers.ts';
import type { EventQueue } from './event-queue.ts';
import type { IoEvent } from './events.ts';
import type { JournalLine, StopCause } from './host/journal.ts';
import type { Machine } from './host/machine.ts';
import { invariantBroken } from './invariant.ts';
import type { Ledger } from './ledger.ts';
import { DOMAIN, hi32, mix1, mixOn3, mixStem } from './mix.ts';
import type { LinkOptions } from './network/link.ts';
import type { Network } from './network/network.ts';
import { Topology } from './network/topology.ts';
import { HONEST_PARTS, type WorldParts } from './parts.ts';
import { Scheduling, type SchedulingOptions } from './scheduling.ts';
import type { Us } from './time.ts';
import { RECORD, Trace } from './trace.ts';

/** One host of a world to be built. */
export interface MachineSpec {
  readonly name: string;
  readonly disk: DiskOptions;
  readonly clock: ClockOptions;
  /** The program that the host runs; null for a host without one (an operator's laptop). */
  readonly factory: ProcessFactory | null;
}

export interface WorldOptions {
  readonly seed: number;
  readonly recording: boolean;
  /** Whether hosts keep journals (texts are computed only then). */
  readonly logging: boolean;
  readonly rarities: boolean;
  /** Records what chance decides, or decides by a list (R26). */
  readonly decisions?: Decisions | null;
  /** The unit under which hosts' journals have what processes log. */
  readonly unit?: string;
  readonly link: LinkOptions;
  /** Priorities of hosts; null or absent: a fair world. */
  readonly scheduling?: SchedulingOptions | null;
  readonly machines: readonly MachineSpec[];
  /** What the world is built of; absent: the honest parts. */
  readonly parts?: WorldParts;
}

/** A control entry of the queue: the engine's own appointments (faults, operator, scrapes), by number. */
export type ControlHandler = (a: number, b: number, ref: unknown) => void;

/**
 * A world: hosts, a network and a queue, run in one thread. It knows no cluster. `step()` takes the earliest event,
 * gives it to its host and returns; all state of a run hangs from here (R24).
 */
export class World implements WorldCore {
  seed: number;
  /** 0 until a shared boot is over. Whoever has made a key of the seed earlier mixes this into it. */
  salt = 0;
  nowUs: Us;
  bug: Error | null = null;
  readonly trace: Trace;
  readonly ledger: Ledger;
  readonly decisions: Decisions | null;
  readonly queue: EventQueue;
  readonly spareBuffers: SpareBuffers = new SpareBuffers();
  readonly machines: Machine[];
  readonly network: Network;
  readonly unit: string;
  readonly topology: Topology;
  readonly logging: boolean;
  rarities: boolean;
  readonly scheduling: Scheduling | null;
  /** Deliveries, disk completions and timers that fired while armed (R29). */
  events: number;
  deliveries: number;
  diskCompletions: number;
  timersFired: number;
  readonly marks: Map<string, number>;
  onControl: ControlHandler | null;
  /** After each event that ran a handler: the host's number. */
  afterEvent: ((host: number) => void) | null;
  onMark: ((mark: string, host: number, count: number, event: IoEvent | undefined) => void) | null;
  onStart: ((machine: Machine) => void) | null;
  onStop: ((machine: Machine, cause: StopCause, isOwn: boolean) => void) | null;
  onAssertion: ((machine: Machine, error: ProcessAssertion) => void) | null;
  /** A handler threw what is neither assertion nor exit. The process crashes, unless this throws, as it does at first. */
  onException: (machine: Machine, error: unknown) => void;
  onLog: ((machine: Machine, line: JournalLine) => void) | null;
  /** Called when an injected fault really took effect, with its label. */
  onFault: ((label: string) => void) | null;
  /** Hears of each system call of a Linux program when it has ended, as a line of text. */
  onSystemCall: ((host: number, line: string) => void) | null = null;
  readonly callResults = new CallResults();
  /** A readable text of a message, for recorded traces. */
  describe: (message: Message) => string;
  private tieStem: number;

  constructor(options: WorldOptions) {
    this.seed = options.seed | 0;
    this.tieStem = mixStem(this.seed, DOMAIN.tie);
    this.nowUs = 0;
    this.trace = new Trace(options.recording);
    const parts = options.parts ?? HONEST_PARTS;
    this.ledger = parts.ledger();
    this.decisions = options.decisions ?? null;
    this.queue = parts.queue();
    this.unit = options.unit ?? 'server';
    this.logging = options.logging;
    this.rarities = options.rarities;
    const unfair = options.scheduling ?? null;
    this.scheduling = unfair === null ? null : new Scheduling(unfair, options.machines.length);
    this.events = 0;
    this.deliveries = 0;
    this.diskCompletions = 0;
    this.timersFired = 0;
    this.marks = new Map();
    this.onControl = null;
    this.afterEvent = null;
    this.onMark = null;
    this.onStart = null;
    this.onStop = null;
    this.onAssertion = null;
    this.onException = (_machine, error) => {
      throw error;
    };
    this.onLog = null;
    this.onFault = null;
    this.describe = (message) => message.kind;
    this.machines = options.machines.map((spec, id) => {
      const disk = parts.disk(this, id, spec.disk);
      disk.onFault = (label) => this.onFault?.(label);
      return parts.machine(this, id, spec.name, disk, parts.clock(this, id, spec.clock), spec.factory);
    });
    this.network = parts.network(this, options.machines.length, options.link);
    this.topology = new Topology(this.network);
    this.network.describe = (message) => this.describe(message);
  }

  schedule(atUs: Us, kind: number, host: number, a: number, b: number, ref: unknown): void {
    if (atUs < this.nowUs) invariantBroken(this, `an event is scheduled in the past, for ${atUs} µs`);
    let tie = mixOn3(this.tieStem, 3, atUs, hi32(atUs), host);
    if (this.scheduling !== null) tie = this.scheduling.tie(host, tie >>> 0) | 0;
    this.queue.push(atUs, tie, kind, host, a, b, ref);
  }

  /** From now on the world draws from another seed, and a list of decisions no longer applies. */
  reseed(seed: number): void {
    this.seed = seed | 0;
    this.tieStem = mixStem(this.seed, DOMAIN.tie);
    this.decisions?.forgetList();
    // These keep a part of their keys mixed in advance.
    for (const { id, timers, disk } of this.machines) {
      timers.stem ^= seed;
      disk.reseed(seed);
      for (const other of this.machines) this.network.link(id, other.id).latencyStem = 0;
    }
  }

  /** The boot that many runs share is over, and from now on this run has a seed of its own. */
  leaveSharedBoot(seed: number, rarities: boolean): void {
    this.reseed(seed);
    this.salt = mix1(this.seed, DOMAIN.tie, 0);
    this.rarities = rarities;
  }

  /** An appointment of the engine's: `onControl(a, b, ref)` at `atUs`. */
  scheduleControl(atUs: Us, a: number, b: number, ref: unknown): void {
    this.schedule(atUs, EVENT.control, -1, a, b, ref);
  }

  /** Takes the next event; false when the queue is empty. */
  step(): boolean {
    const queue = this.queue;
    if (!queue.pop()) return false;
    if (queue.timeUs < this.nowUs) invariantBroken(this, `the queue has held back an event of ${queue.timeUs} µs`);
    this.nowUs = queue.timeUs;
    const host = queue.host;
    let ran = false;
    switch (queue.kind) {
      case EVENT.message:
        ran = this.deliver(queue.a, host, queue.b, queue.ref as Message);
        break;
      case EVENT.timer:
        ran = (this.machines[host] as Machine).fireTimer(queue.a, queue.b);
        if (ran) this.timersFired++;
        break;
      case EVENT.disk:
        ran = this.diskDone(host, queue.a, queue.b, queue.ref as DiskOp);
        break;
      case EVENT.start: {
        const machine = this.machines[host] as Machine;
        // A start that was due when an operator stopped the service does not happen.
        const isHeld = machine.supervisor.heldAfter === machine.incarnation;
        if (queue.a === machine.incarnation && machine.enabled && !isHeld) machine.start();
        this.afterEvent?.(host);
        break;
      }
      case EVENT.resume: {
        const machine = this.machines[host] as Machine;
        if (queue.a === 0) ran = this.cpuTurn(machine);
        else machine.cpu.model?.threads.wake(queue.a, queue.b, queue.ref);
        break;
      }
      case EVENT.control:
        this.onControl?.(queue.a, queue.b, queue.ref);
        break;
      default:
        break;
    }
    if (ran) {
      this.events++;
      if (this.scheduling !== null) this.scheduling.ran(host);
      if (this.afterEvent !== null) this.afterEvent(host);
    }
    return true;
  }

  /** Steps until virtual time would pass `untilUs`; the time then is `untilUs`. */
  runUntil(untilUs: Us): void {
    for (;;) {
      const nextUs = this.queue.peekUs();
      if (nextUs < 0 || nextUs > untilUs) break;
      this.step();
    }
    if (this.nowUs < untilUs) this.nowUs = untilUs;
  }

  /** Counts a mark (R17). Only `Host.reached` and the engine's fault and operator records call this. */
  mark(name: string, host: number, event?: IoEvent): void {
    const count = (this.marks.get(name) ?? 0) + 1;
    this.marks.set(name, count);
    // The third number says whose handler is running, for marks that belong to no host.
    if (this.trace.recording) this.trace.record(this.nowUs, RECORD.mark, host, count, this.queue.host + 1, 0, name);
    if (this.onMark !== null) this.onMark(name, host, count, event);
  }

  machine(name: string): Machine | null {
    return this.machines.find((machine) => machine.name === name) ?? null;
  }

  /** A line in the kernel log of a host (`dmesg`). */
  kernelLog(host: number, level: LogLevel, text: string): void {
    if (this.logging) this.machines[host]?.logLine('kernel', level, text);
  }

  /** A CPU became free: the event that waited longest runs. */
  private cpuTurn(machine: Machine): boolean {
    const event = machine.cpuTurn();
    if (event === null) return false;
    let ran = false;
    if (event.kind === EVENT.message) ran = this.deliver(event.a, machine.id, 1, event.ref as Message);
    else if (event.kind === EVENT.disk) ran = this.diskDone(machine.id, event.a, 1, event.ref as DiskOp);
    else {
      ran = machine.fireWaiting(event.a);
      if (ran) this.timersFired++;
    }
    machine.cpu.passed();
    return ran;
  }

  private deliver(from: number, to: number, redelivered: number, message: Message): boolean {
    if (redelivered === 0 && !this.network.arrive(from, to, message)) return false;
    const machine = this.machines[to] as Machine;
    const ran = machine.deliver(from, message);
    if (!ran) return false;
    this.deliveries++;
    this.trace.fold(this.nowUs, RECORD.deliver, to, (from << 8) | message.tag, message.id0, message.digest);
    if (this.trace.recording) {
      this.trace.record(this.nowUs, RECORD.deliver, to, from, message.tag, message.digest, this.describe(message));
    }
    return true;
  }

  private diskDone(host: number, incarnation: number, redelivered: number, op: DiskOp): boolean {
    const machine = this.machines[host] as Machine;
    if (redelivered === 0 && !machine.disk.complete(op)) return false;
    const ran = machine.diskDone(op, incarnation);
    if (!ran) return false;
    this.diskCompletions++;
    this.trace.fold(this.nowUs, RECORD.disk, host, op.token, op.tag, op.error.length);
    if (this.trace.recording) {
      this.trace.record(
        this.nowUs,
        RECORD.disk,
        host,
        op.token,
        op.tag,
        0,
        `${op.kind} ${op.file}${op.kind === 'fsync' ? '' : ` +${op.offsetBytes} ${op.lengthBytes} B`}${op.error === '' ? '' : ` ${op.error}`}`,
      );
    }
    return true;
  }
}
