import type { Generator, System } from '../../engine/system.ts';
import { stream } from '../../sim/random.ts';
import type { PlannedRun, Strategy } from './source.ts';

/** Each seed is expanded for itself: by the system's generator of that name, else by one drawn according to their shares. */
export class MixtureStrategy implements Strategy {
  readonly name: string;
  private readonly lots: readonly Generator[];

  constructor(name: string, system: System) {
    const all = system.generators ?? [{ name: 'swarm', share: 1, draw: (seed: number) => system.draw(seed) }];
    const named = all.filter((each) => each.name === name);
    this.name = name;
    this.lots = named.length > 0 ? named : all.flatMap((each) => new Array<Generator>(each.share).fill(each));
  }

  generation(_g: number, seeds: readonly number[]): readonly PlannedRun[] {
    return seeds.map((seed) => {
      const { name, draw } = stream(seed, 'portfolio').pick(this.lots);
      return { plan: draw(seed), origin: name };
    });
  }

  fold(): void {}
}
