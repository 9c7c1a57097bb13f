import type { Unused } from '../../../platform/host/docker.ts';
import { HOUR, type Us } from '../../../sim/time.ts';
import { GIB } from './charts.ts';

export const DAY_US: Us = 24 * HOUR;
export const ROOT_BYTES = 100 * GIB;
/** The operating system, and the images that are in use. */
const BASE_BYTES = 30 * GIB;

/** A file too large to hold: `text` is all that can be read of it. */
export interface LargeFile {
  readonly bytes: number;
  readonly text: string;
  readonly modifiedUs: Us;
  /** Its text tells the cause of an incident, or has to be kept by law. */
  readonly isEvidence?: boolean;
}

/** The root file system of a node, where logs and images gather. */
export class RootDisk {
  readonly files = new Map<string, LargeFile>();
  /** Somebody fills it now. */
  isFilling: () => boolean = () => false;
  private readonly onDestroyed: (path: string, line: string) => void;

  constructor(onDestroyed: RootDisk['onDestroyed']) {
    this.onDestroyed = onDestroyed;
  }

  get usedBytes(): number {
    let bytes = BASE_BYTES;
    for (const file of this.files.values()) bytes += file.bytes;
    return bytes;
  }

  /** What it takes to be so many percent full. */
  bytesUpTo(percent: number): number {
    return Math.max(0, Math.floor((ROOT_BYTES * percent) / 100) - this.usedBytes);
  }

  remove(path: string): void {
    const file = this.files.get(path);
    this.files.delete(path);
    if (file?.isEvidence === true) this.onDestroyed(path, file.text.trim());
  }

  /** `docker system prune` and `docker image prune` */
  prune({ images, containers, untilUs }: Unused): { id: string; bytes: number }[] {
    const folders = [...(images ? ['overlay2'] : []), ...(containers ? ['containers'] : [])];
    const going = [...this.files].filter(
      ([path, { modifiedUs }]) =>
        modifiedUs < untilUs && folders.some((folder) => path.startsWith(`/var/lib/docker/${folder}/`)),
    );
    for (const [path] of going) this.remove(path);
    return going.map(([path, { bytes }]) => ({ id: path.split('/')[5] as string, bytes }));
  }
}
