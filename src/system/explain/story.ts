import { isOfType } from '../../engine/recorded-events.ts';
import type { System } from '../../engine/system.ts';
import { faultKind } from '../../faults/kinds.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { durationText, instantText } from '../../report/duration.ts';
import type { TraceEvent } from '../../sim/events.ts';
import { RECORD, type TraceRecord } from '../../sim/trace.ts';

const TEXT_MAX = 160;

/** Something that a program did, as its runtime noted it. */
export interface ProgramLine {
  /** The position of its record. */
  readonly place: number;
  readonly host: number;
  /** File and line; '' for what the world does. */
  readonly site: string;
  readonly text: string;
  readonly event?: TraceEvent | undefined;
}

export function programLines(records: readonly TraceRecord[]): ProgramLine[] {
  return records.flatMap(({ kind, host, text, event }, place) => {
    if (kind !== RECORD.log) return [];
    const cut = text.indexOf(': ');
    if (text.slice(0, cut) === 'kernel') return [];
    return [{ place, host, site: text.slice(0, cut).replace('node_modules/', ''), text: text.slice(cut + 2), event }];
  });
}

/** Whether a value of the workload is among those that a call has. The byte after a value may happen to be a digit. */
export const hasValue = (found: readonly string[], value: string): boolean =>
  found.some((each) => each.startsWith(value));

/** The numbers of the services, and then those of the clients and of the operator's hosts. */
export const hostsOf = ({ cluster }: RunPlan): number[] => [
  ...Array(cluster.replicaCount + cluster.clientCount + (cluster.operated ? 2 : 0)).keys(),
];

/** Everything that the programs did and every fault, a line each. */
export function storyLines(system: System, plan: RunPlan, records: readonly TraceRecord[]): string[] {
  const names = system.hosts(plan).map(({ name }) => name);
  const ofWorld = records.flatMap((record, place) => {
    const text = worldText(system, record);
    return text === '' ? [] : [{ place, host: record.host, site: '', text }];
  });
  const lines = [...programLines(records), ...ofWorld].sort((one, other) => one.place - other.place);
  const widthOf = (texts: readonly string[]): number =>
    texts.reduce((most, { length }) => Math.max(most, Math.min(28, length)), 0);
  const [hostWidth, siteWidth] = [widthOf(names), widthOf(lines.map(({ site }) => site))];
  return lines.map(({ place, host, site, text }) => {
    const time = instantText(records[place]?.atUs ?? 0).padStart(11);
    const shown = text.slice(0, TEXT_MAX).replace(/\p{Cc}/gu, '?');
    return `${time} s  ${(names[host] ?? '').padEnd(hostWidth)}  ${site.padEnd(siteWidth)}  ${shown}`;
  });
}

function worldText(system: System, { kind, text, event }: TraceRecord): string {
  if (kind === RECORD.operator) return text;
  if (!isOfType(event, 'fault', 'fault-end')) return '';
  const { fault } = event;
  if (event.type === 'fault-end') return `${fault.kind} ends`;
  const lasting = fault.durationUs > 0 ? ` for ${durationText(fault.durationUs)}` : '';
  const by = fault.params['ms'] === undefined ? '' : ` by ${fault.params['ms']} ms`;
  return `FAULT ${fault.kind}${lasting}: ${faultKind(fault.kind, system.faults)?.words}${by}`;
}
