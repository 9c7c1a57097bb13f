/**
 * A leader's match for a peer says that the peer has acknowledged the log up to there. These rules compare it with the
 * peer's own state, which must be a later one, because both logs move.
 */
import type { Us } from '../../sim/time.ts';
import { READY } from '../../system/definition/cluster.ts';
import { entryText, holds, insteadText, termAt } from './log.ts';
import { type Breach, type Context, hasTerm, isLater, ledTerm, type Report } from './report.ts';

/** One report of a leader. */
interface Claim {
  readonly report: Report;
  /** By peer: since when the leader has had this match for it. */
  readonly sinceUs: ReadonlyMap<string, Us>;
}

export class RaftMatches {
  /** By term: the two latest, the newer one first. That one may overlap the poll of a peer. */
  private readonly claims = new Map<number, readonly Claim[]>();
  /** By node: the terms whose latest claim it has not yet met in a later term. Only a loss can undo that. */
  private readonly open = new Map<string, Set<number>>();
  private highestCommit = 0;

  *take(report: Report, context: Context): Generator<Breach> {
    const term = ledTerm(report);
    if (term !== undefined && report.state.matches !== undefined && report.log !== undefined) {
      const claim = this.add(term, report);
      yield* checkOwnLog(report);
      for (const peer of context.peers) yield* checkPeer(claim, peer, context, peer);
    }
    const { node } = report;
    const mayHaveLost = context.before?.log === undefined || (context.dropped ?? Infinity) <= this.highestCommit;
    if (mayHaveLost || !this.open.has(node)) this.open.set(node, new Set(this.claims.keys()));
    const open = this.open.get(node)!;
    for (const each of open) {
      const claims = this.claims.get(each)!;
      const claim = claims.find((one) => isLater(report, one.report));
      if (claim !== undefined && claim.report.node !== node) yield* checkPeer(claim, report, context, claim.report);
      if (claim === claims[0] && report.log !== undefined && (report.state.term ?? 0) > each) open.delete(each);
    }
  }

  private add(term: number, report: Report): Claim {
    const [last] = this.claims.get(term) ?? [];
    const sinceUs = new Map<string, Us>();
    for (const [peer, match] of Object.entries(report.state.matches!))
      sinceUs.set(peer, last?.report.state.matches?.[peer] === match ? last.sinceUs.get(peer)! : report.atUs);
    const claim = { report, sinceUs };
    this.claims.set(term, last === undefined ? [claim] : [claim, last]);
    for (const open of this.open.values()) open.add(term);
    this.highestCommit = Math.max(this.highestCommit, report.state.commit_number ?? 0);
    return claim;
  }
}

function* checkOwnLog({ node, state, log }: Report): Generator<Breach> {
  for (const [peer, index] of Object.entries(state.matches!)) {
    if (index <= Math.max(0, log!.last)) continue;
    const sentence = `${node} counts entry ${index} for ${peer} in term ${state.term}, but its own log ends at ${log!.last}`;
    yield { rule: READY.matchHeld, node, sentence, index };
  }
}

function* checkPeer(
  { report: leader, sinceUs }: Claim,
  peer: Report,
  context: Context,
  earlier: Report,
): Generator<Breach> {
  const { node, state, log } = peer;
  const match = leader.state.matches![node] ?? 0;
  if (match <= 0 || log === undefined || !hasTerm(peer)) return;
  const term = leader.state.term!;
  // A later leader may overwrite what was acknowledged, unless it was also committed.
  const index = state.term! > term ? Math.min(match, leader.state.commit_number ?? 0) : match;
  if (index <= 0) return;
  const ofEntry = termAt(leader.log!, index);
  const isHeld = holds(log, index, ofEntry);
  const start = context.startOf(node);
  // What a process finds at its start is on its disk, whether or not it says so.
  const isUnsynced = state.term === term && (state.synced_number ?? index) < index && (start.log?.last ?? 0) < index;
  const hasRestarted = start.isRestart && (start.askedUs ?? start.atUs) > sinceUs.get(node)!;
  context.compared(hasRestarted ? READY.keepsAcknowledged : READY.matchHeld);
  if (state.term === term && state.synced_number !== undefined) context.compared(READY.matchSynced);
  if (isHeld && state.term! >= term && !isUnsynced) return;
  const counts = `${leader.node} counts ${entryText(index, ofEntry)} as acknowledged by ${node} in term ${term}`;
  const breach = { node, index, earlier, sinceUs: sinceUs.get(node)!, forgetful: [node], promisedTo: leader.node };
  if (isHeld && isUnsynced) {
    const sentence = `${counts}, but ${node} has synced only up to ${state.synced_number}`;
    yield { ...breach, rule: READY.matchSynced, sentence };
    return;
  }
  const lack = isHeld ? `${node} is in term ${state.term}` : insteadText(node, log, index);
  if (hasRestarted)
    yield { ...breach, rule: READY.keepsAcknowledged, sentence: `${counts}, but after a restart ${lack}` };
  else yield { ...breach, rule: READY.matchHeld, sentence: `${counts}, but ${lack}` };
}
