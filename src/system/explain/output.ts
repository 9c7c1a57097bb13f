/** What the nodes printed, in one order of time, with the faults and the restarts between their lines. */

import { isOfType } from '../../engine/recorded-events.ts';
import type { System } from '../../engine/system.ts';
import { withoutColours } from '../../plan/log-line.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { withCommands } from '../../report/explain/commands.ts';
import type { Recorded } from '../../report/explain/explain.ts';
import { faultTurn } from '../../report/explain/fault-moments.ts';
import { violationOf } from '../../report/explain/violation.ts';
import { isAboutLife } from '../../report/program-line.ts';
import type { OutputLine } from '../../report/trace-model.ts';
import { RECORD, type TraceRecord } from '../../sim/trace.ts';
import { lossWords } from './notes.ts';

type Said = Pick<OutputLine, 'kind' | 'text'>;

function saidIn({ kind, text, event }: TraceRecord, hasPrograms: boolean): Said | undefined {
  if (kind === RECORD.log) {
    const printed = !hasPrograms ? text : event?.type === 'print' ? event.line : undefined;
    if (printed !== undefined) return { kind: 'output', text: masked(withoutColours(printed)) };
    return isAboutLife(event) ? { kind: 'event', text } : undefined;
  }
  // Every injected SIGKILL of a program has this cause, although no memory is short.
  if (hasPrograms && event?.type === 'stop' && event.cause === 'oom-kill')
    return { kind: 'event', text: 'process ends: killed with SIGKILL' };
  if (kind === RECORD.start || kind === RECORD.crash || kind === RECORD.operator) return { kind: 'event', text };
  if (event?.type === 'loss') return { kind: 'event', text: `the power loss undoes ${lossWords(event.undone)}` };
  return isOfType(event, 'phase', 'healing') ? { kind: 'event', text: `firedrill ${event.words}` } : undefined;
}

export function outputOf(system: System, { result, records }: Recorded): OutputLine[] {
  const { plan, findings } = result;
  const hosts = system.hosts(plan);
  const nameOf = (host: number): string => hosts[host]?.name ?? '';
  const hasPrograms = system.launches !== undefined;
  const lines: OutputLine[] = [];
  for (const record of withCommands(result, records)) {
    const { atUs, kind, host, event } = record;
    if (isOfType(event, 'fault', 'fault-end')) {
      // A fault is recorded after its effects.
      const before = lines.findLastIndex((line) => line.atUs < atUs || line.kind !== 'event');
      lines.splice(before + 1, 0, {
        atUs,
        node: '',
        kind: 'fault',
        text: faultTurn(event, system.faults, nameOf),
      });
      continue;
    }
    const said = saidIn(record, hasPrograms);
    if (said === undefined || (kind === RECORD.start && hosts[host]?.role !== 'replica')) continue;
    // A lost write is noted once for each of its pages.
    if (kind !== RECORD.note || lines.at(-1)?.text !== said.text) lines.push({ atUs, node: nameOf(host), ...said });
  }
  for (const finding of findings) {
    const [sentence] = violationOf(system, finding, nameOf);
    lines.push({ atUs: finding.atUs, node: '', kind: 'failure', text: `${finding.property} fails: ${sentence}` });
  }
  return lines.sort((one, other) => one.atUs - other.atUs);
}
