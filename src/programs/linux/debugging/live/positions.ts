/**
 * Names a place in a run, so that another run of the same plan can find it with other breakpoints. A turn is the time from
 * the scheduler's resuming a thread to its next system call, and the turns of a host are the same in every run.
 */
import type { Thread } from '../../tasks/tasks.ts';
import { REGISTER } from '../../tracing/tracee.ts';
import type { Watchpoint } from './watchpoints.ts';

const GENERAL_REGISTERS_BYTES = 8 * REGISTER.call;

/** The way from the stop before, or from the beginning of the turn, to the nth arrival at an address. */
interface Leg {
  readonly before: Leg | undefined;
  readonly address: number;
  readonly nth: number;
  /** On the way to a watchpoint nobody has counted the arrivals, so only those with this state count. */
  readonly hit?: { readonly watched: Watchpoint; readonly state: string };
}

export interface Position {
  readonly turn: number;
  /** Without one, the position is just before the turn. */
  readonly leg?: Leg | undefined;
  /** The turn in which the thread ran its previous instruction. */
  readonly priorTurn?: number | undefined;
}

function stateOf({ tracee }: Thread, { address, length }: Watchpoint): string {
  return tracee.state.toString('hex', 0, GENERAL_REGISTERS_BYTES) + tracee.memory.peek(address, length).toString('hex');
}

/** Keeps count of where a run is. */
export class Trail {
  turn = 0;
  private running: Thread | undefined;
  private beganNs = 0;
  private leg: Leg | undefined;
  private priorTurn: number | undefined;
  private readonly arrivals = new Map<number, number>();
  private readonly lastTurns = new WeakMap<Thread, number>();

  /** The clock of a host stands still during a turn, and moves after it. */
  resumes(thread: Thread, nowNs: number): void {
    if (thread === this.running && nowNs === this.beganNs) return;
    this.running = thread;
    this.beganNs = nowNs;
    this.turn++;
    this.continueFrom(undefined);
  }

  arrives(thread: Thread): void {
    const address = thread.tracee.get(REGISTER.rip);
    this.arrivals.set(address, (this.arrivals.get(address) ?? 0) + 1);
    this.priorTurn = this.lastTurns.get(thread);
    this.lastTurns.set(thread, this.turn);
  }

  /** The position of the latest arrival. Unless a watchpoint was hit, all earlier ones at its address must have been reported. */
  here(thread: Thread, watched?: Watchpoint): Position {
    const { turn, priorTurn, leg: before } = this;
    const address = thread.tracee.get(REGISTER.rip);
    const leg = watched
      ? { before, address, nth: 1, hit: { watched, state: stateOf(thread, watched) } }
      : { before, address, nth: this.arrivals.get(address)! };
    return { turn, leg, priorTurn };
  }

  /** The same, and later positions of this turn are counted from here. */
  mark(thread: Thread, watched?: Watchpoint): Position {
    const position = this.here(thread, watched);
    this.continueFrom(position.leg);
    return position;
  }

  /** The same for a position that another run has named. */
  adopt({ turn, leg }: Position): Position {
    this.continueFrom(leg);
    return { turn, leg, priorTurn: this.priorTurn };
  }

  /** The position while no thread runs. */
  betweenTurns(thread: Thread): Position {
    return { turn: this.turn + 1, priorTurn: this.lastTurnOf(thread) };
  }

  lastTurnOf(thread: Thread): number | undefined {
    return this.lastTurns.get(thread);
  }

  private continueFrom(leg: Leg | undefined): void {
    this.leg = leg;
    this.arrivals.clear();
  }
}

/** Follows the legs of a position in another run. */
export class Route {
  private readonly turn: number;
  /** The next one is the last. */
  private readonly legs: Leg[] = [];
  private arrivals = 0;

  constructor({ turn, leg }: Position) {
    this.turn = turn;
    for (let each = leg; each !== undefined; each = each.before) this.legs.push(each);
  }

  breakpointsIn(turn: number): number[] {
    return turn === this.turn ? this.legs.slice(-1).map(({ address }) => address) : [];
  }

  /** To be called at each arrival. A position in a spinning loop can be missed, because its rounds depend on real time. */
  progress(turn: number, thread: Thread): 'before' | 'there' | 'past' {
    if (turn < this.turn) return 'before';
    const leg = this.legs.at(-1);
    if (turn > this.turn || leg === undefined) return 'past';
    const { address, nth, hit } = leg;
    if (thread.tracee.get(REGISTER.rip) !== address) return 'before';
    if ((hit && stateOf(thread, hit.watched) !== hit.state) || ++this.arrivals < nth) return 'before';
    this.arrivals = 0;
    this.legs.pop();
    return this.legs.length === 0 ? 'there' : 'before';
  }
}
