/** Where the bars of operations lie. As in Porcupine, the axis keeps the order of calls and answers, and not their distances. */

import { type ClientOperation, isContradicting, numberedText } from '../clients/history.ts';
import { LETTER } from './timeline-layout.ts';

const LABEL_MAX = 34;
const OVERLAPPING_MAX = 12;
/** The least room between two moments, and that of a pause in which no shown operation begins or ends. */
const [STEP, PAUSE] = [7, 64];
const PAUSE_US_MIN = 20_000;

export interface OperationBar {
  readonly operation: ClientOperation;
  readonly row: number;
  readonly x: number;
  readonly width: number;
}

export interface Pause {
  readonly fromUs: number;
  readonly toUs: number;
}

export interface BarLayout {
  readonly bars: readonly OperationBar[];
  /** The client of each row. One with several operations under way has several rows. */
  readonly rows: readonly string[];
  readonly pauses: readonly Pause[];
  readonly fromUs: number;
  readonly toUs: number;
  place(us: number): number;
}

/** The request and its outcome, each cut to so many letters. */
export function labelOf(operation: ClientOperation, letters = LABEL_MAX): string[] {
  const [text = '', ...outcome] = operation.label ?? [operation.text];
  const parts = [numberedText({ ...operation, text }), ...outcome];
  return parts.map((part) => (part.length > letters ? `${part.slice(0, letters - 1)}…` : part));
}

/** The operations that contradict each other, and some that were under way at the same time. */
export function aroundContradiction(all: readonly ClientOperation[]): ClientOperation[] {
  const marked = all.filter(isContradicting);
  const beside = marked.flatMap(({ callUs, endUs }) =>
    all
      .filter((each) => !isContradicting(each) && each.callUs < endUs && each.endUs > callUs)
      .slice(0, Math.floor(OVERLAPPING_MAX / marked.length)),
  );
  return all.filter((each) => isContradicting(each) || beside.includes(each));
}

const endOf = ({ callUs, endUs }: ClientOperation): number => Math.max(endUs, callUs + 0.5);

function rowsOf(operations: readonly ClientOperation[]): ClientOperation[][] {
  const rows: ClientOperation[][] = [];
  for (const each of operations) {
    const free = rows.find((row) => row[0]!.client === each.client && endOf(row.at(-1)!) <= each.callUs);
    if (free === undefined) rows.push([each]);
    else free.push(each);
  }
  const keyOf = (row: ClientOperation[]): string => row[0]!.client.padStart(64);
  return rows.sort((one, other) => Number(keyOf(one) > keyOf(other)) - Number(keyOf(one) < keyOf(other)));
}

/** The bars of `labelled` get room for their words, even if the drawing then ends beyond `right`. */
export function barLayout(
  operations: readonly ClientOperation[],
  labelled: readonly ClientOperation[],
  left: number,
  right: number,
): BarLayout {
  const edges = [...new Set(operations.flatMap((each) => [each.callUs, endOf(each)]))].sort(
    (one, other) => one - other,
  );
  const [firstUs, lastUs] = [labelled[0]!.callUs, Math.max(...labelled.map(endOf))];
  const xs = [0];
  const pauses: Pause[] = [];
  for (const [at, toUs] of edges.slice(1).entries()) {
    const fromUs = edges[at]!;
    const isPause = toUs - fromUs >= PAUSE_US_MIN && fromUs >= firstUs && toUs <= lastUs;
    if (isPause) pauses.push({ fromUs, toUs });
    const needs = labelled
      .filter((each) => endOf(each) === toUs)
      .map(
        (each) =>
          xs[edges.indexOf(each.callUs)]! + 18 + LETTER * Math.max(...labelOf(each).map(({ length }) => length)),
      );
    xs.push(Math.max(xs[at]! + (isPause ? PAUSE : STEP), ...needs));
  }
  // Spare room goes to the pauses, in which the faults are.
  const spare = Math.max(0, right - left - xs.at(-1)!);
  const pausedUntil = (us: number): number =>
    pauses.reduce((sum, { fromUs, toUs }) => (toUs <= us ? sum + toUs - fromUs : sum), 0);
  const shareAt = (at: number): number =>
    pauses.length === 0 ? xs[at]! / xs.at(-1)! : pausedUntil(edges[at]!) / pausedUntil(Infinity);
  const places = xs.map((x, at) => left + x + spare * shareAt(at));
  const place = (us: number): number => {
    const next = edges.findIndex((edge) => edge > us);
    if (next <= 0) return places.at(next)!;
    const share = (us - edges[next - 1]!) / (edges[next]! - edges[next - 1]!);
    return places[next - 1]! + share * (places[next]! - places[next - 1]!);
  };
  const rows = rowsOf(operations);
  const bars = rows.flatMap((list, row) =>
    list.map((operation) => {
      const x = place(operation.callUs);
      return { operation, row, x, width: place(endOf(operation)) - x };
    }),
  );
  return { bars, rows: rows.map(([first]) => first!.client), pauses, fromUs: edges[0]!, toUs: edges.at(-1)!, place };
}
