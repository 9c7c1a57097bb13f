import type { ClientOperation } from '../../clients/history.ts';
import { cell, cellText, clip, type Line, line, ruled } from '../line.ts';
import { wrapped } from './lower.ts';

/** The operations that contradict each other. Their bars show which overlap, and not how long they took. */
export function operationLines(operations: readonly ClientOperation[], height: number, width: number): Line[] {
  if (operations.length === 0) return [];
  // An answer in the microsecond of its call still needs a cell of its own.
  const endOf = ({ callUs, endUs, ending }: ClientOperation): number =>
    ending === 'unknown' ? Infinity : Math.max(endUs, callUs + 0.5);
  const edges = [...new Set(operations.flatMap((each) => [each.callUs, endOf(each)]))].sort(
    (one, other) => one - other,
  );
  const step = Math.max(1, Math.min(4, Math.floor(width / 5 / edges.length)));
  const nameWidth = Math.max(...operations.map(({ client }) => client.length));
  const linesOf = (operation: ClientOperation, wraps: boolean): Line[] => {
    const { client, callUs, ending, number, text } = operation;
    const [from, to] = [edges.indexOf(callUs) * step, edges.indexOf(endOf(operation)) * step];
    const [fill, end] = ending === 'unknown' ? ['.', '?'] : ['=', ']'];
    const name = ` ${cell(cellText(client), nameWidth)} `;
    const bar = `${' '.repeat(from)}[${fill.repeat(to - from - 1)}${end}`.padEnd((edges.length - 1) * step + 2);
    const indent = name.length + bar.length;
    const words = cellText(`#${number} ${text}`);
    const [first = '', ...rest] = wraps ? wrapped(words, Math.max(20, width - indent)) : [words];
    return [
      [...line(name), ...line(bar, 'bad'), ...line(first)],
      ...rest.map((each) => line(' '.repeat(indent) + each)),
    ];
  };
  const whole = operations.flatMap((each) => linesOf(each, true));
  const lines = whole.length <= height - 2 ? whole : operations.flatMap((each) => linesOf(each, false));
  const title =
    operations.length > 1 ? 'operations that contradict each other' : 'the operation that the check rejects';
  return [ruled(title, width), ...clip(lines, height - 2), ruled('steps', width)];
}
