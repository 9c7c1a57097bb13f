/** A node often names the cause of a failure in its first unusual line, and prints only consequences after that. */
import { type Chain, type Link, RANK } from '../../../engine/chain.ts';
import { kindOfLine, levelOf } from '../../../plan/line-kinds.ts';
import { firstDisturbance } from '../new-lines.ts';
import { messageIn, type Print, printLink } from './printed.ts';
import type { Scene } from './scene.ts';

/** The place of the last fault that hit these nodes before things went wrong, or else that of the first fault. */
function faultPlace(scene: Scene, { hosts, sinceUs }: Chain): number {
  const hits = scene
    .all('fault', 'last-restart')
    .filter(({ event }) => event.type === 'last-restart' || event.hosts.some((host) => hosts.includes(host)));
  return hits.findLast(({ atUs }) => atUs <= sinceUs)?.place ?? firstDisturbance(scene.run);
}

function firstNewLines(scene: Scene, chain: Chain): Print[] {
  const { passing = [] } = scene.run;
  const [calmUntil, from] = [firstDisturbance(scene.run), faultPlace(scene, chain)];
  if (from < 0) return [];
  const prints = scene.all('print');
  const healthy = [...prints.filter(({ place }) => place < calmUntil), ...passing.flat()];
  const usual = new Set(healthy.flatMap(({ event }) => (event?.type === 'print' ? kindOfLine(event.line) : [])));
  const candidates = prints.filter(
    ({ host, place, atUs }) => chain.hosts.includes(host) && place > from && atUs <= chain.end.atUs,
  );
  const isNew = ({ event: { line } }: Print): boolean => kindOfLine(line) !== '' && !usual.has(kindOfLine(line));
  // The first new line may only announce a recovery that no passing run has needed, so the first complaint counts too.
  const complaint = candidates.find((each) => levelOf(each.event.line) !== 'other' && isNew(each));
  return [...new Set([candidates.find(isNew), complaint])].filter((each) => each !== undefined);
}

/** Adds the first line after the fault that neither passing runs nor the time before all faults have, and keeps it whole. */
export function withOwnWords(scene: Scene, chain: Chain): Chain {
  const lines = firstNewLines(scene, chain);
  const isInEnd = ({ host, event }: Print): boolean =>
    host === chain.end.host && chain.end.text.includes(messageIn(event.line));
  const quotes = lines
    .filter((line) => !isInEnd(line))
    .map((line): Link => {
      const known = chain.links.find(({ place }) => place === line.place);
      return { ...(known ?? printLink(line, RANK.evidence)), rank: RANK.evidence, isWhole: true };
    });
  return { ...chain, links: [...quotes, ...chain.links], end: { ...chain.end, isWhole: lines.some(isInEnd) } };
}
