import type { PlantedBug } from '../../../../engine/planted-bug.ts';
import type { Guard } from '../../guards.ts';

export const PROCEDURE_MEANINGS = {
  'INV-AUTH': 'a snapshot or a change of members was granted without a valid token',
  'INV-BACKUP': 'a backup lacks writes that were acknowledged before it began, or none was tested',
  'INV-BOUND': "the WAL or Raft's log is still above its limit after the remedy",
  'INV-CMD': 'a call reported success without having its effect',
  'INV-EVIDENCE': 'the log lines that explain the incident are gone when it closes',
  'INV-HIT-RATE': 'fewer than a fifth of the reads hit the cache after the remedy',
  'INV-LINEAGE': 'a second cluster was founded without a declared restore, or a server of the first has come into it',
  'INV-MARGIN': 'an operator stopped a server that the quorum needed',
  'INV-OBS': 'a value that an operator read from the monitoring is false, or no value was read',
  'INV-WRITE-LATENCY': 'writes still take more than 100 ms after the remedy',
} as const;

type Row = readonly [
  id: string,
  without: Guard,
  property: keyof typeof PROCEDURE_MEANINGS,
  scenario: string,
  source: string,
  what: string,
];

// biome-ignore format: a table
const ROWS: readonly Row[] = [
  ['open-admin', 'cluster-checks-token', 'INV-AUTH', 'maint-quarterly', 'AMB-54', 'a member checks no token'],
  ['token-never-expires', 'token-expires', 'INV-AUTH', 'backup-manual-snapshot-single', 'AMB-10', 'a token is accepted after its time'],
  ['token-not-verified', 'token-verified', 'INV-AUTH', 'maint-monthly', 'AMB-52', 'a token of another secret is accepted'],
  ['no-store-snapshot', 'snapshot-call-trims-wal', 'INV-BACKUP', 'backup-manual-snapshot-cluster', 'AMB-03', "a call for a snapshot makes only Raft's"],
  ['never-compacts', 'wal-settings-used', 'INV-BOUND', 'ts-wal-compaction-disabled', 'AMB-43', 'the switch for compaction is ignored'],
  ['answers-before-snapshot', 'snapshot-call-waits', 'INV-CMD', 'backup-manual-snapshot-single', 'AMB-02', 'a call for a snapshot is answered before it is taken'],
  ['floods-journal', 'requests-unlogged', 'INV-EVIDENCE', 'maint-journal-manual-cleanup', 'AMB-70', 'each request leaves two lines in the journal'],
  ['cache-never-grows', 'cache-size-read', 'INV-HIT-RATE', 'ts-cache-too-small', 'AMB-44', 'a larger cache.max_size is ignored'],
  ['always-bootstraps', 'bootstrap-read', 'INV-LINEAGE', 'p1-data-corruption', 'AMB-20', 'bootstrap cannot be switched off again'],
  ['always-ready', 'ready-needs-leader', 'INV-MARGIN', 'op-leader-step-down', 'AMB-29', '/ready answers 200 without a leader'],
  ['gauges-stay-zero', 'gauges-fed', 'INV-OBS', 'mon-key-count-capacity', 'AMB-40', 'nothing sets the gauges of the store'],
  ['never-batches', 'wal-settings-used', 'INV-WRITE-LATENCY', 'ts-write-latency-batching-off', 'AMB-43', 'the switch for batching is ignored'],
];

/** At least one for each judge of procedures, hunted in a scenario. */
export const PROCEDURE_MUTANTS: readonly (PlantedBug & { readonly without: readonly Guard[] })[] = ROWS.map(
  ([id, guard, property, scenario, source, what]) => ({
    id: `raftkv-${id}`,
    without: [guard],
    property,
    scenario: `raftkv-${scenario}`,
    source: `RaftKV, ${source}`,
    what,
  }),
);
