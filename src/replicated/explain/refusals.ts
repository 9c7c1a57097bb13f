/** The errors that clients got from nodes which do not serve. They often name the cause. */
import { type Chain, type Link, RANK } from '../../engine/chain.ts';
import type { EventOf, Placed } from '../../engine/recorded-events.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { failureOf } from '../checks/table.ts';
import { answerLink, errorIn } from './calls.ts';
import type { Scene } from './scene.ts';
import { leaderAtEnd } from './stalls.ts';

const NODES_SHOWN = 5;
const READS = /^(get|read|list|dump|committed|transact)$/;

/** The last error from each node that has not answered such a request since. An outage has many steps, and gets only the last error. */
export function refusalLinks(scene: Scene, { end }: Chain): Link[] {
  const { property, args } = scene.run.finding;
  const unserved = property === 'INV-QUORUM-SERVES' ? 'cluster' : failureOf(scene.run.finding)?.unserved;
  if (unserved === undefined) return [];
  const isMeant = (op: string, node: string | undefined): boolean =>
    op !== 'action' && (unserved === 'reads' ? READS.test(op) : node === (readFacts(args).on ?? node));
  const asked = scene.all('outcome').filter(({ atUs, event }) => atUs <= end.atUs && isMeant(event.op, event.node));
  const last = [...new Map(asked.map((each) => [`${each.event.node} ${each.event.op}`, each])).values()];
  const failed = last
    .filter((each) => !each.event.isOk && errorIn(scene, each) !== '')
    .sort((one, other) => one.place - other.place);
  if (unserved === 'cluster') return ofCluster(scene, failed);
  const ofEach = [...new Map(failed.map((each) => [each.event.node, each])).values()];
  return ofEach.slice(-NODES_SHOWN).map((each) => ({ ...answerLink(scene, each, RANK.evidence), isWhole: true }));
}

/** Followers may refuse every request, also when all is well. So the leader's errors say more. */
function ofCluster(scene: Scene, failed: readonly Placed<EventOf<'outcome'>>[]): Link[] {
  const leader = leaderAtEnd(scene);
  const own = failed.filter(({ event }) => leader !== undefined && scene.hostOf(event.node) === leader);
  if (own.length === 0) return failed.slice(-1).map((each) => answerLink(scene, each, RANK.detail));
  const distinct = [...new Map(own.map((each) => [errorIn(scene, each), each])).values()];
  return distinct.slice(-2).map((each) => ({ ...answerLink(scene, each, RANK.evidence), isWhole: true }));
}
