/** Says in words at which system call two runs of a plan first differ. */

import { getSystemErrorName } from 'node:util';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { RunOptions, RunOutcome } from '../../engine/run.ts';
import { attempt } from '../../plan/attempt.ts';
import { quoted } from '../../plan/publishing/knowledge.ts';
import { tieNotice, tiesOf } from '../../plan/tied.ts';
import { CALL_ROW } from '../../sim/call-results.ts';

/** The system calls of a run, as they travel from a worker. */
export interface PackedCalls {
  readonly hosts: readonly string[];
  readonly names: Readonly<Record<number, string>>;
  /** Deflated, in base64. */
  readonly rows: string;
}

const RERUNS = 3;
const ERRNO_MAX = 4_095;

export function packedCalls({ calls }: Pick<RunOutcome, 'calls'>): { calls?: PackedCalls } {
  if (calls === undefined) return {};
  const { rows } = calls.results;
  const names: Record<number, string> = {};
  for (let at = CALL_ROW.call; at < rows.length; at += CALL_ROW.words)
    names[rows[at]!] ??= calls.results.nameOf(rows[at]!);
  return { calls: { hosts: calls.hosts, names, rows: deflateRawSync(rows, { level: 1 }).toString('base64') } };
}

const rowsOf = ({ rows }: PackedCalls): Int32Array =>
  new Int32Array(Uint8Array.from(inflateRawSync(Buffer.from(rows, 'base64'))).buffer);

function callText({ hosts, names }: PackedCalls, rows: Int32Array, index: number): string {
  const row = rows.subarray(index * CALL_ROW.words, (index + 1) * CALL_ROW.words);
  if (row.length === 0) return 'has ended';
  let atUs = 0;
  for (let at = CALL_ROW.afterUs; at <= index * CALL_ROW.words; at += CALL_ROW.words) atUs += rows[at]!;
  const result = row[CALL_ROW.result]!;
  const isError = result < 0 && result >= -ERRNO_MAX;
  const ending = isError
    ? `fails with ${attempt(() => getSystemErrorName(result), result)}`
    : `returns ${result >>> 0}`;
  const who = `thread ${row[CALL_ROW.thread]} of ${hosts[row[CALL_ROW.host]!]}`;
  return `at ${(atUs / 1e6).toFixed(6)} s, ${who} calls ${names[row[CALL_ROW.call]!]}, which ${ending}`;
}

interface Compared {
  readonly calls?: PackedCalls | undefined;
  readonly result: Pick<RunOutcome['result'], 'facts'>;
}

/** No lines for runs without Linux programs. */
export function differingCallLines(first: Compared, second: Compared): string[] {
  if (first.calls === undefined || second.calls === undefined) return [];
  const [left, right] = [rowsOf(first.calls), rowsOf(second.calls)];
  const ties = [...new Set([...tiesOf(first.result), ...tiesOf(second.result)])].map(tieNotice);
  const word = (left.length < right.length ? right : left).findIndex((_, at) => left[at] !== right[at]);
  if (word < 0)
    return ['The two runs agree in all system calls that were kept, and differ after the last of them.', ...ties];
  const index = Math.floor(word / CALL_ROW.words);
  const [one, other] = [callText(first.calls, left, index), callText(second.calls, right, index)];
  if (one !== other)
    return [
      `The two runs first differ at system call ${index + 1}:`,
      `  first run: ${one}`,
      `  second run: ${other}`,
      ...ties,
    ];
  return [
    `The two runs first differ at system call ${index + 1}, which has the same result in both: ${one}.`,
    'The difference is in the bytes that were written or sent, or in another event, shortly before that result.',
    ...ties,
  ];
}

/** For a run whose calls are gone: runs its plan a few more times, and compares the lines of their calls. */
export async function differenceInReruns(run: (options: RunOptions) => Promise<unknown>): Promise<string[]> {
  const callsOfRun = async (): Promise<string[]> => {
    const calls: string[] = [];
    await run({ recording: false, onSystemCall: (line) => void calls.push(line) });
    return [...calls, 'the run ends'];
  };
  const shown = (line = ''): string => `  ${line.replace(/".*"/, quoted)}`;
  const first = await callsOfRun();
  for (let count = 0; count < RERUNS; count++) {
    const other = await callsOfRun();
    const at = first.findIndex((line, index) => line !== other[index]);
    if (at >= 0)
      return [`Two runs of this plan first differ at system call ${at + 1}:`, shown(first[at]), shown(other[at])];
  }
  return [`${RERUNS + 1} further runs of this plan made the same system calls.`];
}

/** The same for a replay and the lines of a recording, which lacks its first `leftOut` calls. */
export function differingLineOf(all: readonly string[], leftOut: number, replayed: readonly string[]): string[] {
  // The recordings of earlier releases do not show how threads end.
  const showsEnds = all.some((line) => line.endsWith('+++'));
  const compared = (lines: readonly string[]) => lines.filter((line) => showsEnds || !/(\+\+\+| = \?)$/.test(line));
  const [recorded, rest] = [compared(all), compared(replayed).slice(leftOut)];
  const at = (recorded.length < rest.length ? rest : recorded).findIndex((_, index) => recorded[index] !== rest[index]);
  if (at < 0)
    return [
      'The replay makes the same system calls as the recording, as far as their lines show. A recording does not have their data.',
    ];
  const first =
    leftOut > 0 && at === 0
      ? 'already differ at the first recorded system call, number'
      : 'first differ at system call';
  return [
    `The recording and the replay ${first} ${leftOut + at + 1}:`,
    `  recording: ${recorded[at] ?? 'has ended'}`,
    `  replay:    ${rest[at] ?? 'has ended'}`,
  ];
}
