import { type Link, RANK } from '../../../engine/chain.ts';
import type { EventOf, Placed } from '../../../engine/recorded-events.ts';
import { kindOfLine } from '../../../plan/line-kinds.ts';
import { countText } from '../../../report/explain/words.ts';
import { SECOND } from '../../../sim/time.ts';
import { termText } from '../../definition/terms.ts';
import { BECOMES_LEADER, COUNTS_VOTES, GRANTS_VOTE } from '../printed-words.ts';
import { holds } from './calls.ts';
import { messageIn, printLink } from './printed.ts';
import type { Part, Scene } from './scene.ts';

type Election = Placed<EventOf<'election'>>;

/** States are polled, so an election is noted up to about this long after its votes. */
const POLL_US = SECOND;

/** The line in which the winner says so itself, which has the true time. */
function announcementOf(scene: Scene, { host, atUs }: Election): Placed<EventOf<'print'>> | undefined {
  const polledUs = scene.on(host, 0, atUs - 1, 'state', 'stop').at(-1)?.atUs ?? 0;
  return scene.on(host, polledUs, atUs, 'print').findLast(({ event }) => BECOMES_LEADER.test(event.line));
}

export const wonUs = (scene: Scene, election: Election): number => (announcementOf(scene, election) ?? election).atUs;

export function electionLink(scene: Scene, election: Election, rank: number): Link {
  const { host, event } = election;
  const { atUs, place } = announcementOf(scene, election) ?? election;
  const { op, commit, voters } = scene.stateOf(host, election.atUs) ?? {};
  // The first leader of a cluster whose members join one by one may be alone, so only its own list counts.
  const knowsVoters = !!voters?.length || election.place > scene.all('election')[0]!.place;
  const numbers = [
    ...(knowsVoters ? [countText(scene.votersAt(election.atUs).length, 'voter')] : []),
    ...(op === undefined ? [] : [`log up to ${op}`]),
    ...(commit === undefined ? [] : [`commit ${commit}`]),
  ];
  const text = `leads${termText(event, ' in ')}${numbers.length > 0 ? ` (${numbers.join(', ')})` : ''}`;
  const afterFaultOn = scene.all('election').findLast((each) => each.place < election.place)?.host;
  return { atUs, place, host, text, rank, afterFaultOn };
}

/** The last vote that another node has printed before an election, or else the winner's count. */
export function voteLinks(scene: Scene, election: Election, rank: number, prefers: 'vote' | 'count'): Link[] {
  const atUs = wonUs(scene, election);
  const term = new RegExp(`(?<!\\d)${election.event.term ?? ''}(?!\\d)`);
  const lines = scene
    .all('print')
    .filter((each) => each.atUs <= atUs && each.atUs > atUs - POLL_US && term.test(messageIn(each.event.line)));
  const vote = lines.findLast(({ host, event }) => host !== election.host && GRANTS_VOTE.test(event.line));
  const count = lines.findLast(({ host, event }) => host === election.host && COUNTS_VOTES.test(event.line));
  const line = prefers === 'vote' ? (vote ?? count) : (count ?? vote);
  return line === undefined ? [] : [printLink(line, rank)];
}

/** The newest value that was acknowledged before an election, if the writes of others show it and those of the winner do not. */
function missedBy(scene: Scene, election: Election): string | undefined {
  const atUs = wonUs(scene, election);
  const value = scene.all('outcome').findLast((each) => each.atUs < atUs && each.event.isProgress && each.event.value)
    ?.event.value;
  const writers = scene
    .all('write')
    .filter((write) => value !== undefined && write.atUs <= election.atUs && holds(write, value));
  return writers.length > 0 && writers.every(({ host }) => host !== election.host) ? value : undefined;
}

/** A winner whose log has not grown since a term before that of the former leader cannot have what that leader has committed. */
function olderLogFacts(scene: Scene, election: Election, former: Election | undefined): string[] {
  const formerTerm = former?.event.term;
  if (former === undefined || formerTerm === undefined) return [];
  const atUs = wonUs(scene, election) - 1;
  const states = scene.on(election.host, 0, atUs, 'state').map(({ event }) => event);
  const { op, commit = Infinity } = states.at(-1) ?? {};
  const since = states[states.findLastIndex((state) => state.op !== op) + 1];
  const term = since?.term ?? Infinity;
  const committed =
    scene.on(former.host, 0, atUs, 'state').findLast(({ event }) => event.term === formerTerm)?.event.commit ?? 0;
  if (op === undefined || term >= formerTerm || committed <= commit) return [];
  const [winner, before] = [scene.names(election.host), scene.names(former.host)];
  return [
    `${winner} won with a log that had ended at ${op} since ${termText(since!)}, and ${before} had committed ${committed} in ${termText(former.event)}.`,
  ];
}

/** A leader that came and went between two polls is known only by its own line. */
function unpolledLeaders(scene: Scene, fromUs: number, toUs: number): Link[] {
  const known = scene.all('election').map((each) => announcementOf(scene, each));
  const kinds = known.flatMap((line) => (line === undefined ? [] : kindOfLine(line.event.line)));
  const lines = scene
    .all('print')
    .filter(
      (line) =>
        line.atUs >= fromUs && line.atUs <= toUs && BECOMES_LEADER.test(line.event.line) && !known.includes(line),
    );
  const own = lines.filter(({ event }) => kinds.length === 0 || kinds.includes(kindOfLine(event.line)));
  return own.slice(-1).map((line) => printLink(line, RANK.context));
}

/** Of the elections between two times, one whose winner lacks an acknowledged value and the last, with the leader before them. */
export function electionsUntil(scene: Scene, fromUs: number, toUs: number, showsVote = false): Part {
  const all = scene.all('election').filter((each) => wonUs(scene, each) <= toUs);
  const recent = all.filter(({ atUs }) => atUs >= fromUs);
  const lacking = recent.find((each) => missedBy(scene, each));
  const main = lacking ?? recent.at(-1);
  const former = all[(main === undefined ? all.length : all.indexOf(main)) - 1];
  const links = unpolledLeaders(scene, Math.max(fromUs, former?.atUs ?? 0), toUs);
  if (former !== undefined) links.push({ ...electionLink(scene, former, RANK.context), afterFaultOn: undefined });
  if (main === undefined) return { facts: [], links };
  if (lacking !== undefined || showsVote) links.unshift(...voteLinks(scene, main, RANK.context, 'vote'));
  const elected = electionLink(scene, main, RANK.evidence);
  if (lacking === undefined) return { facts: olderLogFacts(scene, main, former), links: [elected, ...links] };
  const value = missedBy(scene, lacking);
  if (lacking !== recent.at(-1)) links.push(electionLink(scene, recent.at(-1)!, RANK.detail));
  return {
    facts: [
      `${scene.names(main.host)} was elected although none of its writes shows ${value}, which had been acknowledged.`,
    ],
    links: [{ ...elected, mark: `without ${value}` }, ...links],
  };
}

/** The last change in the leaders' lists of voters. */
export function memberLinks(scene: Scene, toUs: number): Link[] {
  const lists = scene
    .all('state')
    .filter(({ atUs, event }) => atUs <= toUs && event.role === 'leader' && event.voters?.length);
  const words = lists.map(({ event }) => event.voters!.toSorted().join(' '));
  const at = words.findLastIndex((each) => each !== words.at(-1));
  if (at < 0) return [];
  const { atUs, place, host } = lists[at + 1]!;
  return [{ atUs, place, host, text: `has the voters ${words[at + 1]} (before: ${words[at]})`, rank: RANK.context }];
}
