/** Reads a recorded history of any format: the first line that is not blank says which one it is. */

import { jepsenEdnReader, jepsenLinesReader } from './history-jepsen.ts';
import { jsonReader } from './history-json.ts';
import { fault, type HistoryReader, type Reading, type RecordedHistory, type Report } from './history-record.ts';

/** What is wrong with a history: `line` counts from 1 and is 0 when the whole text is meant. */
export interface HistoryMistake {
  readonly line: number;
  readonly column: number;
  readonly problem: string;
  readonly remedy: string;
}

/** A file with more mistakes is something else than a history. */
const MISTAKES_MAX = 100;

/** Reads a history line by line, so that its text need not fit into memory. */
export function readHistory(
  lines: Iterable<string>,
  reading: Reading = { failedCas: 'no-effect' },
): RecordedHistory | { readonly kind: 'malformed'; readonly mistakes: readonly HistoryMistake[] } {
  const mistakes: HistoryMistake[] = [];
  let number = 0;
  const report: Report = (found) => {
    if (found === undefined || mistakes.length >= MISTAKES_MAX) return;
    mistakes.push({
      line: found.line ?? number,
      column: found.column ?? 1,
      problem: found.problem,
      remedy: found.remedy,
    });
  };
  let reader: HistoryReader | undefined;
  for (const line of lines) {
    number += 1;
    const content = line.trimEnd();
    if (content === '') continue;
    reader ??= readerFor(content.trimStart(), reading, report);
    reader.line(content, number);
    if (mistakes.length >= MISTAKES_MAX) break;
  }
  number = 0;
  const history = reader?.end();
  if (mistakes.length === 0) {
    if (history !== undefined && history.operations.length > 0) return history;
    report(
      fault(
        'no operation to check',
        'give a history with at least one operation that completed or may have taken effect',
      ),
    );
  }
  return { kind: 'malformed', mistakes: mistakes.sort((a, b) => a.line - b.line || a.column - b.column) };
}

function readerFor(line: string, reading: Reading, report: Report): HistoryReader {
  if (/^\{\s*("|$)/.test(line)) return jsonReader(report);
  return /^[[(]?\s*($|;|(#[\w.]+\s*)?\{)/.test(line)
    ? jepsenEdnReader(reading, report)
    : jepsenLinesReader(reading, report);
}
