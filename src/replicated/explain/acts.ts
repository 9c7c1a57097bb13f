/** What the nodes did between their last good states and a broken rule, as a second look at the run has found it. */

import { type Chain, type Link, RANK } from '../../engine/chain.ts';
import type { EventOf, Placed } from '../../engine/recorded-events.ts';
import { type Act, actsOf, type EnteredFunction, type Sending } from '../../plan/acts.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { callersText, isOfRuntime } from '../../plan/site-words.ts';
import { listText } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import { firstItem } from '../../sim/invariant.ts';
import { callLink } from './calls.ts';
import type { Scene } from './scene.ts';

const FAILURES_SHOWN = 2;
/** What surely fits into the two lines that the short screen has for a fact. */
const FACT_MAX = 165;

export function messageAt(scene: Scene, sending: Sending | undefined): Placed<EventOf<'send' | 'answer'>> | undefined {
  if (sending === undefined) return undefined;
  const { from, atUs, place } = sending;
  return scene.on(from, atUs, atUs, 'send', 'answer').find((each) => each.place === place);
}

function functionText({ name, caller }: EnteredFunction): string {
  const place = caller?.source ? ` (${caller.source})` : '';
  return (
    callersText([name]) +
    (caller === undefined || isOfRuntime(caller.name) ? '' : ` from ${callersText([caller.name])}${place}`)
  );
}

function factsOf(scene: Scene, act: Act): string[] {
  const { host, atUs, isStart, sent } = act;
  const functions = act.functions.filter(({ name }) => !isOfRuntime(name));
  if (functions.length === 0) return [];
  // The rare functions come first.
  const rareCount =
    act.rareCount - act.functions.slice(0, act.rareCount).filter(({ name }) => isOfRuntime(name)).length;
  const when = isStart
    ? 'At its start'
    : sent
      ? `Before its message at ${secondsText(atUs)}`
      : 'Since its last good state';
  const head = `${when}, ${scene.names(host)} ran ${rareCount > 0 ? 'rare code' : 'only usual code, such as'}: `;
  const sentenceOf = (count: number): string => {
    const further = rareCount > count ? [`${rareCount - count} more`] : [];
    return `${head}${listText([...functions.slice(0, count).map(functionText), ...further])}.`;
  };
  const all = functions.map((_, at) => sentenceOf(at + 1));
  return [all.findLast(({ length }) => length <= FACT_MAX) ?? firstItem(all)];
}

function linksOf(scene: Scene, { host, fromUs, atUs, read, sent }: Act): Link[] {
  const [message, promise] = [read, sent].map((each) => messageAt(scene, each));
  const failed = scene.on(host, fromUs, atUs, 'failure', 'short-write').slice(-FAILURES_SHOWN);
  return [
    ...(promise ? [callLink(scene, promise, RANK.evidence)] : []),
    ...failed.map((call) => callLink(scene, call, RANK.evidence)),
    ...(message
      ? [{ ...callLink(scene, message, RANK.evidence), text: `sends what ${scene.names(host)} acts on` }]
      : []),
  ];
}

/** The rare code of the blamed node comes first, because a screen has room for only a few facts. */
export function withActs(scene: Scene, chain: Chain): Chain {
  const { args } = scene.run.finding;
  const acts = actsOf(args).toReversed();
  const own = acts.filter(({ host }) => host === scene.hostOf(readFacts(args).on));
  const [first = [], rest = []] = own.length > 0 ? [own, acts.filter((act) => !own.includes(act))] : [acts];
  const isRare = ({ rareCount }: Act): boolean => rareCount > 0;
  const said = (some: readonly Act[]): string[] => some.flatMap((act) => factsOf(scene, act));
  // A link of the chain for the same call may have an arrow.
  const links = first
    .flatMap((act) => linksOf(scene, act))
    .map((link) => chain.links.find(({ place, rank }) => place === link.place && rank === link.rank) ?? link);
  return {
    ...chain,
    facts: [
      ...said(first.filter(isRare)),
      ...chain.facts,
      ...said(first.filter((act) => !isRare(act))),
      ...said(rest.filter(isRare)),
    ],
    links: [...links, ...chain.links],
  };
}
