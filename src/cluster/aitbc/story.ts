import type { RunPlan } from '../../plan/plan.ts';
import type { Finding } from '../../plan/result.ts';
import { SECOND } from '../../sim/time.ts';
import { RECORD, type TraceRecord } from '../../sim/trace.ts';
import { hostsOf } from './layout.ts';

const TOLD_MARKS: ReadonlyMap<string, string> = new Map([
  ['job-stored', 'a job is stored and acknowledged'],
  ['job-claimed', 'a miner claims a job'],
  ['job-requeued', 'a job is requeued'],
  ['job-completed', 'a job is completed'],
  ['logged-in', 'a tenant logs in, and its session is stored in Redis'],
  ['postgres-recovered', 'PostgreSQL has recovered from its WAL'],
  ['postgres-promoted', 'is promoted, and begins a new timeline'],
  ['tip-replaced', 'gives up its tip for a newer block'],
]);

function textOf({ kind, atUs, text }: TraceRecord): string | undefined {
  if (kind === RECORD.mark)
    return text.startsWith('operator:') ? `step ${text.slice('operator:'.length)}` : TOLD_MARKS.get(text);
  if (kind === RECORD.fault) return text.replace(/: host \d+$/, '');
  if (kind === RECORD.operator) return text.replace(/^decide \S+ /, '');
  return kind === RECORD.crash || (kind === RECORD.start && atUs > 0) ? text : undefined;
}

/** Faults, the operator's commands, the lives of processes and of jobs. */
export function storyOf(plan: RunPlan, records: readonly TraceRecord[], finding?: Finding): string[] {
  const hosts = hostsOf(plan);
  return records.flatMap((record) => {
    const text = record.atUs > (finding?.atUs ?? record.atUs) ? undefined : textOf(record);
    return text === undefined
      ? []
      : [`${(record.atUs / SECOND).toFixed(3).padStart(9)} s  ${hosts[record.host]?.name ?? 'operator'}: ${text}`];
  });
}
