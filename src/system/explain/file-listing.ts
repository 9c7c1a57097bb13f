/** For a bug report: the file calls of one node before and after the restart with which a failure most likely began. */
import { posix } from 'node:path';
import type { FailedRun } from '../../engine/narrator.ts';
import { cut } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import type { ReportListing } from '../../report/model.ts';
import { lossNotes } from './notes.ts';
import type { Restart } from './restart.ts';
import type { ProgramLine } from './story.ts';

const BEFORE_MAX = 40;
const AFTER_MAX = 25;
const LOSSES_MAX = 8;
const LENGTH_MAX = 260;
const CHANGES: ReadonlySet<string> = new Set(['write', 'sync-begin', 'rename', 'remove', 'truncate', 'failure']);

interface Call extends ProgramLine {
  readonly type: string;
  readonly path: string;
  readonly callers: string;
}

function callsIn(lines: readonly ProgramLine[]): Call[] {
  return lines.flatMap((line) => {
    const { event } = line;
    if (event === undefined || !('path' in event)) return [];
    // Many servers create and remove an empty file to test a folder.
    if (event.type === 'remove' && event.fromBytes === 0) return [];
    const names = (event.stack ?? []).map(({ name }) => name.replace(/^.*\)\.|^\w+\./, ''));
    const callers = [...new Set(names)].join(' < ');
    return { ...line, type: event.type, path: event.path, callers };
  });
}

function commonFolder(paths: readonly string[]): string {
  let folder = posix.dirname(paths[0] ?? '/');
  while (folder !== '/' && !paths.every((path) => `${path}/`.startsWith(`${folder}/`))) folder = posix.dirname(folder);
  return folder;
}

/** Calls of one function on one file share a line, which stands at the first of them. */
function folded({ records }: FailedRun, calls: readonly Call[]): string[] {
  const timeOf = ({ place }: Call): string => secondsText(records[place]!.atUs);
  return [...Map.groupBy(calls, ({ type, path, callers }) => `${type} ${path} ${callers}`).values()].map((same) => {
    const first = same[0]!;
    const repeats = same.length > 1 ? ` (${same.length} such calls until ${timeOf(same.at(-1)!)})` : '';
    return `${timeOf(first)}  ${first.text}${repeats}${first.callers && `  in ${first.callers}`}`;
  });
}

export function fileListing(run: FailedRun, { host, atUs, losesPower, before, after }: Restart): ReportListing[] {
  const earlier = callsIn(before).filter(({ type }) => CHANGES.has(type));
  if (earlier.length === 0) return [];
  const written = new Set(
    earlier.flatMap(({ event, type, path }) => (event?.type === 'rename' ? event.to : type === 'write' ? path : [])),
  );
  const later = callsIn(after).filter(
    ({ type, path }) => CHANGES.has(type) || (type === 'lookup' && written.has(path)),
  );
  const losses = new Set(lossNotes(run).flatMap((loss) => (loss.host === host && loss.atUs === atUs ? loss.text : [])));
  const lines = [
    ...folded(run, earlier).slice(-BEFORE_MAX),
    `${secondsText(atUs)}  --- ${losesPower ? 'the power fails' : 'the process ends, and its writes are kept'} ---`,
    ...[...losses].slice(0, LOSSES_MAX).map((text) => `${secondsText(atUs)}  --- this undoes ${text} ---`),
    ...folded(run, later).slice(0, AFTER_MAX),
  ];
  const folder = commonFolder([...written].filter((path) => path.startsWith('/')));
  return [
    {
      kind: 'calls',
      title: `The last calls of ${run.nameOf(host)} on its files in ${folder} before its restart, and the first after it`,
      lines: lines.map((line) => cut(line.replaceAll(` ${folder}/`, ' '), LENGTH_MAX)),
    },
  ];
}
