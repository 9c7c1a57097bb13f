import type { RunPlan } from '../../plan/plan.ts';
import type { Finding } from '../../plan/result.ts';
import { MS } from '../../sim/time.ts';
import { RECORD, type TraceRecord } from '../../sim/trace.ts';
import { clockText } from '../host/wall-time.ts';
import { HOSTS, UNIT } from './layout.ts';

/** Lines that are told before each fault, and before the finding. */
const CONTEXT = { fault: 4, finding: 8 } as const;

/** What the programs logged and the faults did, by the wall clock. Of a finding only what leads to a fault or to it. */
export function storyOf(plan: RunPlan, records: readonly TraceRecord[], finding?: Finding): string[] {
  const table = finding?.args['table'];
  const told = records.filter(({ kind, atUs, text }) => {
    if (finding !== undefined && atUs > finding.atUs) return false;
    if (kind === RECORD.log) return table === undefined || text.includes(String(table)) || /ERROR|WARNING/.test(text);
    return kind === RECORD.fault || kind === RECORD.crash || (kind === RECORD.mark && text.startsWith('operator:'));
  });
  const matters = (index: number): boolean =>
    finding === undefined ||
    index >= told.length - CONTEXT.finding ||
    told.slice(index, index + CONTEXT.fault + 1).some(({ kind }) => kind !== RECORD.log);
  return told.flatMap(({ kind, atUs, host, text }, index) => {
    if (!matters(index)) return matters(index + 1) ? ['  ...'] : [];
    const words =
      kind === RECORD.fault
        ? `FAULT ${text.replace(/: host \d+$/, '')}`
        : text.replace(`${UNIT}: `, '').replace(/^stored .*\/metadata\/.*/, '$&: a commit');
    return [
      `  ${clockText(plan.startWallMs + Math.floor(atUs / MS))}  ${(HOSTS[host]?.name ?? '').padEnd(17)}  ${words}`,
    ];
  });
}
