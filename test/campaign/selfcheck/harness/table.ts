import { ANSWER_MUTANTS } from './answer-mutants.ts';
import { DISK_MUTANTS } from './disk-mutants.ts';
import { FAULT_MUTANTS } from './fault-mutants.ts';
import { HISTORY_MUTANTS } from './history-mutants.ts';
import { HOST_MUTANTS } from './host-mutants.ts';
import { NETWORK_MUTANTS } from './network-mutants.ts';
import { PROPERTY_MUTANTS } from './property-mutants.ts';
import type { HarnessMutant } from './row.ts';
import { SUPERBLOCK_MUTANTS } from './superblock-mutants.ts';

/** Bugs planted in firedrill itself: each must be seen by a check of its own (R27). */
export const HARNESS_MUTANTS: readonly HarnessMutant[] = [
  ...NETWORK_MUTANTS,
  ...DISK_MUTANTS,
  ...HOST_MUTANTS,
  ...FAULT_MUTANTS,
  ...HISTORY_MUTANTS,
  ...ANSWER_MUTANTS,
  ...PROPERTY_MUTANTS,
  ...SUPERBLOCK_MUTANTS,
];

/**
 * Cases from `from` on up to the first that fails with the bug and passes without it; -1 when `seedsMax` were not
 * enough.
 */
export function casesToKill(mutant: HarnessMutant, from: number, seedsMax: number): number {
  for (let tried = 1; tried <= seedsMax; tried++) {
    const seed = from + tried - 1;
    if (mutant.planted(seed) !== null && mutant.honest(seed) === null) return tried;
  }
  return -1;
}
