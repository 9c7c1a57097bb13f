/** When a primary gives up its view: when it hears no quorum, or when it holds up a cluster that could go on (R7, R12a). */
import type { Us } from '../../../../sim/time.ts';
import { type Inside, leads } from '../steps/inside.ts';
import type { RuleSet, Step } from './step.ts';
import { isMajority, votersOf } from './terms.ts';

function expectToYield(s: Step, site: string, isDue: boolean): void {
  const { r, before } = s;
  const hasYielded = (): boolean => !leads(r) && (r.isolated || Math.max(r.viewChange.proposed, r.view) > before.view);
  s.expect(site, () => (isDue ? hasYielded() : leads(r)));
}

function onAbdicateTimer(s: Step): void {
  const { r, nowUs } = s;
  if (!leads(r)) return void s.expect('backup-gave-way', () => s.isIgnored());
  const isAlone = nowUs - r.primary.lastQuorumHeardUs >= r.config.abdicateUs && r.members.length > 1;
  expectToYield(s, 'lost-quorum-misjudged', isAlone);
}

/** What the primary can tell of its backups. */
function outlookOf(r: Inside, nowUs: Us): { readonly lacksTime: boolean; readonly isOvertaken: boolean } {
  const { peerHeardUs, peerCommits, peerCheckpoints, ackedOps } = r.primary;
  const voters = votersOf(r.membership);
  const isSilent = (host: number): boolean =>
    host !== r.replica && nowUs - (peerHeardUs[host] as number) >= r.electionTimeoutUs();
  const isAbove = (host: number, op: number, checkpointOp: number): boolean =>
    (ackedOps[host] as number) > op || (peerCheckpoints[host] as number) > checkpointOp;
  const isAhead = (host: number): boolean =>
    (peerCommits[host] as number) > r.commit || isAbove(host, r.durableOp, r.checkpointOp);
  // Silent backups that still get heartbeats never ask for another view, so they count as able.
  const isPartlyHeard = r.members.some(isSilent) && isMajority(voters, (host) => !isSilent(host));
  const isAble = (host: number): boolean =>
    isSilent(host)
      ? isPartlyHeard
      : isAhead(host) || (isPartlyHeard && isAbove(host, r.commitMax, r.checkpointQuorumOp));
  return {
    lacksTime: isPartlyHeard && r.clock.refusal === 'no-agreement' && !r.clock.isSynchronised(nowUs),
    isOvertaken: isMajority(voters, (host) => host !== r.replica && isAble(host)),
  };
}

export function givingWayRules(): RuleSet {
  let progress = { view: -1, commit: 0, atUs: 0 };

  function onHeartbeatTimer(s: Step): void {
    const { r, nowUs } = s;
    if (!leads(r)) return;
    const { lacksTime, isOvertaken } = outlookOf(r, nowUs);
    const hasWork = lacksTime || r.commit < r.op || r.primary.queue.length > 0;
    if (!hasWork || progress.view !== r.view || progress.commit !== r.commit)
      progress = { view: r.view, commit: r.commit, atUs: nowUs };
    expectToYield(s, 'stall-misjudged', nowUs - progress.atUs >= r.config.abdicateUs && (lacksTime || isOvertaken));
  }

  return { onTimer: { abdicate: onAbdicateTimer, heartbeat: onHeartbeatTimer } };
}
