import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { durationText } from '../clients/duration.ts';
import type { IncidentEvent } from '../incident-model.ts';
import type { ReportIncident } from '../model.ts';
import type { TraceSpan } from '../trace-model.ts';
import { addressOf } from './route.ts';
import { ROW, Span } from './timeline.tsx';
import { type Bar, LETTER, packed, placedBar } from './timeline-layout.ts';
import { clockOf } from './words.ts';

const [WIDTH_MAX, LEFT, MARGIN, TICK_WIDTH] = [900, 70, 12, 110];
/** A target that lies further off would leave the events no room, so its bar ends at the edge. */
const TARGET_FACTOR_MAX = 2;

/** The events from the first fault on, on an even scale. Each bar keeps the place of its event among all events. */
function layoutOf({ events, beganUs, targetUs, outageUs = 0, outageFromUs }: ReportIncident, right: number) {
  const drawn = events.filter(({ kind }) => kind !== 'prepare' && kind !== 'cleared');
  const fromUs = drawn[0]?.atUs ?? 0;
  const ends = drawn.map(({ atUs, untilUs = 0, kind }) => (kind === 'alert' ? atUs : untilUs || atUs));
  const lastUs = Math.max(...ends, (outageFromUs ?? 0) + outageUs);
  if (drawn.length === 0 || !(lastUs > fromUs)) return undefined;
  // A cluster that recovers by itself has the same target after each fault.
  const targetFromUs = beganUs ?? fromUs;
  const dueUs = targetFromUs + targetUs;
  const isNear = dueUs - fromUs <= TARGET_FACTOR_MAX * (lastUs - fromUs);
  const lengthUs = 1.05 * (Math.max(lastUs, isNear ? dueUs : 0) - fromUs);
  const place = (us: number): number => LEFT + Math.min(1, (us - fromUs) / lengthUs) * (right - LEFT);
  const eventOf = new Map<TraceSpan, number>();
  const bar = (kind: TraceSpan['kind'], name: string, atUs: number, toUs: number, event?: IncidentEvent): Bar => {
    const span = { kind, name, detail: '', host: -1, fromUs: atUs, toUs };
    if (event !== undefined) eventOf.set(span, events.indexOf(event));
    const most = Math.floor((right - LEFT) / 2 / LETTER);
    return placedBar(span, name.length > most ? `${name.slice(0, most - 1)}…` : name, place);
  };
  const of = (...kinds: IncidentEvent['kind'][]) => drawn.filter(({ kind }) => kinds.includes(kind));
  const command = (each: IncidentEvent): Bar => bar('command', each.text, each.atUs, each.untilUs!, each);
  const rows = {
    faults: of('fault').map((each) => bar('fault', each.text, each.atUs, each.atUs, each)),
    alerts: of('alert').map((each) => bar('alert', each.text, each.atUs, each.untilUs ?? Infinity, each)),
    diagnosis: of('diagnose', 'command').map(command),
    repair: of('resolve').map(command),
    'no service': outageFromUs ? [bar('down', durationText(outageUs), outageFromUs, outageFromUs + outageUs)] : [],
    recovery: of('recovered').map((each) => bar('view', durationText(each.atUs - beganUs!), beganUs!, each.atUs, each)),
    target: targetUs > 0 ? [bar('down', `${durationText(targetUs)}${isNear ? '' : ' →'}`, targetFromUs, dueUs)] : [],
    failure: of('FAILED').map((each) => bar('fault', 'failed', each.atUs, each.atUs, each)),
  };
  // The repair is what a scenario tests, so each of its steps gets its name.
  const lanes = Object.entries(rows).flatMap(([label, bars]) =>
    packed(label, bars, right, label === 'repair' ? Infinity : undefined),
  );
  const count = Math.max(2, Math.floor((right - LEFT) / TICK_WIDTH));
  const ticks = Array.from({ length: count }, (_, tick) => fromUs + (tick * lengthUs) / count);
  return { lanes, ticks, place, eventOf };
}

/** It is drawn for the width of the screen. `number` is that of the incident. */
export function IncidentChart({ incident, number }: { incident: ReportIncident; number: number }) {
  const box = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(WIDTH_MAX);
  useLayoutEffect(() => {
    const measure = () => setWidth(Math.min(WIDTH_MAX, box.current?.clientWidth || WIDTH_MAX));
    measure();
    addEventListener('resize', measure);
    return () => removeEventListener('resize', measure);
  }, []);
  const layout = layoutOf(incident, width - MARGIN);
  if (layout === undefined) return null;
  const { lanes, ticks, place, eventOf } = layout;
  const bottom = lanes.length * ROW + 4;
  return (
    <div ref={box}>
      <svg class="timeline of-incident" viewBox={`0 0 ${width} ${bottom + 18}`} aria-label="Timeline of the incident">
        {lanes.map(({ label, bars }, row) => (
          <g key={row}>
            <text x="0" y={row * ROW + 13}>
              {label}
            </text>
            {bars.map((bar, index) => {
              const event = eventOf.get(bar.span);
              const drawn = <Span key={index} bar={bar} y={row * ROW} onShow={() => {}} />;
              if (event === undefined) return drawn;
              return (
                <a key={index} href={addressOf({ view: 'incident', number, event })}>
                  {drawn}
                </a>
              );
            })}
          </g>
        ))}
        <g class="axis">
          <line x1={LEFT} x2={width - MARGIN} y1={bottom} y2={bottom} class="rule" />
          {ticks.map((us) => (
            <text key={us} x={place(us)} y={bottom + 13} text-anchor="middle">
              {clockOf(us)}
            </text>
          ))}
        </g>
      </svg>
    </div>
  );
}
