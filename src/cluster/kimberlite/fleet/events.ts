import type { Evidence } from '../../../platform/host/host-fleet.ts';
import type { Us } from '../../../sim/time.ts';
import type { Sum } from '../../storage/prepare.ts';

/** What operators' commands do to a host of the fleet; properties hear it in the stream of the run's events. */
export type FleetEvent = { readonly host: number } & (
  | { readonly kind: 'evidence-kept'; readonly evidence: Evidence['kind'] }
  /** A command is about to change a replica's files, has replaced them, or is about to end a server that runs. */
  | { readonly kind: 'changing' | 'changed' | 'stopping'; readonly command: string }
  /** So many bytes of the log have left the disk for the archive. */
  | { readonly kind: 'archived'; readonly bytes: number }
  | { readonly kind: 'backups-removed' }
  /** Another server has opened a data directory that is in use. */
  | { readonly kind: 'second-server'; readonly incarnation: number }
  /** A verification has found damage. */
  | { readonly kind: 'found-corrupt' }
  | ({ readonly kind: 'forced' } & ForcedLeader)
);

/** A node that force-leader has made the only member, or one of those that were restored from one snapshot. */
export interface ForcedLeader {
  readonly host: number;
  /** Everybody in the new configuration; `host` alone where it is absent. */
  readonly members?: readonly number[];
  readonly epoch: number;
  readonly newEpoch: boolean;
  /** Whether a loss of data had been approved at that moment (R16). */
  readonly approved: boolean;
  /** Last op of the log that it leads from. */
  readonly head: number;
  /** Sum of its entry at `op`; null where its journal has none (under its checkpoint). */
  readonly sumAt: (op: number) => Sum | null;
  /** Of a promoted standby: how old the oldest lost operation may be, by what was declared (INV-PROMOTE-CONSISTENT). */
  readonly declaredUs?: Us;
}
