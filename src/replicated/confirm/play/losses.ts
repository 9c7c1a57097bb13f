/** What a real node loses with its power. Nodes may swap their parts, but the changes that a kill has left unsynced stay on their disk. */
import type { Loss, StepOf } from '../schedule.ts';

const BY_EXTENT: readonly Loss['keeps'][] = ['nothing', 'names', 'all'];

export class Losses {
  /** By real node: the parts in which it has been killed since its latest power loss. */
  private readonly killedAs = new Map<string, string[]>();

  /** To be called for each stop. `together` has all stops of that moment. Undefined for a kill. */
  of(node: string, { node: part, loss }: StepOf<'stop'>, together: readonly StepOf<'stop'>[]): Loss | undefined {
    const parts = [...(this.killedAs.get(node) ?? []), part];
    this.killedAs.set(node, loss === undefined ? parts : []);
    if (loss === undefined) return undefined;
    const own = together.flatMap((stop) => (parts.includes(stop.node) && stop.loss) || []);
    return {
      keeps: BY_EXTENT.find((keeps) => own.some((each) => each.keeps === keeps))!,
      files: own.flatMap(({ files }) => files),
    };
  }
}
