import { type Chain, type Link, RANK } from '../../engine/chain.ts';
import { countText } from '../../plan/count-text.ts';
import { MS, type Us } from '../../sim/time.ts';
import { type Odds, secondsText } from '../explanation.ts';

/** The faulty step usually lies this close to the point of no return. */
export const NEAR_NO_RETURN_US: Us = 500 * MS;
const NEAR_LINKS_MAX = 4;
const BEHIND = 'past the point of no return';

/** States the point of no return, marks the first link behind it, and gives the links around it the first claim to the steps. */
export function withNoReturn(chain: Chain | undefined, odds?: Odds): Chain | undefined {
  if (chain === undefined || odds?.noReturn === undefined) return chain;
  const { fromUs, toUs, runs } = odds.noReturn;
  const distanceOf = ({ atUs }: Link): Us => Math.max(0, fromUs - atUs, atUs - toUs);
  const near = chain.links
    .filter((link) => distanceOf(link) <= NEAR_NO_RETURN_US)
    .sort((one, other) => one.rank - other.rank || distanceOf(one) - distanceOf(other))
    .slice(0, NEAR_LINKS_MAX);
  const [behind] = chain.links
    .filter(({ atUs, rank }) => atUs >= toUs && atUs <= chain.end.atUs && rank < RANK.aside)
    .sort((one, other) => one.atUs - other.atUs || one.place - other.place);
  const marked = (link: Link): Link => ({ ...link, mark: link.mark ? `${link.mark}; ${BEHIND}` : BEHIND });
  const first = [...new Set([...(behind ? [behind] : []), ...near])];
  const promoted = first.map((link) => ({
    ...(link === behind ? marked(link) : link),
    rank: Math.min(link.rank, RANK.evidence),
  }));
  const fact = `The point of no return is at ${secondsText(toUs)}: ${runs} of ${countText(runs, 'run')} failed whose faults ended there.`;
  const links = [...promoted, ...chain.links.filter((link) => !first.includes(link))];
  return { ...chain, links, facts: [fact, ...chain.facts] };
}
