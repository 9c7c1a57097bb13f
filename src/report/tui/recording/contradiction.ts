import type { ClientOperation } from '../../clients/history.ts';
import type { Recording } from './recording.ts';
import { FLAG } from './words.ts';

/** By their rows, the answers to the operations that contradict each other. */
export function contradictingRows(run: Recording): Map<number, ClientOperation> {
  const rows = new Map<number, ClientOperation>();
  for (const operation of run.facts.contradiction ?? []) {
    const { endUs, client } = operation;
    for (let row = run.rowAtTime(endUs); row >= run.firstRow && run.timeAt(row) === endUs; row--) {
      const { host, flags } = run.row(row);
      if (rows.has(row) || run.layout.parts.hosts[host]?.name !== client || (flags & FLAG.answer) === 0) continue;
      rows.set(row, operation);
      break;
    }
  }
  return rows;
}
