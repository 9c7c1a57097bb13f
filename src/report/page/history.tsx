import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type ClientHistory, type ClientOperation, ENDINGS, type Ending, isContradicting } from '../clients/history.ts';
import type { ReportDetail } from '../model.ts';
import { Answers } from './answers.tsx';
import { type Cursor, type Period, periodOfSteps } from './cursor.ts';
import { aroundContradiction } from './history-layout.ts';
import { OperationBars } from './operation-bars.tsx';
import { Section } from './parts.tsx';
import { countOf, grouped, secondsOf } from './words.ts';

/** So many operations are drawn at a time. */
const PAGE = 24;
const ROOM_MIN = 560;
const INTERVALS_MIN = 8;
const MEANINGS: Readonly<Record<Ending, string>> = {
  written: 'acknowledged writes',
  answered: 'other answers',
  'not-done': 'not done',
  unknown: 'unknown outcome',
};

interface HistoryProps {
  readonly detail: ReportDetail;
  readonly history: ClientHistory;
  readonly cursor: Cursor;
  readonly onStep: (step: number) => void;
}

function useRoom() {
  const box = useRef<HTMLDivElement>(null);
  const [room, setRoom] = useState(ROOM_MIN);
  useLayoutEffect(() => {
    const measure = () => setRoom(Math.max(ROOM_MIN, (box.current?.clientWidth ?? 0) - 1));
    measure();
    addEventListener('resize', measure);
    return () => removeEventListener('resize', measure);
  }, []);
  return { box, room };
}

function placeNear(operations: readonly ClientOperation[], atUs: number): number {
  const distances = operations.map(({ callUs }) => Math.abs(callUs - atUs));
  return distances.indexOf(Math.min(...distances));
}

/** The first step with an arrow is where things began to go wrong. In an outage, that is the last acknowledged write. */
function openingUs({ explanation }: ReportDetail, { lastWriteUs }: ClientHistory): number {
  const steps = explanation?.brief?.steps ?? [];
  return (steps.find(({ mark, kind }) => mark !== undefined && kind !== 'fault') ?? steps.at(-1))?.atUs ?? lastWriteUs;
}

/** With the earlier operations that are still under way, whose clients would otherwise seem idle. */
function pageFrom(all: readonly ClientOperation[], from: number): ClientOperation[] {
  return all.slice(0, from + PAGE).filter(({ endUs }, at) => at >= from || endUs > all[from]!.callUs);
}

/** What the clients saw. It opens on the operations that contradict each other, or else on the steps. */
export function History({ detail, history, cursor: { atUs }, onStep }: HistoryProps) {
  const { operations: all } = history;
  const marked = all.filter(isContradicting);
  const { box, room } = useRoom();
  const [centre, setCentre] = useState(marked.length > 0 ? undefined : placeNear(all, openingUs(detail, history)));
  const [said, onSay] = useState('');
  const from = Math.max(0, Math.min((centre ?? 0) - PAGE / 2, all.length - PAGE));
  const shown = centre === undefined ? aroundContradiction(all) : pageFrom(all, from);
  const followedUs = useRef(atUs);
  useLayoutEffect(() => {
    if (centre !== undefined && atUs !== followedUs.current) setCentre(placeNear(all, atUs));
    followedUs.current = atUs;
  }, [atUs]);
  const aimUs = (centre === undefined ? marked.at(-1)! : all[centre]!).callUs;
  const onChoose = ({ number }: ClientOperation): void => {
    const step =
      detail.explanation?.steps.findIndex((each) => number !== undefined && each.operation?.number === number) ?? -1;
    if (step >= 0) onStep(step + 1);
  };
  const ofMarked = marked.length > 1 ? 'Operations that contradict each other' : 'The operation that the check rejects';
  const bars = (
    <Section title={centre === undefined ? ofMarked : `Operations near ${secondsOf(aimUs)}`}>
      <Paging {...{ history, centre, from, setCentre }} />
      <OperationBars
        operations={shown}
        labelled={centre === undefined ? marked : shown}
        {...{ detail, room, aimUs, atUs, onSay, onChoose }}
      />
    </Section>
  );
  const plots = (
    <Plots {...{ detail, history, room, atUs, shown, onSay }} onPick={(us) => setCentre(placeNear(all, us))} />
  );
  return (
    <div class="history" ref={box}>
      {marked.length > 0 ? bars : plots}
      <p class={said === '' ? 'said quiet' : 'said'} role="status">
        {said || 'Point at a bar for its whole text. Click in the plots for the operations of that moment.'}
      </p>
      {marked.length > 0 ? plots : bars}
    </div>
  );
}

function Plots(props: Omit<Parameters<typeof Answers>[0], 'period'>) {
  const { detail, history } = props;
  const [isWhole, setWhole] = useState(false);
  const endUs = history.answers.length * history.intervalUs;
  const [fromUs, toUs] = periodOfSteps(detail) ?? [0, endUs];
  // The counts of a long run are coarse, and a plot needs several of their intervals.
  const slackUs = Math.max(0, INTERVALS_MIN * history.intervalUs - (toUs - fromUs)) / 2;
  const period: Period = isWhole ? [0, endUs] : [Math.max(0, fromUs - slackUs), Math.min(toUs + slackUs, endUs)];
  return (
    <Section title="Answers and latency">
      <Legend history={history} />
      <Answers {...props} period={period} />
      {fromUs === 0 && toUs >= endUs ? null : (
        <label>
          <input type="checkbox" checked={isWhole} onChange={() => setWhole(!isWhole)} /> show the whole run, and not
          only the time of the steps
        </label>
      )}
    </Section>
  );
}

interface PagingProps {
  readonly history: ClientHistory;
  /** The place of the operation in the middle, or undefined while the contradiction is shown. */
  readonly centre: number | undefined;
  readonly from: number;
  readonly setCentre: (place: number | undefined) => void;
}

function Paging({ history: { operations, count }, centre, from, setCentre }: PagingProps) {
  const lastMarked = operations.findLastIndex(isContradicting);
  const button = (label: string, to: number | undefined, isOff = false) => (
    <button type="button" disabled={isOff} onClick={() => setCentre(to)}>
      {label}
    </button>
  );
  if (centre === undefined)
    return (
      <p class="paging quiet">
        {button('Show all operations', lastMarked)} The bars keep their order, but are not to scale. Operations between
        them are left out.
      </p>
    );
  const skipped = operations.slice(from + 1, from + PAGE).reduce((sum, each) => sum + (each.skipped ?? 0), 0);
  return (
    <p class="paging quiet">
      {button('Earlier', Math.max(0, from - PAGE / 2), from === 0)}{' '}
      {button('Later', Math.min(operations.length - 1, from + PAGE * 1.5), from + PAGE >= operations.length)}{' '}
      {lastMarked < 0 ? null : button('Show the contradiction', undefined)} The bars keep their order, but are not to
      scale.{' '}
      {count > operations.length
        ? `This page has the ${grouped(operations.length)} of ${countOf(count, 'operation')} that are nearest to the steps. `
        : ''}
      {skipped > 0 ? <b>Left out between these bars: {grouped(skipped)}.</b> : null}
    </p>
  );
}

function Legend({ history: { answers, lastWriteUs } }: { history: ClientHistory }) {
  return (
    <p class="endings quiet">
      {ENDINGS.map((ending, kind) => (
        <span key={ending} class={ending}>
          {MEANINGS[ending]}: {grouped(answers.reduce((sum, counts) => sum + counts[kind]!, 0))}
        </span>
      ))}
      {lastWriteUs < 0 ? 'No write was acknowledged.' : `Last acknowledged write: ${secondsOf(lastWriteUs)}`}
    </p>
  );
}
