/** How planners and rounds choose among the faults of a config: by the traits of the kinds, and never by their names. */
import type { ClusterTraits, FaultKind, FaultTraits } from '../../faults/kind.ts';
import { faultKind } from '../../faults/kinds.ts';
import { CONFIG_FAULTS } from '../definition/definition.ts';
import { programFault } from './fault-kinds.ts';

type Traits = FaultTraits & ClusterTraits & Pick<FaultKind, 'kind' | 'lasts'>;
export type Trait = (kind: Traits) => boolean | undefined;

/** Undefined for an action, and for a fault of a server, unless `own` has it. */
export const traitsOf = (name: string, own?: readonly FaultKind[]): Traits | undefined =>
  faultKind(name, own) ?? programFault(name);

export function hasTrait(name: string, trait: Trait, own?: readonly FaultKind[]): boolean {
  const traits = traitsOf(name, own);
  return traits !== undefined && trait(traits) === true;
}

export const withTrait = (listed: readonly string[], trait: Trait): string[] =>
  CONFIG_FAULTS.filter((name) => listed.includes(name) && hasTrait(name, trait));

/** The listed kinds, and those of `own` that they allow. */
export function allowedBy(listed: readonly string[], own: readonly FaultKind[]): string[] {
  const implied = own.filter(({ needs }) => needs.length > 0 && needs.every((name) => listed.includes(name)));
  return [...listed, ...implied.map(({ kind }) => kind)];
}

/** The node stays away for as long as the fault lasts. */
export const keepsAway: Trait = ({ excuses }) => excuses.includes('lag');

/** The node comes back with its memory, so it has neither to start nor to repair itself. */
export const onlyKeepsAway: Trait = (kind) => keepsAway(kind) && kind.stops === undefined;

/** The node ends at once, and starts again by itself. */
export const endsNode: Trait = (kind) => kind.stops !== undefined && !keepsAway(kind);
