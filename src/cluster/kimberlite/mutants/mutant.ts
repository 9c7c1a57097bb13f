import type { PlantedBug } from '../../../engine/planted-bug.ts';
import type { Rules } from '../../vsr/rules.ts';

/**
 * A planted bug: one small decision of the protocol overridden (R27). `property` is the end-to-end property that must
 * fail; `needs` the kinds of faults that it needs to show; `fired` is the mark that the overridden decision sets the
 * first time its answer differs from the honest one.
 */
export interface Mutant extends PlantedBug {
  /** Why `property` is a structural one, where it is: what an end-to-end property would miss. */
  readonly why?: string;
  readonly needs: readonly string[];
  /** For a decision of the protocol, which is asked too often for a look-up by name, and may answer with a number. */
  override?(honest: Rules, fired: () => void): Partial<Rules>;
}

/** Calls `fired` whenever the planted answer differs from the honest one. */
export function differs<T>(fired: () => void, honest: T, planted: T): T {
  if (honest !== planted) fired();
  return planted;
}
