import type { Deriver, Outcome } from '../../engine/deriver.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { stream } from '../../sim/random.ts';
import type { CampaignOrder, Slot } from '../order.ts';

/** A derived run does not depend on the newest runs before it, which may still be under way. */
const lagAt = (index: number): number => Math.min(4_096, Math.max(3, Math.floor(index / 8)));

/**
 * The runs of `explore`, `fuzz` and `gate`: the seeds in their order, with derived runs between them. The run at an index
 * depends only on the results at a fixed set of lower indexes, so the number of workers changes nothing.
 */
export class Search {
  readonly derivers: readonly Deriver[];
  /** How many runs have been handed out, and how many of them belong to seeds. */
  count = 0;
  seeds = 0;
  private readonly order: CampaignOrder;
  private readonly planOfSeed: (seed: number) => RunPlan;
  /** The derivers that may still add runs before the next seed. */
  private turns: { readonly deriver: Deriver; left: number; needsAll: boolean }[] = [];
  private readonly unlearned = new Map<number, { readonly slot: Slot; readonly outcome: Outcome }>();
  private learned = 0;

  constructor(order: CampaignOrder, planOfSeed: (seed: number) => RunPlan, derivers: readonly Deriver[]) {
    this.order = order;
    this.planOfSeed = planOfSeed;
    this.derivers = derivers;
  }

  get isDone(): boolean {
    return this.seeds === this.order.total && this.turns.length === 0;
  }

  /** Undefined at the end, and while the next run depends on a result that is missing. */
  next(seedsMax = this.order.total): Slot | undefined {
    for (let turn = this.turns[0]; turn !== undefined; turn = this.turns[0]) {
      const needed = Math.max(1, this.count - lagAt(this.count));
      if (!this.learnBelow(turn.needsAll ? this.count : needed)) return undefined;
      const slot = this.derive(turn.deriver);
      turn.needsAll = slot === undefined && turn.left === Infinity && this.learned < this.count;
      if (turn.needsAll) continue;
      if (slot === undefined || --turn.left === 0) this.turns.shift();
      if (slot !== undefined) return slot;
    }
    if (this.seeds >= seedsMax) return undefined;
    const slot = { ...this.order.slot(this.seeds++), index: this.count++ };
    this.turns = this.derivers
      .map((deriver) => ({ deriver, left: deriver.due(this.seeds, this.seeds === this.order.total), needsAll: false }))
      .filter(({ left }) => left > 0);
    return slot;
  }

  planOf(slot: Slot): RunPlan {
    return slot.derived?.plan ?? this.planOfSeed(slot.seed);
  }

  /** Results may come in any order. */
  report(slot: Slot, { verdict, reason, property, reached, isAccepted, plan }: Outcome): void {
    const outcome = { verdict, reason, property, reached, ...(isAccepted && { isAccepted }), ...(plan && { plan }) };
    if (this.derivers.length > 0) this.unlearned.set(slot.index, { slot, outcome });
  }

  /** Lets the derivers learn from all results up to the first that is missing. No run may be asked for afterwards. */
  finish(): void {
    this.learnBelow(this.count);
  }

  private derive(deriver: Deriver): Slot | undefined {
    const { kind, strategy = '' } = deriver;
    const first = this.order.slot(0);
    const name = `${kind}-${this.count}`;
    const key = (first.seed + this.count) >>> 0;
    const plan = deriver.derive(name, (label) => stream(key, label));
    if (plan === null) return undefined;
    return {
      ...first,
      index: this.count++,
      seed: plan.seed,
      derived: { kind, strategy, plan: { ...plan, derived: name } },
    };
  }

  private learnBelow(end: number): boolean {
    while (this.learned < end) {
      const run = this.unlearned.get(this.learned);
      if (run === undefined) return false;
      this.unlearned.delete(this.learned++);
      const { slot } = run;
      const { plan, ...outcome } = run.outcome;
      const lesson = { ...outcome, derived: slot.derived?.plan.derived, plan: () => plan ?? this.planOf(slot) };
      for (const deriver of this.derivers) deriver.learn(lesson);
    }
    return true;
  }
}
