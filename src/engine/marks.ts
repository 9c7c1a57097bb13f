/** Set by a planted bug when its answer first differs from the honest one (R27). */
export const MUTANT_FIRED = 'mutant-fired';

/** A mark that may be set in a run (`Host.reached`, `World.mark`). */
export interface KnownMark {
  readonly mark: string;
  /** Why no random plan can reach it; '' for one that a campaign of random plans has to reach. */
  readonly onlyElsewhere: string;
}
