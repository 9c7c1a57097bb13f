import type { IncidentEvent } from '../incident-model.ts';
import type { ReportIncident } from '../model.ts';
import type { TraceSpan } from '../trace-model.ts';
import { ROW, Span } from './timeline.tsx';
import { packed, placedBar } from './timeline-layout.ts';
import { clockOf, durationOf } from './words.ts';

const [WIDTH, LEFT, RIGHT, TICKS] = [900, 70, 888, 6];
/** A target that lies further off would leave the events no room. */
const TARGET_FACTOR_MAX = 2;

/** The events from the first fault on, on an even scale, so that the recovery can be compared with its target. */
export function IncidentChart({ incident: { events, beganUs, targetUs } }: { incident: ReportIncident }) {
  const drawn = events.filter(({ kind }) => kind !== 'prepare' && kind !== 'cleared');
  const fromUs = drawn[0]?.atUs ?? 0;
  const lastUs = Math.max(...drawn.map(({ atUs, untilUs = 0, kind }) => (kind === 'alert' ? atUs : untilUs || atUs)));
  if (!(lastUs > fromUs)) return null;
  const dueUs = beganUs === undefined || targetUs === 0 ? Infinity : beganUs + targetUs;
  const hasTarget = dueUs - fromUs <= TARGET_FACTOR_MAX * (lastUs - fromUs);
  const lengthUs = 1.05 * (Math.max(lastUs, hasTarget ? dueUs : 0) - fromUs);
  const place = (us: number): number => LEFT + Math.min(1, (us - fromUs) / lengthUs) * (RIGHT - LEFT);
  const bar = (kind: TraceSpan['kind'], name: string, atUs: number, toUs: number) =>
    placedBar({ kind, name, detail: '', host: -1, fromUs: atUs, toUs }, name, place);
  const of = (...kinds: IncidentEvent['kind'][]) => drawn.filter(({ kind }) => kinds.includes(kind));
  const rows = {
    faults: of('fault').map(({ text, atUs }) => bar('fault', text, atUs, atUs)),
    alerts: of('alert').map(({ text, atUs, untilUs = Infinity }) => bar('alert', text, atUs, untilUs)),
    operator: of('diagnose', 'resolve', 'command').map((each) => bar('command', each.text, each.atUs, each.untilUs!)),
    recovery: of('recovered').map(({ atUs }) => bar('view', durationOf(atUs - beganUs!), beganUs!, atUs)),
    target: hasTarget ? [bar('down', durationOf(targetUs), beganUs!, dueUs)] : [],
    failure: of('FAILED').map(({ atUs }) => bar('fault', 'failed', atUs, atUs)),
  };
  const lanes = Object.entries(rows).flatMap(([label, bars]) => packed(label, bars, RIGHT));
  const bottom = lanes.length * ROW + 4;
  return (
    <div class="scroll">
      <svg class="timeline" viewBox={`0 0 ${WIDTH} ${bottom + 18}`} role="img" aria-label="Timeline of the incident">
        {lanes.map(({ label, bars }, row) => (
          <g key={row}>
            <text x="0" y={row * ROW + 13}>
              {label}
            </text>
            {bars.map((each, index) => (
              <Span key={index} bar={each} y={row * ROW} onShow={() => {}} />
            ))}
          </g>
        ))}
        <g class="axis">
          <line x1={LEFT} x2={RIGHT} y1={bottom} y2={bottom} class="rule" />
          {Array.from({ length: TICKS }, (_, tick) => fromUs + (tick * lengthUs) / TICKS).map((us) => (
            <text key={us} x={place(us)} y={bottom + 13} text-anchor="middle">
              {clockOf(us)}
            </text>
          ))}
        </g>
      </svg>
    </div>
  );
}
