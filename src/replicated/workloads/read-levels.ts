/** The reads that clients send at the workload's `readLevels`, beside their usual operations. */
import type { Attempt, WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import { isOk, returnOf } from '../../engine/histories/workloads/attempt.ts';
import type { WorkloadKind } from '../../engine/histories/workloads/check.ts';
import { readLevelsOf } from '../../engine/histories/workloads/read-levels.ts';
import type { Stream } from '../../sim/random.ts';
import { MS, type Us } from '../../sim/time.ts';
import { positionAfter, type Script, type Steps } from './script.ts';

/** One turn in so many reads at a level. */
const TURN_ODDS = 4;
/** Only an empty page shows where a node's log ends. */
const PAGES_MAX = 3;

interface Working {
  readonly workload: WorkloadKind;
  readonly script: Script;
  readonly writes: readonly Attempt[];
}

/** A workload without levels draws nothing here, so its seeds do not depend on this file. */
export function turnAtLevel(clients: Working, draw: Stream, nowUs: Us): Steps | undefined {
  const levels = Object.entries(readLevelsOf(clients.workload));
  if (levels.length === 0 || !draw.chance(1, TURN_ODDS)) return undefined;
  const [level, { linearizable, staleMs }] = draw.pick(levels);
  const { writes, script } = clients;
  const recent = writes.at(-draw.pick(linearizable ? [1] : [1, 3, 10]));
  // A node that lacks a newer write than this one may still be within its bound.
  const due = staleMs === undefined ? undefined : writes.findLast((each) => returnOf(each) < nowUs - staleMs * MS);
  const write = due ?? recent;
  const input = write && script.readOf?.(write);
  return input && (input.op === 'get' && !linearizable ? readTwice : readPages)(atLevel(input, level));
}

/** For clients that keep reading: the same read, at any of the levels or at none. */
export function atAnyLevel(workload: WorkloadKind, input: WorkloadInput, draw: Stream): WorkloadInput {
  const names = Object.keys(readLevelsOf(workload));
  return names.length === 0 || draw.chance(1, names.length + 1) ? input : atLevel(input, draw.pick(names));
}

const atLevel = (input: WorkloadInput, level: string): WorkloadInput => ({ ...input, level }) as WorkloadInput;

/** A key is seldom read again on the same node by chance, and only that can show a read that goes back. */
function* readTwice(input: WorkloadInput): Steps {
  if (isOk(yield input)) yield input;
}

function* readPages(first: WorkloadInput): Steps {
  let input = first;
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const read = yield input;
    if (input.op !== 'read' || !isOk(read) || positionAfter(read, input.from) === input.from) return;
    input = { ...input, from: positionAfter(read, input.from) };
  }
}
