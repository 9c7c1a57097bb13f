/**
 * The containers of a pod share their host's disk, and each has its own paths. The main container's files are stored at the
 * paths that it sees, so that traces and checks use those. The files of the others are stored below `/.pod`.
 */
import { posix } from 'node:path';
import { isWithin, type Mount } from './image-tree.ts';

export const POD_FOLDER = '/.pod';

interface Binding {
  readonly seen: string;
  readonly stored: string;
}

const moved = (path: string, from: string, to: string): string => to + path.slice(from.length);
const placeOf = ({ name, subPath = '' }: Mount): string => posix.resolve(POD_FOLDER, 'volumes', name!, subPath);

/** The parts of the pod's volumes that are stored where the main container mounts them. None lies inside another. */
export class VolumeHomes {
  private readonly homes: Binding[] = [];

  constructor(ofMain: readonly Mount[]) {
    const named = ofMain.filter(({ name }) => name !== undefined);
    for (const mount of named.sort((one, other) => placeOf(one).length - placeOf(other).length))
      if (!this.homes.some(({ seen }) => isWithin(placeOf(mount), seen)))
        this.homes.push({ seen: placeOf(mount), stored: mount.target });
  }

  /** The first is that of the mount itself, and the others are those of folders in it. */
  bindingsOf(mount: Mount): Binding[] {
    const place = placeOf(mount);
    const home = this.homes.find(({ seen }) => isWithin(place, seen));
    if (home !== undefined) return [{ seen: mount.target, stored: moved(place, home.seen, home.stored) }];
    const inner = this.homes.filter(({ seen }) => isWithin(seen, place));
    return [{ seen: place, stored: place }, ...inner].map(({ seen, stored }) => ({
      seen: moved(seen, place, mount.target),
      stored,
    }));
  }

  /** All folders of the disk that hold a part of a volume. */
  foldersOf(name: string, subPath?: string): string[] {
    return this.bindingsOf({ name, subPath, target: '', kind: 'pod', access: 'writable' }).map(({ stored }) => stored);
  }
}

export class PodView {
  /** The folder that holds the container's own changes. It is '' for the main container. */
  private readonly root: string;
  /** Inner ones come first. */
  private readonly bindings: readonly Binding[];

  constructor(container: string, isMain: boolean, mounts: readonly Mount[], homes: VolumeHomes) {
    this.root = isMain ? '' : `${POD_FOLDER}/containers/${container}`;
    const isInVolume = ({ target }: Mount): boolean =>
      mounts.some((each) => each.name && isWithin(target, each.target));
    const bindingsOf = (mount: Mount, at: number): Binding[] => {
      const { target: seen, kind } = mount;
      if (mount.name !== undefined) return homes.bindingsOf(mount);
      if (kind === 'kernel' || seen === '/dev/shm') return [{ seen, stored: seen }];
      // What another container writes to the volume must not show through such a mount.
      return mount.contents && isInVolume(mount) ? [{ seen, stored: `${POD_FOLDER}/mounts/${container}/${at}` }] : [];
    };
    this.bindings = mounts.flatMap(bindingsOf).sort((one, other) => other.seen.length - one.seen.length);
  }

  stored(seen: string): string {
    const binding = this.bindings.find((each) => isWithin(seen, each.seen));
    if (binding !== undefined) return moved(seen, binding.seen, binding.stored);
    return seen === '/' ? this.root || '/' : this.root + seen;
  }

  /** Undefined for a path of the disk that this container does not see. */
  seen(stored: string): string | undefined {
    for (const binding of this.bindings) {
      const seen = isWithin(stored, binding.stored) ? moved(stored, binding.stored, binding.seen) : undefined;
      if (seen !== undefined && this.stored(seen) === stored) return seen;
    }
    const isOwn = this.root === '' ? !isWithin(stored, POD_FOLDER) : isWithin(stored, this.root);
    return isOwn ? stored.slice(this.root.length) || '/' : undefined;
  }

  /** A volume that is mounted twice shows a path of the disk in several places. */
  allSeen(stored: string): string[] {
    const bound = this.bindings.flatMap((each) =>
      isWithin(stored, each.stored) ? moved(stored, each.stored, each.seen) : [],
    );
    return [this.seen(stored) ?? stored, ...bound.filter((seen) => this.stored(seen) === stored)];
  }

  /** Whether a path of the disk is a folder on the way to something that this container sees. */
  leadsOn(stored: string): boolean {
    const ends = [this.root, ...this.bindings.map((each) => each.stored)];
    return stored === '/' || ends.some((end) => end.startsWith(`${stored}/`));
  }

  /** The names in a folder that are stored elsewhere. */
  boundIn(seen: string): string[] {
    return this.bindings.flatMap((each) => (posix.dirname(each.seen) === seen ? posix.basename(each.seen) : []));
  }
}
