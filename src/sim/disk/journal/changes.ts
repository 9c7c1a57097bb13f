import type { Us } from '../../time.ts';
import type { DiskFile } from '../file.ts';
import type { Sector } from '../sector.ts';
import type { Undone } from '../undone.ts';

/** One atomic entry of the journal. */
export interface Entry {
  readonly file: DiskFile;
  /** Absent if its loss is not worth telling. */
  readonly what?: Undone;
  /** The names that come or go. A folder's name ends in a slash. */
  readonly names: readonly string[];
  /** The pages that it has taken out of the file. */
  readonly taken?: { readonly from: number; readonly until: number; readonly sectors: readonly (Sector | null)[] };
  /** The size that it gives the file. */
  readonly sizeBytes?: number;
  /** Whether its commit makes earlier writes of the file durable. */
  readonly writesBack?: boolean;
  commit(): void;
  /** Undoes in the file what a power loss has taken. */
  undo?(): void;
}

/** An entry that is not durable yet. */
export interface Change extends Entry {
  readonly sequence: number;
  readonly atUs: Us;
  /** Whether it survives only together with the next change. */
  needsNext?: boolean;
}

const asFolder = (name: string): string => (name.endsWith('/') ? name : `${name}/`);
const contains = (folder: string, name: string): boolean => asFolder(name).startsWith(asFolder(folder));

/** Whether a change makes no sense without an earlier one, so that no file system can keep it alone. */
export function buildsOn(later: Change, earlier: Change): boolean {
  if (later.names.length === 0) return earlier.names.length === 0 && later.file === earlier.file;
  return later.names.some((one) => earlier.names.some((other) => contains(one, other) || contains(other, one)));
}

export function changesEntryOf({ names }: Change, folder: string): boolean {
  return names.some((name) => name.slice(0, name.lastIndexOf('/', name.length - 2) + 1) === folder);
}

/** The changes of a folder's entries, also from before it or a folder above it was renamed. */
export function changesIn(changes: readonly Change[], folder: string): Set<Change> {
  const found = new Set<Change>();
  let path = folder;
  for (const change of changes.toReversed()) {
    if (changesEntryOf(change, path)) found.add(change);
    const [from, to] = change.names;
    if (to?.endsWith('/') && path.startsWith(to)) path = from + path.slice(to.length);
  }
  return found;
}

/** The wanted changes and those on which they build, in their order. */
export function withFoundations(changes: readonly Change[], isWanted: (change: Change) => boolean): Change[] {
  const chosen: Change[] = [];
  for (const change of changes.toReversed()) {
    if (isWanted(change) || chosen.some((later) => buildsOn(later, change))) chosen.push(change);
  }
  return chosen.reverse();
}
