/**
 * Loops that wait for another thread and change something meanwhile, such as a counter. Once real time has interrupted such
 * a loop, its state cannot be reproduced. So the run is made again, with a breakpoint from the start of that turn on.
 */
import { PROT } from '../abi.ts';
import type { LinuxHost } from '../host.ts';
import { Stepper } from '../tracing/loops.ts';
import { STOP, type Tracee } from '../tracing/tracee.ts';
import type { CodeMapping, Thread } from './tasks.ts';

const SAMPLE_STEPS = 10_000;
/** A thread gives way when it passes a breakpoint so often in one turn, and up to so many instructions later. */
const [PASSES_PER_TURN, STEPS_AFTER_MAX] = [32, 64];
/** A breakpoint then stops acting, because it makes a loop thousands of times slower, which may also have real work to do. */
const PASSES_MAX = 8_192;
/** So many endless turns of one host get a breakpoint. */
const TURNS_MAX = 8;
/** In a loop that has used up the whole limit on a turn before, this share of the limit is enough. */
const KNOWN_LOOP_SHARE = 1 / 20;

interface Loop {
  readonly address: number;
  readonly opcode: number;
  /** Undefined for generated code. */
  readonly code: CodeMapping | undefined;
}

/** These outlast a run: the endless turns by the time at which they begin, and their loops by executable. */
const endlessTurns = new Map<number, Map<string, Loop>>();
const knownLoops = new Map<string, Map<number, Loop>>();

export class CountingLoops {
  /** After so many more instructions the running thread must give way. -1 if it need not. */
  stepsLeft = -1;
  private readonly host: LinuxHost;
  /** By address space and address, for how many more passes a breakpoint acts. From 0 down it only looks on. */
  private readonly passesLeft = new WeakMap<object, Map<number, number>>();
  private turns = 0;
  /** In the present turn: the passes of breakpoints that act, and of those that look on. */
  private passes = 0;
  private readonly idlePasses = new Map<number, number>();

  constructor(host: LinuxHost) {
    this.host = host;
    host.onCode.push((thread, { real, address }) => {
      for (const loop of knownLoops.get(thread.process.executable)?.values() ?? [])
        if (loop.code?.real === real && loop.code.address === address) this.setBreakpoint(thread, loop, 0);
    });
  }

  beginTurn(thread: Thread): void {
    if (endlessTurns.size === 0) return;
    this.passes = 0;
    this.idlePasses.clear();
    this.stepsLeft = -1;
    const loop = endlessTurns.get(this.host.clock.nowNs)?.get(this.turnOf(thread));
    if (loop !== undefined) this.setBreakpoint(thread, loop, PASSES_MAX);
  }

  /** Whether a turn that has used this share of its limit is taken for endless. If so, the run must end. */
  isEndless(thread: Thread, stepper: Stepper, usedShare: number): boolean {
    const { process, tracee } = thread;
    const { surroundings, clock } = this.host;
    const known = knownLoops.get(process.executable) ?? new Map<number, Loop>();
    if (usedShare < (known.size === 0 ? 1 : KNOWN_LOOP_SHARE)) return false;
    const address = stepper.addressOfLoop(SAMPLE_STEPS);
    if (stepper.stop !== STOP.stepped || (usedShare < 1 && !known.has(address))) return false;
    const turns = endlessTurns.get(clock.nowNs) ?? new Map<string, Loop>();
    if (this.turns >= TURNS_MAX || turns.has(this.turnOf(thread))) return true;
    const code = process.code.find((each) => each.address <= address && address < each.address + each.length);
    const loop = { address, opcode: tracee.memory.peek(address, 1)[0] ?? 0, code };
    knownLoops.set(process.executable, known.set(address, loop));
    endlessTurns.set(clock.nowNs, turns.set(this.turnOf(thread), loop));
    surroundings.conditions.askForRepetition();
    return true;
  }

  private setBreakpoint({ process: { breakpoints }, tracee: { memory } }: Thread, loop: Loop, passes: number): void {
    const { address, opcode } = loop;
    // Generated code may not be there yet.
    if (memory.peek(address, 1)[0] !== opcode && !breakpoints.has(address)) return;
    const left = this.passesLeft.get(breakpoints) ?? new Map<number, number>();
    if (!left.has(address))
      breakpoints.set(memory, [address], (thread) =>
        thread.process.breakpoints === breakpoints ? this.onPass(thread, loop, left) : 'remove',
      );
    this.passesLeft.set(breakpoints, left.set(address, passes));
    if (passes > 0) this.turns++;
  }

  private onPass(thread: Thread, loop: Loop, passesLeft: Map<number, number>): 'pass' | 'remove' {
    const { address } = loop;
    const left = passesLeft.get(address)!;
    passesLeft.set(address, left - 1);
    if (left > 0) this.passes++;
    else if (left < -PASSES_MAX || !this.lookOn(thread, loop)) {
      passesLeft.delete(address);
      return 'remove';
    }
    if (this.stepsLeft < 0 && this.passes >= PASSES_PER_TURN)
      this.stepsLeft = this.host.choose('spin', STEPS_AFTER_MAX);
    return 'pass';
  }

  /**
   * This spares the repetition in a known loop. At the pass at which the repeated run would give way, a copy of the process
   * shows whether the turn is endless. Returns whether it is worth looking on further.
   */
  private lookOn(thread: Thread, loop: Loop): boolean {
    const passes = (this.idlePasses.get(loop.address) ?? 0) + 1;
    this.idlePasses.set(loop.address, passes);
    if (passes < PASSES_PER_TURN) return true;
    if (this.passes > 0 || this.turns >= TURNS_MAX || !copyStaysIn(loop, thread.tracee)) return false;
    this.setBreakpoint(thread, loop, PASSES_MAX - passes);
    this.passes = passes;
    return true;
  }

  /** Tells the present turn from those of all runs that went otherwise up to here. */
  private turnOf({ tid, process }: Thread): string {
    const { world, machine } = this.host.surroundings;
    return [world.seed, world.trace.hash(), machine.id, tid, ...process.argv].join();
  }
}

function copyStaysIn({ address, opcode }: Loop, original: Tracee): boolean {
  const copy = original.duplicate(false);
  try {
    // What the copy stored in shared memory would reach the simulation.
    for (const { from, to } of copy.mappings().filter(({ rights }) => /w.s/.test(rights))) {
      if (copy.perform('mprotect', from, to - from, PROT.READ | PROT.EXEC) !== 0) return false;
    }
    copy.memory.patch(address, Uint8Array.of(opcode));
    if (copy.resumeFor(copy.addon.turnMsMax * KNOWN_LOOP_SHARE) !== STOP.spins) return false;
    const stepper = new Stepper(copy);
    return (
      stepper.addressOfLoop(SAMPLE_STEPS) === address &&
      stepper.findCycle(SAMPLE_STEPS / 4) === undefined &&
      stepper.stop === STOP.stepped
    );
  } finally {
    copy.end();
  }
}
