import type { RunPlan } from '../../../plan/plan.ts';
import type { Finding } from '../../../plan/result.ts';
import { SECOND } from '../../../sim/time.ts';
import { RECORD, type TraceRecord } from '../../../sim/trace.ts';
import { nodeName } from '../config.ts';
import { DEFECTS } from '../guards.ts';

const LINES_MAX = 28;
/** Of the answers between two other lines only the last ones are told. */
const ANSWERS_MAX = 2;

/** Lines of the servers' logs that every run has. */
const ROUTINE =
  /^kernel|entering (follower|candidate)|timeout reached|pre-vote|HTTP server|successfully joined|panic: index|nothing new|keys=0 replayed=0/;

interface Line {
  readonly record: TraceRecord;
  readonly text: string;
}

/** Faults, what the servers log, and their answers about the key of the finding; then the defects that have acted. */
export function story(plan: RunPlan, records: readonly TraceRecord[], finding?: Finding): string[] {
  const before = records.filter(
    ({ atUs, host }) => atUs <= (finding?.atUs ?? atUs) && host < plan.cluster.replicaCount,
  );
  const all = before.flatMap((record): Line[] => {
    const text = textOf(record, String(finding?.args['key'] ?? ''));
    return text === '' ? [] : [{ record, text }];
  });
  const isAnswer = (line: Line | undefined): boolean => line?.record.kind === RECORD.note;
  const lines = all.filter(
    (_line, at) => at + ANSWERS_MAX >= all.length || !all.slice(at, at + ANSWERS_MAX + 1).every(isAnswer),
  );
  const firstTold = finding === undefined ? 0 : lines.length - LINES_MAX;
  const told = lines.filter(({ record }, at) => at >= firstTold || record.kind === RECORD.fault);
  const marks = new Set(before.filter(({ kind }) => kind === RECORD.mark).map(({ text }) => text.toUpperCase()));
  const acted = DEFECTS.map(([, ambiguity]) => ambiguity).filter((ambiguity) => marks.has(ambiguity));
  return [
    ...(acted.length > 0 ? [`  defects on its way (docs/raftkv.md): ${acted.join(', ')}`] : []),
    ...(told.length < lines.length
      ? [`  (${lines.length - told.length} earlier lines left out, no fault among them)`]
      : []),
    ...told.map(({ record, text }) => `  ${(record.atUs / SECOND).toFixed(3).padStart(7)} s  ${text}`),
  ];
}

function textOf({ kind, host, text }: TraceRecord, key: string): string {
  const name = nodeName(host);
  switch (kind) {
    case RECORD.fault: {
      const [, fault, verb, hosts = ''] = /\((\S+)\) (takes effect|ends): hosts? (.*)/.exec(text) ?? [];
      return `${fault} ${verb === 'ends' ? 'ends on' : 'strikes'} ${hosts.replace(/\d+/g, (id) => nodeName(Number(id)))}`;
    }
    case RECORD.crash:
      return text === 'power lost' ? `${name} loses power` : '';
    case RECORD.log:
      return ROUTINE.test(text) ? '' : `${name} logs: ${text.replace(/^\w+: /, '')}`;
    case RECORD.note:
      return key !== '' && text.includes(` ${key} `) ? `${name} ${text}` : '';
    default:
      return '';
  }
}
