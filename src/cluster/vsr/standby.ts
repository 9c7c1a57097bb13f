import type { Us } from '../../sim/time.ts';
import type { VsrKind, VsrMessage } from './message.ts';
import type { Replica } from './replica.ts';

/** What a standby may say to a member: that it is there, and what it lacks. Nothing of it counts towards a quorum. */
const FROM_STANDBY: readonly VsrKind[] = ['heartbeatAck', 'getView', 'getPrepare', 'getCheckpoint', 'recovery'];

/**
 * A standby is a replica that is no member: it follows prepares, commits and views through the messages of its primary,
 * keeps journal and checkpoints of its own, repairs what it misses, and never votes (catalogue, model.replica_status).
 */
export function isStandby(r: Replica, host: number): boolean {
  if (r.isMember(host)) return false;
  return (r.config.standbys?.includes(host) ?? false) || (((r.machine.standbyMask ?? 0) >>> host) & 1) === 1;
}

/** Whether a message of a host that is no member is one that a standby may send. */
export function isFromStandby(r: Replica, from: number, kind: VsrKind): boolean {
  return isStandby(r, from) && (FROM_STANDBY.includes(kind) || (kind === 'prepareOk' && r.config.rules.standbyVotes()));
}

/** The primary passes on to the standbys what its backups get. */
export function tellStandbys(r: Replica, message: VsrMessage): void {
  const mask = r.machine.standbyMask ?? 0;
  if (r.config.standbys === undefined && mask === 0) return;
  for (const host of r.config.standbys ?? []) if (!r.isMember(host)) r.host.send(host, message);
  for (let host = 0; host < 31; host++) {
    if (((mask >>> host) & 1) === 1 && !r.isMember(host) && r.config.standbys?.includes(host) !== true) {
      r.host.send(host, message);
    }
  }
}

/** Heartbeats to standbys say when they left, so that a standby knows how old its newest news is. */
export function heartbeatStandbys(r: Replica, heartbeat: VsrMessage): void {
  if (r.config.standbys === undefined && (r.machine.standbyMask ?? 0) === 0) return;
  tellStandbys(r, { ...heartbeat, timeUs: r.host.wallUs() });
}

/** The primary's books on a standby: only for its lag, never for a quorum. */
export function hearStandby(r: Replica, from: number, message: VsrMessage): void {
  r.primary.peerHeardUs[from] = r.host.monotonicUs();
  r.primary.peerCommits[from] = message.commit;
  if (message.op > (r.primary.ackedOps[from] as number)) r.primary.ackedOps[from] = message.op;
}

/** Why a standby may not be promoted, or '': contiguous log, complete copy, lag below the limit, recomputed each time. */
export function promotionProblem(r: Replica, maxLagUs: Us): string {
  const { following } = r;
  if (following === null || following.head === 0 || !following.copied) return 'initial copy is not complete';
  const lag = following.lag(r);
  if (lag.us > maxLagUs) return `lag ${Math.floor(lag.us / 1_000)} ms, ${lag.ops} ops: above ${maxLagUs / 1_000} ms`;
  return '';
}

/** As the checkout decides: eligible from the first moment, until a gap is seen, and then never again (AMB-STANDBY-FRESH). */
export function flaggedEligible(r: Replica): boolean {
  return r.following === null || !r.following.gapSeen;
}
