/** Counts how often the nodes of one run enter each own function, and keeps the entries of those that are not yet usual. */
import type { Thread } from '../../../programs/linux/tasks/tasks.ts';
import type { CodeStack } from '../../../sim/events.ts';
import { MS, type Us } from '../../../sim/time.ts';
import type { World } from '../../../sim/world.ts';
import { Stacks } from '../stacks.ts';
import type { Entries, EntryListener } from './entries.ts';

/** A function is usual once it has run in so many steps. Each call stops its thread, so it is also usual after so many calls. */
const [STEPS_MAX, CALLS_MAX] = [16, 32];
/** What a node does within this time counts as one step, so that a loop does not make its functions usual. */
const STEP_US = MS;
/** Reading a stack costs more than a breakpoint, so long before the failure only the first steps of a function get one. */
const STEPS_WITH_CALLERS = 2;

export interface Entry {
  readonly host: number;
  readonly name: string;
  readonly atUs: Us;
  /** Empty for a usual function. The innermost comes first. */
  readonly callers: CodeStack;
}

export interface Use {
  readonly firstUs: Us;
  steps: number;
  calls: number;
  lastStep: string;
  /** Since when it is usual. The counts stand still from then on. */
  usualUs: Us | undefined;
}

export class EntryLog implements EntryListener {
  readonly all: Entry[] = [];
  readonly uses = new Map<string, Use>();
  private readonly stacks = new Stacks();
  private readonly world: World;
  private readonly entries: Entries;
  /** The calls of each function since {@link widen}. */
  private lately: Map<string, number> | undefined;

  constructor(world: World, entries: Entries) {
    this.world = world;
    this.entries = entries;
    entries.observe(this);
  }

  /** Also keeps the next calls of the usual functions. */
  widen(): void {
    this.lately = new Map();
    this.entries.observe(this);
  }

  wants(name: string): boolean {
    if (this.uses.get(name)?.usualUs === undefined) return true;
    return this.lately !== undefined && (this.lately.get(name) ?? 0) < CALLS_MAX;
  }

  enters(host: number, name: string, thread: Thread): false {
    const atUs = this.world.nowUs;
    this.lately?.set(name, (this.lately.get(name) ?? 0) + 1);
    const use = this.uses.get(name) ?? { firstUs: atUs, steps: 0, calls: 0, lastStep: '', usualUs: undefined };
    this.uses.set(name, use);
    const step = `${host} ${Math.floor(atUs / STEP_US)}`;
    const hasCallers =
      use.usualUs === undefined &&
      (this.lately !== undefined || (use.steps < STEPS_WITH_CALLERS && step !== use.lastStep));
    const stack = hasCallers ? this.stacks.stackOf(thread) : [];
    this.all.push({ host, name, atUs, callers: stack.slice(stack.findIndex((frame) => frame.name === name) + 1) });
    if (use.usualUs !== undefined) return false;
    if (step !== use.lastStep) use.steps++;
    use.lastStep = step;
    if (++use.calls >= CALLS_MAX || use.steps >= STEPS_MAX) use.usualUs = atUs;
    return false;
  }
}
