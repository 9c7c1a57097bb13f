/** All that the verdicts of the commands differ in. docs/reference/policy.md and other-ways.md have the same values. */

import type { Allowable } from '../../plan/outcome.ts';

export interface Preset {
  /** The inconclusive outcomes that may occur, each group up to its share of the runs. No other may. */
  readonly limits: readonly { readonly outcomes: readonly Allowable[]; readonly share: number }[];
  readonly demandsFaults: boolean;
  /** Whether some run must get to its last checks although failures are accepted. A policy has `waived_max` instead. */
  readonly demandsLastChecks: boolean;
  /** Whether each cluster of the config must have been tested. Otherwise the summary only names those that were not. */
  readonly demandsAllClusters?: true;
}

/** The clients of a test often end before the first fault of a seed. */
export const EXPLORE: Preset = {
  limits: [{ outcomes: ['vacuous'], share: 1 }],
  demandsFaults: false,
  demandsLastChecks: true,
};

/** R19. */
export const FUZZ: Preset = {
  limits: [
    { outcomes: ['vacuous'], share: 0.005 },
    { outcomes: ['excused'], share: 0.025 },
  ],
  demandsFaults: false,
  demandsLastChecks: true,
};

/** Beyond the fault budget, runs that the system need not survive are what was asked for. */
export const UNRESTRICTED: Preset = {
  limits: [
    { outcomes: ['vacuous'], share: 0.005 },
    { outcomes: ['excused', 'out-of-model'], share: 1 },
  ],
  demandsFaults: false,
  demandsLastChecks: true,
};

interface PolicyKeys {
  readonly allow: readonly Allowable[];
  readonly inconclusive_max: number;
  readonly faults: 'some' | 'none';
}

/** While runs of a gate are missing, only a limit of 0 is sure to be exceeded. */
export function presetOfPolicy({ allow, inconclusive_max: max, faults }: PolicyKeys, isPart: boolean): Preset {
  return {
    limits: [{ outcomes: allow, share: isPart && max > 0 ? 1 : max }],
    demandsFaults: faults === 'some',
    demandsLastChecks: false,
    demandsAllClusters: true,
  };
}
