/** A run of Linux programs is the same on every machine, unless it has ties among its facts. */
import type { WithFacts } from './facts/facts.ts';

export const tieNotice = (reason: string): string => `This run is tied to its machine, because ${reason}.`;

/** The reasons for which another machine may give another run. */
export function tiesOf({ facts }: WithFacts): string[] {
  return facts?.ties?.map(({ reason }) => reason) ?? [];
}
