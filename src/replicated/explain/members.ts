/** The changes of the nodes' lists of voters. Each list is compared only with the one before it of the same node. */
import { type Chain, type Link, RANK } from '../../engine/chain.ts';
import type { EventOf, Placed } from '../../engine/recorded-events.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { changesMembers, inOnlyOne } from '../../system/definition/hosts.ts';
import { VOTERS } from '../checks/voters.ts';
import { answerLink } from './calls.ts';
import type { Scene } from './scene.ts';

interface Change {
  readonly state: Placed<EventOf<'state'>>;
  readonly before: readonly string[];
  /** The nodes that it adds or drops. */
  readonly moved: readonly string[];
}

const ACTIONS_SHOWN = 3;

const wordsOf = (voters: readonly string[] = []): string => voters.toSorted().join(' ');

const listsOf = (scene: Scene, host: number, toUs: number): Placed<EventOf<'state'>>[] =>
  scene.on(host, 0, toUs, 'state').filter(({ event }) => event.voters?.length);

/** In the order of time. */
function changesUntil(scene: Scene, toUs: number): Change[] {
  const changes = scene.nodes.flatMap((host) =>
    listsOf(scene, host, toUs).flatMap((state, at, lists) => {
      const { voters = [] } = state.event;
      const before = lists[at - 1]?.event.voters ?? voters;
      const moved = inOnlyOne(before, voters);
      return moved.length === 0 ? [] : { state, before, moved };
    }),
  );
  return changes.sort((one, other) => one.state.place - other.state.place);
}

const changeLink = (scene: Scene, { state, before }: Change, rank: number): Link =>
  scene.linkOf(state, `has the voters ${wordsOf(state.event.voters)} (before: ${wordsOf(before)})`, rank);

/** The places of the last requests for actions on these nodes that `isMeant`. */
function actionsOn(
  scene: Scene,
  hosts: readonly number[],
  toUs: number,
  isMeant: (action: string) => boolean,
): number[] {
  const requests = scene.all('fault').filter(({ atUs, event }) => {
    const [part, action = ''] = event.fault.kind.split('.');
    return atUs <= toUs && part === 'action' && isMeant(action) && event.hosts.some((host) => hosts.includes(host));
  });
  return requests.slice(-ACTIONS_SHOWN).map(({ place }) => place);
}

/** Each action on a disputed node counts, whatever it is called and however it has ended. */
function withDispute(scene: Scene, chain: Chain, changes: readonly Change[]): Chain {
  const names = readFacts(scene.run.finding.args).disputed ?? [];
  const concerned = changes.filter(({ moved }) => moved.some((name) => names.includes(name)));
  const lastOfEach = [...new Map(concerned.map((each) => [each.state.host, each])).values()];
  const answers = scene.all('outcome').filter(({ event }) => event.op === 'action' && names.includes(event.node ?? ''));
  const links = [
    ...lastOfEach.map((each) => changeLink(scene, each, RANK.evidence)),
    ...answers.slice(-ACTIONS_SHOWN).map((each) => answerLink(scene, each, RANK.context)),
  ];
  const hosts = names.flatMap((name) => scene.hostOf(name) ?? []);
  return { ...chain, actions: actionsOn(scene, hosts, chain.end.atUs, () => true), links: [...links, ...chain.links] };
}

/** Adds the last change of a leader's list. A node that does not recover gets the requests that were to add or remove it. */
export function withMembers(scene: Scene, chain: Chain): Chain {
  if (chain.isLocal) return chain;
  const { property, site } = scene.run.finding;
  const changes = changesUntil(scene, chain.end.atUs);
  if (site === VOTERS.name) return withDispute(scene, chain, changes);
  const last = changes.filter(({ state }) => state.event.role === 'leader').slice(-1);
  const named = property === 'INV-RECOVERS' ? [chain.end.host] : [];
  return {
    ...chain,
    actions: actionsOn(scene, named, chain.end.atUs, changesMembers),
    links: [...last.map((each) => changeLink(scene, each, RANK.context)), ...chain.links],
  };
}
