import type { Us } from '../../../../sim/time.ts';
import type { VsrMessage } from '../../message.ts';
import type { Fail, Inside } from './inside.ts';

/** More heads than this wait only at a standby that has long been known to lag. */
const HEADS_MAX = 256;

/**
 * An operator promotes a standby by the lag that it reports, so it must report what it has heard of. This is the
 * one check that asks the replica something, as that operator would.
 */
export class HeardHeads {
  /** The heads that its primary has told of and that it does not hold yet, with the time at which each was first heard. */
  private heads: { readonly op: number; readonly atUs: Us }[] = [];
  private view = 0;
  private heardUs: Us = -1;
  private transitUs: Us = 0;
  private wasWhole = false;

  /** Before a replica that has no vote handles a prepare or a heartbeat of the primary of its view. */
  hear(r: Inside, { op, view, timeUs }: VsrMessage): void {
    if (view > this.view) this.heads = this.heads.filter((head) => head.op <= op);
    this.view = view;
    if (timeUs > 0) this.transitUs = Math.max(0, r.host.wallUs() - timeUs);
    this.heardUs = r.host.monotonicUs();
    if (op > (this.heads.at(-1)?.op ?? 0) && this.heads.length < HEADS_MAX) this.heads.push({ op, atUs: this.heardUs });
    this.wasWhole ||= !r.repair.dirty && this.heads.every((head) => head.op <= r.durableOp);
  }

  check(r: Inside, fail: Fail): void {
    if (this.heardUs < 0) return;
    const nowUs = r.host.monotonicUs();
    const { ops, us } = r.following?.lag(r) ?? { ops: -1, us: 0 };
    this.heads = this.heads.filter(({ op }) => op > r.durableOp);
    const silentUs = nowUs - this.heardUs > 3 * r.config.heartbeatUs ? nowUs - this.heardUs : 0;
    const leastUs = this.transitUs + Math.max(silentUs, nowUs - (this.heads[0]?.atUs ?? nowUs));
    const leastOps = (this.heads.at(-1)?.op ?? r.durableOp) - r.durableOp;
    if (ops < leastOps || us < leastUs)
      fail('INV-PROMOTE-CONSISTENT', 'lag-understated', { ops, us, leastOps, leastUs });
    if (ops === 0 && us > silentUs + this.transitUs) fail('INV-PROMOTE-CONSISTENT', 'lag-overstated', { us });
    if (r.following?.copied === true && !this.wasWhole) fail('INV-PROMOTE-CONSISTENT', 'copy-not-complete');
  }
}
