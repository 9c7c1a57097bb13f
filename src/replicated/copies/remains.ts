/** What the worst power losses could leave of the files on a disk. */
import type { DiskFile } from '../../sim/disk/file.ts';
import type { Change } from '../../sim/disk/journal/changes.ts';
import type { Journal } from '../../sim/disk/journal/journal.ts';

/** A recovery is not expected to use such a file. */
const TEMPORARY = /.[./_-](te?mp|new|part|partial)(?![a-z])/i;
const DESTRUCTIVE: readonly (string | undefined)[] = ['removal', 'rename', 'truncation', 'hole'];
/** A program that never syncs has thousands of pending changes. Only the newest are examined. */
const PREFIXES_MAX = 7;

/** The disk after a power loss that keeps only the journal's changes below a sequence. */
export interface Remains {
  readonly below: number;
  readonly files: ReadonlySet<DiskFile>;
  /** The truncations and holes among those changes. */
  readonly cuts: readonly Change[];
}

function applyTo(names: Map<string, DiskFile>, { what, file }: Change): void {
  const { change, path, to = '' } = what!;
  if (change === 'creation') names.set(path, file);
  if (change === 'removal') names.delete(path);
  if (change !== 'rename') return;
  const moved = path.endsWith('/') ? [...names].filter(([name]) => name.startsWith(path)) : [[path, file] as const];
  for (const [name, each] of moved) {
    names.delete(name);
    names.set(to + name.slice(path.length), each);
  }
}

/** The worst prefixes of the journal are the shortest one, and those that end with a change that destroys. */
export function worstRemains(journal: Journal): Remains[] {
  const names = new Map(journal.durable);
  const cuts: Change[] = [];
  const apply = (change: Change): void => {
    applyTo(names, change);
    if (change.what!.change === 'truncation' || change.what!.change === 'hole') cuts.push(change);
  };
  const remainsAt = (below: number): Remains => {
    const files = [...names].flatMap(([name, file]) => (TEMPORARY.test(name) ? [] : file));
    return { below, files: new Set(files), cuts: [...cuts] };
  };
  const changes = journal.pending.filter(({ what }) => what !== undefined);
  const open = changes.filter((change) => !journal.isOverdue(change));
  const ends = open.filter(({ what }) => DESTRUCTIVE.includes(what?.change)).slice(-PREFIXES_MAX);
  for (const change of changes) if (journal.isOverdue(change)) apply(change);
  const all = [remainsAt(0)];
  for (const change of open) {
    apply(change);
    if (ends.includes(change)) all.push(remainsAt(change.sequence + 1));
  }
  return all;
}

export function hasByte({ files, cuts }: Remains, file: DiskFile, offset: number): boolean {
  if (!files.has(file) || offset >= file.durableSizeBytes) return false;
  const page = Math.floor(offset / file.context.sectorBytes);
  const takesIt = ({ sizeBytes = Infinity, taken }: Change): boolean =>
    offset >= sizeBytes || (taken !== undefined && page >= taken.from && page < taken.until);
  return !cuts.some((cut) => cut.file === file && takesIt(cut));
}
