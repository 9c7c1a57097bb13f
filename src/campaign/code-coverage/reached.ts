/** In a worker: the places of binaries that its runs have reached. */

import { appendFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isExpected } from '../../plan/expected.ts';
import { writeUnmasked } from '../../plan/input/write-file.ts';
import type { RunResult } from '../../plan/result.ts';
import { countsAsTried } from '../../plan/tried.ts';

/** Names the folder in which each worker leaves a file, with a {@link RunNews} on each line. */
export const FOLDER_VARIABLE = 'FIREDRILL_BINARY_COVERAGE';

export interface RunNews {
  readonly atMs: number;
  /** Tells a second run of a plan from a further run. */
  readonly traceHash: string;
  /** The run has failed before its data was read back. */
  readonly isCutShort: boolean;
  /** By the key of a binary, the places that the worker had not reached before. */
  readonly places: Readonly<Record<string, readonly number[]>>;
}

/** The same as it travels with a result. What JaCoCo's agents have sent is in base64. */
export interface SentNews extends RunNews {
  readonly jacoco: string;
}

type Reached = Map<string, { readonly places: Set<number>; reported: number }>;

interface Collected {
  binaries?: Reached | undefined;
  readonly jacocoData: Map<object, Uint8Array>;
}

/** The command's copy of firedrill reports what the config's copy collects, and the two may differ. */
const shared = globalThis as unknown as Record<symbol, Collected | undefined>;
const collected: Collected = (shared[Symbol.for('firedrill.reached')] ??= { jacocoData: new Map() });
const { jacocoData } = collected;
/** A worker behind a queue may serve one gate after another. */
let gate: { readonly name: string; readonly reached: Reached } | undefined;

/** Begins to collect if the parent has named a folder. Returns what to call after each run. */
export function collectReached(): (traceHash: string) => void {
  const folder = process.env[FOLDER_VARIABLE];
  if (folder === undefined) return () => {};
  collected.binaries = new Map();
  return (traceHash) => saveNews(folder, takeNews(traceHash, false));
}

/** Collects during the next run if it is one of a gate's candidate. Returns what to call after it. */
export function collectFor(name: string | undefined): ((result: RunResult) => SentNews) | undefined {
  if (name === undefined) {
    if (gate !== undefined) collected.binaries = undefined;
    return undefined;
  }
  if (gate?.name !== name) gate = { name, reached: new Map() };
  collected.binaries = gate.reached;
  return (result) => {
    // A worker does not know which failures are accepted. Any other fails a gate by itself.
    const mayBeAccepted = result.verdict === 'failed' && !isExpected(result);
    return takeNews(result.traceHash, mayBeAccepted && !countsAsTried({ ...result, isAccepted: true }));
  };
}

function takeNews(traceHash: string, isCutShort: boolean): SentNews {
  const places: Record<string, number[]> = {};
  for (const [key, binary] of collected.binaries!) {
    places[key] = [...binary.places].slice(binary.reported);
    // A later run must be able to report these places too.
    if (isCutShort) for (const place of places[key]) binary.places.delete(place);
    binary.reported = binary.places.size;
  }
  // Pieces of JaCoCo's format can simply be joined.
  const jacoco = Buffer.concat([...jacocoData.values()]).toString('base64');
  jacocoData.clear();
  return { atMs: Date.now(), traceHash, isCutShort, places, jacoco };
}

export function saveNews(folder: string, { jacoco, ...news }: SentNews): void {
  if (jacoco !== '') writeUnmasked(join(folder, `${basename(news.traceHash)}.exec`), Buffer.from(jacoco, 'base64'));
  appendFileSync(join(folder, `${process.pid}.jsonl`), `${JSON.stringify(news)}\n`);
}

/** The set to which a run adds what it reaches. Undefined unless coverage is collected. */
export function reachedIn(key: string): Set<number> | undefined {
  const { binaries } = collected;
  if (binaries?.has(key) === false) binaries.set(key, { places: new Set(), reported: 0 });
  return binaries?.get(key)?.places;
}

/** Each answer of a JVM's agent includes its earlier ones. */
export function keepJacocoData(jvm: object, bytes: Uint8Array): void {
  if (collected.binaries !== undefined) jacocoData.set(jvm, bytes);
}
