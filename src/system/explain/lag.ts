/** The steps of a node that runs, but stays behind the others. */
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { addressOf } from '../../programs/kernel/packet.ts';
import { countText, listText } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import { RECORD } from '../../sim/trace.ts';
import { aroundLosses, callText, changesFile } from './damage.ts';
import type { Lead } from './fatal.ts';
import { lastLines } from './last-lines.ts';
import type { Loss } from './losses.ts';
import { outageBegin } from './outage.ts';
import { lastStop, namedHosts } from './restart.ts';
import type { ProgramLine } from './story.ts';

const SIZES_SHOWN = 3;

/** The sizes tell heartbeats from entries and snapshots, in any protocol. */
function trafficText({ nameOf }: FailedRun, lines: readonly ProgramLine[], from: number, to: number): string[] {
  const sizes = lines.flatMap(({ host, event }) =>
    host === from && (event?.type === 'send' || event?.type === 'answer') && event.address === addressOf(to)
      ? event.bytes
      : [],
  );
  const groups = [...Map.groupBy(sizes, (bytes) => bytes).values()].sort((one, other) => other.length - one.length);
  const shown = groups.slice(0, SIZES_SHOWN).map((same) => `${same[0]} bytes ${countText(same.length, 'time')}`);
  if (groups.length > SIZES_SHOWN) shown.push('others');
  return sizes.length === 0
    ? []
    : [`with all faults over, ${nameOf(from)} still sends to ${nameOf(to)}: ${listText(shown)}`];
}

/** Undefined unless the finding names a node whose commit number has stopped below that of another. */
export function leadToLag(run: FailedRun, lines: readonly ProgramLine[], all: readonly Loss[]): Lead | undefined {
  const { records, finding, nameOf } = run;
  if (finding.property !== 'INV-RECOVERS' || outageBegin(run) !== undefined) return undefined;
  const states = records.flatMap(({ event, host, atUs }, place) =>
    event?.type === 'state' && event.commit !== undefined
      ? { host, place, atUs, commit: event.commit, role: event.role }
      : [],
  );
  const latest = [...new Map(states.map((state) => [state.host, state])).values()].sort(
    (one, other) => one.commit - other.commit,
  );
  const named = namedHosts(run);
  const behind = latest.find(({ host }) => named.includes(host));
  const ahead = latest.findLast(({ role }) => role === 'leader') ?? latest.at(-1);
  if (behind === undefined || ahead === undefined || behind.commit >= ahead.commit) return undefined;
  const { host, commit } = behind;
  const own = states.filter((state) => state.host === host);
  const { place, atUs } = own[own.findLastIndex((state) => state.commit !== commit) + 1]!;
  const calmFrom = Math.max(
    place,
    records.findLastIndex(({ kind }) => kind === RECORD.fault),
  );
  const calm = lines.filter((line) => line.place > calmFrom);
  const write = lines.findLast((line) => line.host === host && line.event?.type === 'write' && changesFile(line));
  const stops: Moment = {
    place,
    host,
    kind: 'event',
    text: `stops advancing at commit_number ${commit}, while ${nameOf(ahead.host)} gets to ${ahead.commit} by the end of the run`,
    details: [
      ...(write === undefined ? [] : [`its last write: ${callText(run, write)}`]),
      ...trafficText(run, calm, ahead.host, host),
      ...trafficText(run, calm, host, ahead.host),
    ],
    weight: 20,
    followsFault: true,
    opening: `${nameOf(host)} stopped advancing at ${secondsText(atUs)}.`,
  };
  // Any node lags while it is cut off. The lag is a symptom only once nothing hits the node any more.
  const hit = records.findLastIndex((each) => each.kind === RECORD.fault && each.host === host);
  const text = 'is not hit by a fault any more, and still does not catch up';
  const advancingUs = own.findLast((state) => state.place < place)?.atUs ?? 0;
  const symptom = { sinceUs: Math.min(advancingUs, records[hit]?.atUs ?? atUs) };
  const lag =
    hit < place
      ? [{ ...stops, symptom }]
      : [stops, { place: hit, host, kind: 'event', text, weight: 20, followsFault: true, symptom } as const];
  const stoppedUs = records[lastStop(run, host, finding.atUs)]?.atUs;
  const losses = all.filter((loss) => loss.host === host && loss.atUs === stoppedUs && loss.atUs >= advancingUs);
  const said = lastLines(run, lines, [host, ahead.host], { ...symptom, untilPlace: records.length });
  return { losses, moments: [...lag, ...aroundLosses(run, lines, losses), ...said] };
}
