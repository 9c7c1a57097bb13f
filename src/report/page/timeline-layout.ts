import type { TraceModel, TraceSpan } from '../trace-model.ts';

/** A stretch in which nothing begins or ends, drawn shorter than it is. */
export interface Fold {
  readonly fromUs: number;
  readonly toUs: number;
}

export interface Scale {
  /** Where a moment lies, from 0 to 1. */
  shareOf(atUs: number): number;
  readonly folds: readonly Fold[];
}

/** No stretch between two moments takes more of the width than this, unless there are too few to fill it. */
const STRETCH_SHARE_MAX = 0.1;

/** Time runs evenly, except that long idle stretches between the given moments are folded. */
export function foldedScale(momentsUs: readonly number[], endUs: number): Scale {
  const edges = [...new Set([0, ...momentsUs.filter((us) => us > 0 && us < endUs), endUs])].sort(
    (one, other) => one - other,
  );
  const gaps = edges.slice(1).map((us, index) => us - edges[index]!);
  const totalWith = (capUs: number) => gaps.reduce((sum, gap) => sum + Math.min(gap, capUs), 0);
  const share = Math.max(STRETCH_SHARE_MAX, 1.8 / gaps.length);
  let capUs = endUs;
  while (capUs > 100 && capUs > totalWith(capUs) * share) capUs *= 0.8;
  // A fold that saves little only makes the picture harder to read.
  const widths = gaps.map((gap) => (gap > 2 * capUs ? capUs : gap));
  const total = widths.reduce((sum, width) => sum + width, 0);
  const starts = [0];
  for (const width of widths) starts.push(starts.at(-1)! + width);
  return {
    shareOf(atUs) {
      const us = Math.max(0, Math.min(atUs, endUs));
      const at = Math.min(
        gaps.length - 1,
        edges.findLastIndex((edge) => edge <= us),
      );
      return (starts[at]! + ((us - edges[at]!) / gaps[at]!) * widths[at]!) / total;
    },
    folds: gaps.flatMap((gap, at) => (widths[at]! < gap ? [{ fromUs: edges[at]!, toUs: edges[at + 1]! }] : [])),
  };
}

export interface Bar {
  readonly span: TraceSpan;
  readonly label: string;
  readonly x: number;
  readonly width: number;
  /** A name that does not fit into its bar stands beside it, where there is room. */
  readonly labelAt: 'inside' | 'right' | 'left' | 'nowhere';
}

export interface Lane {
  readonly label: string;
  readonly bars: readonly Bar[];
}

/** The mean width of a letter of the names, in the drawing's units. */
export const LETTER = 6.1;
const ROWS_MAX = 6;

export function placedBar(span: TraceSpan, label: string, place: (us: number) => number): Bar {
  const x = place(span.fromUs);
  const width = Math.max(3, place(span.toUs) - x);
  return { span, label, x, width, labelAt: label.length * LETTER + 6 <= width ? 'inside' : 'nowhere' };
}

/** From top to bottom: what was done to the system, how its servers stood, and what its operators saw and did. */
export function lanesOf(trace: TraceModel, endUs: number, place: (us: number) => number): Lane[] {
  const nameOf = (host: number) => trace.hosts.find((each) => each.host === host)?.name ?? '';
  const barsOf = (kinds: readonly TraceSpan['kind'][]): Bar[] =>
    trace.spans
      .filter(({ kind, fromUs }) => kinds.includes(kind) && fromUs <= endUs)
      .sort((one, other) => one.fromUs - other.fromUs)
      .map((span) => {
        const { kind, name, detail, host } = span;
        const label =
          kind === 'fault' ? `${detail.split(':')[0]} ${nameOf(host)}`.trim() : kind === 'pending' ? 'pending' : name;
        return placedBar(span, label, place);
      });
  const ofServers = barsOf(['view', 'down']);
  return [
    ...packed('faults', barsOf(['fault']), place(endUs)),
    ...trace.hosts.map(({ host, name }) => ({ label: name, bars: ofServers.filter(({ span }) => span.host === host) })),
    ...packed('alerts', barsOf(['pending', 'alert']), place(endUs)),
    ...packed('operator', barsOf(['command']), place(endUs)),
  ].filter(({ bars }) => bars.length > 0);
}

/** As few rows as hold the bars with their names. The last row takes what is left, without names. */
export function packed(label: string, bars: readonly Bar[], rightEdge: number, rowsMax = ROWS_MAX): Lane[] {
  const rows: { bars: Bar[]; endX: number }[] = [];
  for (const plain of bars) {
    const extra = plain.labelAt === 'inside' || plain.span.kind === 'pending' ? 0 : plain.label.length * LETTER + 8;
    const isLeft = plain.x + plain.width + extra > rightEdge;
    const bar: Bar = extra === 0 ? plain : { ...plain, labelAt: isLeft ? 'left' : 'right' };
    const [fromX, endX] = isLeft ? [bar.x - extra, bar.x + bar.width] : [bar.x, bar.x + bar.width + extra];
    const free = rows.find((row) => row.endX <= fromX + 0.5);
    if (free !== undefined) Object.assign(free, { bars: [...free.bars, bar], endX });
    else if (rows.length < rowsMax) rows.push({ bars: [bar], endX });
    else rows.at(-1)?.bars.push(plain);
  }
  return rows.map((row, index) => ({ label: index === 0 ? label : '', bars: row.bars }));
}
