/** A node often names the cause of a failure in its first unusual line, and prints only consequences after that. */
import { type Chain, type Link, RANK } from '../../../engine/chain.ts';
import { kindOfLine, levelOf } from '../../../plan/line-kinds.ts';
import { firstDisturbance } from '../restart.ts';
import { messageIn, type Print, printLink } from './printed.ts';
import type { Scene } from './scene.ts';

/** A line of a backtrace is no complaint, even if its function is called `replyError`. */
const FRAME = /\+0x[\da-f]+\)/;

function firstNewLines(scene: Scene, { hosts, sinceUs, end }: Chain): Print[] {
  const calmUntil = firstDisturbance(scene.run);
  if (calmUntil < 0) return [];
  const prints = scene.all('print');
  const healthy = [...prints.filter(({ place }) => place < calmUntil), ...(scene.run.passing ?? []).flat()];
  const usual = new Set(healthy.flatMap(({ event }) => (event?.type === 'print' ? kindOfLine(event.line) : [])));
  const isNew = ({ host, atUs, event: { line } }: Print): boolean =>
    hosts.includes(host) && atUs <= end.atUs && kindOfLine(line) !== '' && !usual.has(kindOfLine(line));
  const hits = scene
    .all('fault', 'failure', 'last-restart')
    .filter(
      ({ host, event }) =>
        event.type === 'last-restart' || ('hosts' in event ? event.hosts : [host]).some((each) => hosts.includes(each)),
    );
  // Things went wrong after the last hit before their time, or else with the first one within it.
  const before = hits.findLast(({ atUs }) => atUs <= sinceUs)?.place ?? calmUntil;
  const within = hits.find(({ atUs }) => atUs >= sinceUs && atUs < end.atUs)?.place ?? before;
  const [later, all] = [within, before].map((from) => prints.filter((each) => each.place > from && isNew(each)));
  // The first new line may only announce a recovery that no passing run has needed, so the first complaint counts too.
  const complaint = all!.find(({ event }) => levelOf(event.line) !== 'other' && !FRAME.test(event.line));
  return [...new Set([later![0] ?? all![0], complaint])].filter((each) => each !== undefined);
}

/** Adds the first line after the fault that neither passing runs nor the time before all faults have, and keeps it whole. */
export function withOwnWords(scene: Scene, chain: Chain): Chain {
  const lines = firstNewLines(scene, chain);
  const quotes = ({ host, text, place }: Link, line: Print): boolean =>
    place === line.place || (host === line.host && text.includes(messageIn(line.event.line)));
  const own = lines
    .filter((line) => !quotes(chain.end, line))
    .map((line) => ({ line, known: chain.links.find((link) => link.atUs === line.atUs && quotes(link, line)) }));
  return {
    ...chain,
    links: [
      ...own.map(({ line, known }) => ({
        ...(known ?? printLink(line, RANK.evidence)),
        rank: RANK.evidence,
        isWhole: true,
      })),
      ...chain.links.filter((link) => !own.some(({ known }) => known === link)),
    ],
    end: { ...chain.end, isWhole: lines.some((line) => quotes(chain.end, line)) },
  };
}
