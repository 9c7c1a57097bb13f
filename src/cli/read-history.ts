import { readHistory } from '../engine/histories/formats/history-file.ts';
import type { Reading, RecordedHistory } from '../engine/histories/formats/history-record.ts';
import { InputError } from '../plan/input/diagnostics.ts';
import { readLines } from '../plan/input/text.ts';

/** Reads a history file of any format and size. Throws errors of the user with the place of each mistake. */
export function readHistoryFile(
  file: string,
  reading?: Reading,
  lines: Iterable<string> = readLines(file, 'history'),
): RecordedHistory {
  const read = readHistory(lines, reading);
  if (read.kind === 'history') return read;
  throw new InputError(
    read.mistakes.map((mistake) => ({ file, ...mistake, line: Math.max(1, mistake.line), path: '' })),
  );
}

/** The first line of a file, and all its lines. The file may be a pipe, which can be read only once. */
export function peekLines(file: string): [first: string, all: Iterable<string>] {
  const rest = readLines(file, 'history');
  const first: string = rest.next().value ?? '';
  function* all(): Generator<string> {
    yield first;
    yield* rest;
  }
  return [first, all()];
}
