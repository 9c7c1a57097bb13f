/** For a bug report: the file calls of one node in the time of the steps. */

import { posix } from 'node:path';
import type { FailedRun } from '../../../engine/narrator.ts';
import { isOfType } from '../../../engine/recorded-events.ts';
import { bareName } from '../../../plan/site-words.ts';
import { eventsOf } from '../../../report/explain/events-of.ts';
import { cut } from '../../../report/explain/words.ts';
import { type Step, secondsText } from '../../../report/explanation.ts';
import type { ReportListing } from '../../../report/model.ts';
import { firstItem, itemAt, lastItem } from '../../../sim/invariant.ts';
import { SECOND } from '../../../sim/time.ts';
import { lossWords } from '../../../system/explain/notes.ts';

const [LINES_MAX, LENGTH_MAX] = [60, 260];

/** The node is the one of the first step that changes a file or fails to. */
export function fileListing(run: FailedRun, steps: readonly Step[]): ReportListing[] {
  const { records } = run;
  const changes = eventsOf(run, 'write', 'sync-begin', 'rename', 'remove', 'truncate', 'failure', 'short-write');
  const first = changes.find(({ host, atUs }) => steps.some((step) => step.host === host && step.atUs === atUs));
  if (first === undefined) return [];
  const [fromUs, toUs] = [first.atUs - SECOND, lastItem(steps).atUs];
  const calls = [...changes, ...eventsOf(run, 'stop', 'loss')]
    .filter(({ host, atUs }) => host === first.host && atUs >= fromUs && atUs <= toUs)
    // Many servers create and remove an empty file to test a folder.
    .filter(({ event }) => event.type !== 'remove' || event.fromBytes > 0)
    .sort((one, other) => one.place - other.place);
  const folder = posix.dirname(first.event.path);
  // Equal calls share a line, whatever their sizes are, until the next stop or error.
  let stretch = 0;
  const texts = calls.map(({ place, atUs, event }) => {
    const callers = isOfType(event, 'stop', 'loss') ? [] : (event.stack ?? []).map(({ name }) => bareName(name));
    const own = event.type === 'loss' ? `a power loss undoes ${lossWords(event.undone)}` : itemAt(records, place).text;
    const text = [own.replace(/^\S+: /, '').replaceAll(` ${folder}/`, ' '), callers.join(' < ')]
      .filter(Boolean)
      .join('  in ');
    const subject = event.type === 'write' ? [event.path, event.formerPath, ...callers].join() : text;
    if (isOfType(event, 'stop', 'failure')) stretch++;
    return { time: secondsText(atUs), text, kind: `${stretch} ${subject}` };
  });
  const lines = [...Map.groupBy(texts, ({ kind }) => kind).values()].map((calls) => {
    const { time, text } = firstItem(calls);
    const repeats = calls.length > 1 ? ` (${calls.length} such calls until ${lastItem(calls).time})` : '';
    return `${time}  ${cut(text, LENGTH_MAX)}${repeats}`;
  });
  const rest = lines.length > LINES_MAX ? [`and ${lines.length - LINES_MAX} later lines`] : [];
  const title = `The calls of ${run.nameOf(first.host)} on its files in ${folder}, from a second before its first such step`;
  return [{ kind: 'calls', title, lines: [...lines.slice(0, LINES_MAX), ...rest] }];
}
