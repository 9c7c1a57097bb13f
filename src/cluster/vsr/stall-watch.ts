import type { Us } from '../../sim/time.ts';
import { isQuorum } from './electorate.ts';
import { abdicate } from './proposals.ts';
import type { Replica } from './replica.ts';

/**
 * A primary whose disk hangs or is full still sends heartbeats, so nobody else will depose it. It gives up its view when
 * work has been waiting without any progress for `abdicateUs` while a quorum of others got further than itself. Where
 * they did not, no successor would do better, and views would only go round.
 */
export class StallWatch {
  private view = -1;
  private commit = 0;
  private sinceUs: Us = 0;

  /** Before each heartbeat. */
  check(r: Replica): void {
    if (!r.isPrimary) return;
    const nowUs = r.host.monotonicUs();
    const hasWork = r.commit < r.op || r.primary.queue.length > 0;
    if (!hasWork || r.commit !== this.commit || r.view !== this.view) {
      this.view = r.view;
      this.commit = r.commit;
      this.sinceUs = nowUs;
      return;
    }
    if (nowUs - this.sinceUs < r.config.abdicateUs || !isOvertaken(r, nowUs)) return;
    if (!r.config.rules.stalledPrimaryYields()) return;
    r.host.log('warn', () => `no progress since op ${r.commit} although a quorum is ahead, abdicating`);
    r.host.reached('stalled-primary-abdicated');
    abdicate(r, 'leader cannot write');
  }
}

/** By what backups that are still heard have said of themselves. */
function isOvertaken(r: Replica, nowUs: Us): boolean {
  let ahead = 0;
  for (const member of r.members) {
    if (member === r.replica || nowUs - (r.primary.peerHeardUs[member] as number) >= r.electionTimeoutUs()) continue;
    const isAhead =
      (r.primary.peerCommits[member] as number) > r.commit ||
      (r.primary.peerCheckpoints[member] as number) > r.checkpointOp ||
      (r.primary.ackedOps[member] as number) > r.durableOp;
    if (isAhead) ahead |= 1 << member;
  }
  return isQuorum(r.electorates, ahead, r.viewQuorum);
}
