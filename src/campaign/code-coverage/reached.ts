/** In a worker: the places of binaries that its runs have reached. */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeUnmasked } from '../../plan/input/write-file.ts';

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

let binaries: Map<string, { readonly places: Set<number>; reported: number }> | undefined;
const jacocoData = new Map<object, Uint8Array>();

/** Begins to collect if the parent has asked for that. Returns what to call after each run. */
export function collectReached(): (traceHash: string, isCutShort?: boolean) => void {
  const folder = process.env[FOLDER_VARIABLE];
  if (folder === undefined) return () => {};
  binaries = new Map();
  return (traceHash, isCutShort = false) => {
    const places: Record<string, number[]> = {};
    for (const [key, binary] of binaries!) {
      places[key] = [...binary.places].slice(binary.reported);
      // A later run must be able to report these places too.
      if (isCutShort) for (const place of places[key]) binary.places.delete(place);
      binary.reported = binary.places.size;
    }
    // Pieces of JaCoCo's format can simply be joined.
    if (jacocoData.size > 0) writeUnmasked(join(folder, `${traceHash}.exec`), Buffer.concat([...jacocoData.values()]));
    jacocoData.clear();
    const news: RunNews = { atMs: Date.now(), traceHash, isCutShort, places };
    appendFileSync(join(folder, `${process.pid}.jsonl`), `${JSON.stringify(news)}\n`);
  };
}

/** The set to which a run adds what it reaches. Undefined unless coverage is collected. */
export function reachedIn(key: string): Set<number> | undefined {
  if (binaries?.has(key) === false) binaries.set(key, { places: new Set(), reported: 0 });
  return binaries?.get(key)?.places;
}

/** Each answer of a JVM's agent includes its earlier ones. */
export function keepJacocoData(jvm: object, bytes: Uint8Array): void {
  if (binaries !== undefined) jacocoData.set(jvm, bytes);
}
