/** Chooses the functions of a step that tell it from the usual steps of its run. */
import type { EnteredFunction } from '../../../plan/acts.ts';
import type { Us } from '../../../sim/time.ts';
import type { Entry, Use } from '../../code/entries/entry-log.ts';

const [RARE_SHOWN, USUAL_SHOWN] = [8, 6];

const namesOf = (entries: readonly Entry[]): string[] => [...new Set(entries.map(({ name }) => name))];

export class Rarity {
  private readonly uses: ReadonlyMap<string, Use>;
  /** The time at which the cluster had come up. */
  private readonly startedUs: Us;

  constructor(uses: Rarity['uses'], startedUs: Us) {
    this.uses = uses;
    this.startedUs = startedUs;
  }

  /** The first entry of each rare function. */
  rareIn(entries: readonly Entry[]): Entry[] {
    const rare = entries.filter(({ name }) => this.isRare(name));
    return [...Map.groupBy(rare, ({ name }) => name).values()].map(([first]) => first!);
  }

  /** The outermost rare functions say most, and the line that has called one is where the node has left its usual path. */
  shownOf(entries: readonly Entry[], mayBeUsual: boolean): EnteredFunction[] {
    const rare = this.rareIn(entries).toReversed();
    if (rare.length === 0) {
      const least = mayBeUsual ? this.leastUsualFirst(namesOf(entries)).slice(0, USUAL_SHOWN) : [];
      return namesOf(entries)
        .toReversed()
        .flatMap((name) => (least.includes(name) ? { name } : []));
    }
    return rare
      .sort((one, other) => this.depthOf(one) - this.depthOf(other))
      .slice(0, RARE_SHOWN)
      .map((entry) => ({ name: entry.name, caller: this.depthOf(entry) === 0 ? entry.callers[0] : undefined }));
  }

  /**
   * The functions that another step must enter to count as the same, and those that this one offers. They are the last of the
   * outermost rare functions and the rarest within it, because earlier ones often come by chance.
   */
  namesFor(entries: readonly Entry[], hasStack: boolean): { entered: string[]; alsoEntered: string[] } {
    const all = namesOf(entries);
    const rare = this.rareIn(entries);
    if (rare.length === 0) {
      // The stack of a message names its handler. Whether an election has come with it is then a matter of chance.
      const steady = hasStack ? all.filter((name) => this.uses.get(name)!.usualUs !== undefined) : [];
      return { entered: this.leastUsualFirst(steady.length > 0 ? steady : all).slice(0, 1), alsoEntered: all };
    }
    const lastOuter = rare.findLastIndex((entry) => this.depthOf(entry) === 0);
    const [outer, ...inner] = namesOf(rare.slice(Math.max(0, lastOuter)));
    const fewest = Math.min(...inner.map((name) => this.rankOf(name)));
    const rarest = inner.filter((name) => this.rankOf(name) === fewest);
    const entered = [...new Set([outer!, ...rarest.slice(0, 1), ...rarest.slice(-1)])];
    // An entry for a usual step must not cover this one, although it has the usual functions too.
    return { entered, alsoEntered: all.filter((name) => this.isAfterStart(name)) };
  }

  private isAfterStart(name: string): boolean {
    return (this.uses.get(name)?.firstUs ?? 0) > this.startedUs;
  }

  private isRare(name: string): boolean {
    return this.isAfterStart(name) && this.uses.get(name)!.usualUs === undefined;
  }

  private depthOf({ callers }: Entry): number {
    return callers.filter(({ name }) => this.isRare(name)).length;
  }

  /** The sooner a function has become usual, the more often it runs. */
  private rankOf(name: string): number {
    const { steps, usualUs } = this.uses.get(name)!;
    return usualUs === undefined ? steps : Number.MAX_SAFE_INTEGER - usualUs;
  }

  private leastUsualFirst(names: readonly string[]): string[] {
    return names.toSorted((one, other) => this.rankOf(one) - this.rankOf(other));
  }
}
