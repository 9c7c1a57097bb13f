import type { JournalLine } from '../../../../sim/host/journal.ts';
import type { Machine } from '../../../../sim/host/machine.ts';
import { MS, type Us } from '../../../../sim/time.ts';
import { ok } from '../../command.ts';
import { isOutput } from '../../host-fleet.ts';
import { type Call, gap, type Steps } from '../../tool.ts';
import { isoText, parseDurationUs, parseSinceMs } from '../../wall-time.ts';
import { follow, lineMs, messageOf } from '../services/journal.ts';

/** `kubectl logs` and `docker logs`: what the server wrote in the lives that `isShown` chooses. */
export function* containerLogs(
  { args, fleet, print }: Call,
  machine: Machine,
  isShown: (incarnation: number) => boolean,
  usualTail = 'all',
): Steps {
  const since = args.text('--since');
  const nowMs = fleet.startWallMs + fleet.world.nowUs / MS;
  const agoUs = (text: string): Us =>
    parseDurationUs(text) ??
    (nowMs - (parseSinceMs(text.replace(/T(.*?)Z?$/, ' $1'), nowMs) ?? gap(args, `--since ${text}`))) * MS;
  const sinceUs = since === undefined ? 0 : fleet.world.nowUs - agoUs(since);
  const wanted = (line: JournalLine): boolean =>
    isOutput(fleet, line) && line.atUs >= sinceUs && isShown(line.incarnation);
  const text = (line: JournalLine): string =>
    `${args.has('--timestamps') ? isoText(lineMs(fleet, line)).replace('Z', '000000Z ') : ''}${messageOf(line)}\n`;
  const all = machine.journal.filter(wanted);
  const isWhole = /^(all|-1)$/.test(args.text('--tail') ?? usualTail);
  const count = isWhole ? all.length : (args.number('--tail') ?? Number(usualTail));
  print(
    all
      .slice(Math.max(0, all.length - count))
      .map(text)
      .join(''),
  );
  fleet.keepEvidence('journal-excerpt', machine.id, args.name);
  if (!args.has('--follow')) return ok('');
  return yield* follow(
    machine,
    (line) => print(wanted(line) ? text(line) : ''),
    () => machine.isUp && isShown(machine.incarnation),
  );
}
