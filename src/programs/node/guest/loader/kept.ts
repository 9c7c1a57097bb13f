import { life } from '../runtime/life.ts';
import { fileAt, type Loose, type SourceFile, sources } from './files.ts';

/**
 * The packages that a definition lists under `keep` are evaluated once for a realm, and not once for each life. Recorded
 * runs keep nothing, so they are the cold replays against which the others are checked.
 */

/** What is needed of an ES module's record. */
interface Imported {
  readonly id: string;
  readonly state?: string;
  readonly failure?: unknown;
  readonly requested?: readonly Imported[];
}

export class Kept {
  readonly modules = new Map<string, Loose>();
  readonly records = new Map<string, Imported>();

  /** Takes the listed packages from what a life has loaded, with all installed modules that they have loaded. */
  harvest(cache: Readonly<Record<string, Loose>>, records: ReadonlyMap<string, Imported>): void {
    const isNew = (id: string) => !this.modules.has(id) && !this.records.has(id);
    const ids = new Set([...Object.keys(cache), ...records.keys()].filter((id) => isNew(id) && sources.isKept(id)));
    for (const id of ids) {
      const [module, record] = [cache[id], records.get(id)];
      // The life ended while this was loading, or loading it failed.
      if (module?.loaded === false || record?.failure || (record?.state ?? 'done') !== 'done') return;
      for (const { id: other } of [...(module?.children ?? []), ...(record?.requested ?? [])]) {
        if (typeof other === 'string' && isNew(other) && fileAt(other).isInstalled) ids.add(other);
      }
    }
    for (const id of ids) {
      if (cache[id] !== undefined) this.modules.set(id, cache[id]);
      if (records.has(id)) this.records.set(id, records.get(id)!);
    }
    // A kept module must not hold on to the modules of the lives in which it was used.
    for (const module of this.modules.values()) if (module.children?.length > 0) module.children = [];
  }
}

/** Packages read the environment when they load, and hosts with different ones may share a realm. */
const byEnvironment = new Map<string, Kept>();

/** For the present life; null when it loads everything anew. */
export let kept: Kept | null = null;

export function chooseKept(): void {
  const { isRecording, env } = life.host;
  kept = null;
  // A package may remember whether it runs in a child or in a thread.
  if (!sources.keepsPackages || isRecording || life.host.processes.birth !== undefined) return;
  const key = JSON.stringify(env);
  if (!byEnvironment.has(key)) byEnvironment.set(key, new Kept());
  kept = byEnvironment.get(key)!;
}

/**
 * Runs the statements of a module. Time may pass between two readings of a clock, and many packages read one as they load.
 * Where packages are kept, those readings must not count, or a run would depend on which packages were loaded before it.
 */
export function evaluating<Result>(file: SourceFile, run: () => Result): Result {
  const { host } = life;
  if (!sources.keepsPackages || !file.isInstalled || host.isClockHeld) return run();
  host.isClockHeld = true;
  try {
    return run();
  } finally {
    host.isClockHeld = false;
  }
}
