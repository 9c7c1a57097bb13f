import { readHistory } from '../../engine/histories/formats/history-file.ts';
import type { Reading, RecordedHistory } from '../../engine/histories/formats/history-record.ts';
import { InputError } from '../../plan/input/diagnostics.ts';
import { readLines } from '../../plan/input/text.ts';

/** Reads a history file of any format and size. Throws errors of the user with the place of each mistake. */
export function readHistoryFile(file: string, reading?: Reading): RecordedHistory {
  const read = readHistory(readLines(file, 'history'), reading);
  if (read.kind === 'history') return read;
  throw new InputError(
    read.mistakes.map((mistake) => ({ file, ...mistake, line: Math.max(1, mistake.line), path: '' })),
  );
}
