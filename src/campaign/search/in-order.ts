import type { Slot } from '../order.ts';
import type { Settled } from '../settle/settle.ts';

export type TakeOver = (slot: Slot, settled: Settled) => Promise<void>;

/** Hands results over one at a time and in the order of their runs, so that nothing that is reported depends on the workers. */
export class InOrder {
  private readonly takeOver: TakeOver;
  private readonly arrived = new Map<number, Parameters<TakeOver>>();
  private next = 0;
  private turn = Promise.resolve();

  constructor(takeOver: TakeOver) {
    this.takeOver = takeOver;
  }

  /** Resolves when all results that are due by now have been taken. */
  add(slot: Slot, settled: Settled): Promise<void> {
    this.arrived.set(slot.index, [slot, settled]);
    this.turn = this.turn.then(async () => {
      while (this.arrived.has(this.next)) await this.hand(this.next++);
    });
    return this.turn;
  }

  /** After an interrupt or the end of the time, the results behind a missing one count too. */
  async finish(): Promise<void> {
    await this.turn;
    for (const index of [...this.arrived.keys()].sort((one, other) => one - other)) await this.hand(index);
  }

  private hand(index: number): Promise<void> {
    const result = this.arrived.get(index)!;
    this.arrived.delete(index);
    return this.takeOver(...result);
  }
}
