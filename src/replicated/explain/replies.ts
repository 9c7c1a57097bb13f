/** The chain of a reply that a team's own model has rejected. */

import { type Chain, type Link, RANK } from '../../engine/chain.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import type { OperationEvent } from '../../sim/events.ts';
import { contradictionOf } from '../../system/explain/notes.ts';
import { aroundAnswer, endOf, noteOf, wasDeposed } from './answers.ts';
import { markedCalls } from './files.ts';
import { restartsOf, snapshotBefore } from './first-wrong/acts.ts';
import { printedSnapshot } from './printed.ts';
import type { Scene } from './scene.ts';

/** A longer reply is shown from shortly before its first difference. The finding has all of it. */
const [SHOWN_MAX, SHOWN_BEFORE] = [500, 60];

function excerpt(reply: string, other: string): string {
  if (reply.length <= SHOWN_MAX) return reply;
  let equal = 0;
  while (equal < reply.length && reply[equal] === other[equal]) equal++;
  const from = Math.max(0, equal - SHOWN_BEFORE);
  return `${from > 0 ? '...' : ''}${reply.slice(from, from + SHOWN_MAX)}${from + SHOWN_MAX < reply.length ? '...' : ''}`;
}

export function ofWrongReply(scene: Scene): Chain | undefined {
  const { run, nodes } = scene;
  const { got, want } = readFacts(run.finding.args);
  const operations = contradictionOf(run).toSorted((one, other) => endOf(one) - endOf(other));
  const wrong = operations.pop();
  if (wrong === undefined || got === undefined || want === undefined) return undefined;
  const host = scene.answerTo(wrong.client, wrong.callUs, endOf(wrong))?.host ?? scene.hostOf(wrong.node);
  if (host === undefined) return undefined;
  const linkOf = (each: OperationEvent, text: string): Link => ({
    ...scene.linkAfter(noteOf(scene, each), text, RANK.evidence),
    isWhole: true,
  });
  const sinceUs = Math.min(...[...operations, wrong].map(({ callUs }) => callUs));
  const restart = restartsOf(scene, host).findLast(({ atUs }) => atUs >= sinceUs && atUs <= endOf(wrong));
  const snapshots = restart ? snapshotBefore(scene, restart) : [];
  const around = aroundAnswer(scene, host, wrong, sinceUs);
  return {
    facts: around.facts,
    links: [
      linkOf(wrong, `${wrong.label[0]} returns ${excerpt(`${got}`, `${want}`)}`),
      ...operations.map((each) => linkOf(each, each.words)),
      ...snapshots,
      ...(snapshots.length > 0 ? [] : printedSnapshot(scene, host, sinceUs, endOf(wrong))),
      ...around.links,
      ...markedCalls(scene, nodes, RANK.context).filter(({ atUs }) => atUs >= sinceUs),
    ],
    end: { ...linkOf(wrong, `wants ${excerpt(`${want}`, `${got}`)}`), afterFaultOn: host },
    sinceUs,
    hosts: nodes,
    deposed: wasDeposed(scene, host, wrong) ? host : undefined,
  };
}
