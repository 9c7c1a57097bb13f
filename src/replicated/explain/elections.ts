import { type Link, RANK } from '../../engine/chain.ts';
import type { EventOf, Placed } from '../../engine/recorded-events.ts';
import { kindOfLine } from '../../plan/line-kinds.ts';
import { countText } from '../../report/explain/words.ts';
import { firstItem, lastItem } from '../../sim/invariant.ts';
import { SECOND } from '../../sim/time.ts';
import { termText } from '../../system/definition/terms.ts';
import { contradictionOf } from '../../system/explain/notes.ts';
import { BECOMES_LEADER, COUNTS_VOTES, GRANTS_VOTE } from '../../system/explain/printed-words.ts';
import { holds } from './calls.ts';
import { installs, mayMapLog } from './first-wrong/acts.ts';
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
  const { op, commit, voters } = scene.stateOf(host, election.atUs) ?? {};
  // The first leader of a cluster whose members join one by one may be alone, so only its own list counts.
  const knowsVoters = !!voters?.length || election.place > firstItem(scene.all('election')).place;
  const numbers = [
    ...(knowsVoters ? [countText(scene.votersAt(election.atUs).length, 'voter')] : []),
    ...(op === undefined ? [] : [`log up to ${op}`]),
    ...(commit === undefined ? [] : [`commit ${commit}`]),
  ];
  const text = `leads${termText(event, ' in ')}${numbers.length > 0 ? ` (${numbers.join(', ')})` : ''}`;
  const afterFaultOn = scene.all('election').findLast((each) => each.place < election.place)?.host;
  return { ...scene.linkOf(announcementOf(scene, election) ?? election, text, rank), afterFaultOn };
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

/** What shows that the winner of an election lacks committed entries, with the words for the arrows of it and of a voter. */
interface Flaw {
  readonly fact: string;
  readonly mark: string;
  markOf(vote: Link): string | undefined;
}

/** The winner lacks the newest acknowledged value. If it also lacks one of the contradicting operations, that is named. */
function missedValue(scene: Scene, election: Election): Flaw | undefined {
  const atUs = wonUs(scene, election);
  const values = scene
    .all('outcome')
    .flatMap((each) => (each.atUs < atUs && each.event.isProgress && each.event.value) || []);
  const newest = lackOf(scene, election, values.at(-1));
  if (newest === undefined) return undefined;
  const named = contradictionOf(scene.run).findLast(
    ({ isWrite, value }) => isWrite && values.some((each) => each === value),
  );
  return lackOf(scene, election, named?.value) ?? newest;
}

/** A value is in the writes of others before an election, and not in those of the winner. */
function lackOf(scene: Scene, election: Election, value: string | undefined): Flaw | undefined {
  const { host } = election;
  const atUs = wonUs(scene, election);
  const writes = scene.all('write').filter((write) => value && write.atUs <= election.atUs && holds(write, value));
  if (writes.length === 0 || writes.some((write) => write.host === host) || mayMapLog(scene, host)) return undefined;
  // A snapshot may hold the value in a form that cannot be recognised.
  if (installs(scene, host).some((each) => each.atUs > firstItem(writes).atUs && each.atUs < atUs)) return undefined;
  return {
    fact: `${scene.names(host)} was elected although none of its writes shows ${value}, which had been acknowledged.`,
    mark: `without ${value}`,
    markOf: (vote) => (writes.some((write) => write.host === vote.host) ? `it had written ${value}` : undefined),
  };
}

/** The first state with the end that a node's log had at that time. Its last entry cannot be of a later term than that state. */
function lastGrowth(scene: Scene, host: number, atUs: number): EventOf<'state'> | undefined {
  const states = scene.on(host, 0, atUs, 'state').map(({ event }) => event);
  const op = states.at(-1)?.op;
  return op === undefined ? undefined : states[states.findLastIndex((state) => state.op !== op) + 1];
}

/**
 * A node may catch up and win between two polls. So only a state from after the former leader's term shows where its log ended.
 * That may be its first state as the leader, with one new entry at most, unless the former leader has committed just that entry.
 */
function stillEndedAt(scene: Scene, election: Election, op: number, former: EventOf<'state'>): boolean {
  const before = scene.stateOf(election.host, wonUs(scene, election) - 1);
  if ((before?.term ?? 0) > (former.term ?? Infinity)) return true;
  const end = scene.stateOf(election.host, election.atUs)?.op;
  return end === op || (end === op + 1 && end !== former.commit);
}

/** A winner whose log has not grown since a term before that of the former leader cannot have what that leader has committed. */
function olderLog(scene: Scene, election: Election): Flaw | undefined {
  const atUs = wonUs(scene, election) - 1;
  const former = scene.all('election').findLast(({ place }) => place < election.place);
  const since = lastGrowth(scene, election.host, atUs);
  if (former === undefined || since === undefined || (since.term ?? Infinity) >= (former.event.term ?? 0))
    return undefined;
  const own = scene.stateOf(election.host, atUs);
  const led = scene.on(former.host, 0, atUs, 'state').findLast(({ event }) => event.term === former.event.term)?.event;
  // The winner may have all older entries, so the former leader must have committed the log that it first reported.
  const firstOp = scene.stateOf(former.host, former.atUs)?.op ?? 0;
  const committed = led?.commit ?? 0;
  if (committed <= (own?.commit ?? Infinity) || committed < firstOp) return undefined;
  if (led === undefined || since.op === undefined || !stillEndedAt(scene, election, since.op, led)) return undefined;
  const [winner, before] = [scene.names(election.host), scene.names(former.host)];
  return {
    fact: `${winner} won with a log that had ended at ${since.op} since ${termText(since)}, and ${before} had committed ${committed} in ${termText(former.event)}.`,
    mark: `a log of ${termText(since)}`,
    markOf(vote) {
      const grown = lastGrowth(scene, vote.host, vote.atUs);
      return grown && `last seen at ${grown.op} in ${termText(grown)}`;
    },
  };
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

/** The last election between two times, and the leader before it. A flawed one is shown with its vote, however long ago it was. */
export function electionsUntil(scene: Scene, fromUs: number, toUs: number, showsVote = false): Part {
  const all = scene.all('election').filter((each) => wonUs(scene, each) <= toUs);
  // The survivor of a lost majority is made the leader on purpose, although it lacks the last entries.
  const flawOf = (each: Election): Flaw | undefined =>
    scene.run.plan.loss?.unreplicated ? undefined : (missedValue(scene, each) ?? olderLog(scene, each));
  const recent = all.filter(({ atUs }) => atUs >= fromUs);
  const flawed = recent.find(flawOf) ?? all.findLast(flawOf);
  const [main, flaw] = [flawed ?? recent.at(-1), flawed && flawOf(flawed)];
  const former = all[(main === undefined ? all.length : all.indexOf(main)) - 1];
  const links = unpolledLeaders(scene, Math.max(fromUs, former?.atUs ?? 0), toUs);
  if (former !== undefined) links.push({ ...electionLink(scene, former, RANK.context), afterFaultOn: undefined });
  if (main === undefined) return { facts: [], links };
  const votes = flaw || showsVote ? voteLinks(scene, main, flaw ? RANK.evidence : RANK.context, 'vote') : [];
  if (flaw && main !== all.at(-1)) links.push(electionLink(scene, lastItem(all), RANK.context));
  return {
    facts: flaw ? [flaw.fact] : [],
    links: [
      { ...electionLink(scene, main, RANK.evidence), mark: flaw?.mark },
      ...votes.map((vote) => ({ ...vote, mark: vote.host === main.host ? undefined : flaw?.markOf(vote) })),
      ...links,
    ],
  };
}
