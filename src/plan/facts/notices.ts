/** Notices are the facts that limit what a verdict means, so every command prints them. */
import type { World } from '../../sim/world.ts';
import { factsIn } from './fact-log.ts';
import type { Fact, Facts } from './facts.ts';
import { nameOfFact } from './names.ts';

const NOTICES = ['droppedPackets', 'caveats', 'ties', 'unsupported', 'looseForms'] as const;

type NoticeKind = (typeof NOTICES)[number];
export type Notices = Pick<Facts, NoticeKind>;

export function addNotice<Kind extends NoticeKind>(world: World, kind: Kind, fact: Fact[Kind]): void {
  const count = factsIn(world).add(kind, fact);
  // Earlier releases set a mark for a notice, so a fault of a stored plan may wait for that name.
  world.onMark?.(nameOfFact(kind, fact), -1, count, undefined);
}

export function noticesOf(facts: Facts = {}): Notices {
  return Object.fromEntries(NOTICES.filter((kind) => facts[kind]).map((kind) => [kind, facts[kind]]));
}
