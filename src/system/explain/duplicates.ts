/** The steps of an entry that is in a log twice. */

import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { isOfType } from '../../engine/recorded-events.ts';
import { countText } from '../../report/explain/words.ts';
import { callText } from './damage.ts';
import { pathOf, stepOf } from './file-moments.ts';
import { contradictionOf, notesOfFinding } from './notes.ts';
import { namedHosts } from './restart.ts';
import type { ProgramLine } from './story.ts';

const SENDS_SHOWN = 4;

function twiceIn({ event }: ProgramLine): string[] {
  const seen = new Set<string>();
  return event?.type === 'write' ? event.values.filter((value) => seen.size === seen.add(value).size) : [];
}

/** The workload sends each value once, but an adapter or a client library may repeat it. */
function repeats(run: FailedRun, lines: readonly ProgramLine[], value: string): Moment[] {
  const pattern = new RegExp(`\\b${value}\\b`);
  const sends = lines.filter(
    ({ host, text, event }) =>
      host >= run.plan.cluster.replicaCount && isOfType(event, 'send', 'message') && pattern.test(text),
  );
  if (sends.length === 0) return [];
  const { place, host } = sends[0]!;
  const details = sends.slice(-SENDS_SHOWN).map((line) => callText(run, line));
  return [
    {
      place,
      host,
      kind: 'event',
      text: `sends ${value} in ${countText(sends.length, 'request')}`,
      details,
      weight: 17,
      ...(sends.length > 1 && { mark: 'retried' }),
    },
  ];
}

/** If clients have only seen entries move, the node's files may show the duplicate. */
export function duplicateMoments(run: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const duplicate = notesOfFinding(run, 'duplicate')[0]?.event;
  if (duplicate === undefined) return [];
  const untilUs = Math.max(...contradictionOf(run).map(({ callUs, returnUs }) => returnUs ?? callUs));
  if (!duplicate.hasOnlyMoved) return repeats(run, lines, duplicate.value);
  const [host] = namedHosts(run);
  const all = lines.flatMap((line) =>
    run.records[line.place]!.atUs > untilUs
      ? []
      : twiceIn(line).map((value) => ({ line, value, key: `${pathOf(line)} ${value}` })),
  );
  const ofOthers = new Set(all.filter(({ line }) => line.host !== host).map(({ key }) => key));
  const own = all.findLast(({ key }) => !ofOthers.has(key));
  if (own === undefined) return [];
  return [
    ...repeats(run, lines, own.value),
    {
      ...stepOf(own.line, `, with a duplicate of ${own.value} that no such write of another node has had`),
      mark: `has ${own.value} twice`,
    },
  ];
}
