/** The files of an image, with the volumes that are mounted in it. All runs share this, and none changes it. */

import { lstatSync, readdirSync, readlinkSync, type Stats } from 'node:fs';
import { join, posix } from 'node:path';
import { systemReason, UserError } from '../../../plan/user-error.ts';
import type { ContainerImage, ImageFile } from '../../containers/images/image.ts';
import { PLAIN_FOLDER, resolveLinks } from '../../containers/images/layers.ts';
import { PAGE_BYTES } from '../abi.ts';
import type { Entry } from '../files/open-file.ts';
import { shownMode } from '../files/real-tree.ts';
import { madeUpStatus } from '../files/status.ts';

export interface Mount {
  readonly target: string;
  /** A `volume` begins with what the image has there. The other kinds hide that. */
  readonly kind: 'volume' | 'bind' | 'tmpfs' | 'kernel' | 'pod';
  /** Of the kind `pod`: the volume that containers share and the folder in it, or else files that only firedrill has. */
  readonly name?: string | undefined;
  readonly subPath?: string | undefined;
  readonly contents?:
    | Readonly<Record<string, { readonly data: string | Uint8Array; readonly mode?: number }>>
    | undefined;
  /** Of the kind `pod`: further names in it, with the target of each link and the mode of each folder. */
  readonly links?: Readonly<Record<string, string>>;
  readonly folders?: Readonly<Record<string, number>>;
  /** The real file or folder of a `bind`, without links. Without one, it is an empty folder. */
  readonly source?: string | undefined;
  readonly access: 'writable' | 'read-only' | 'shared';
}

const USUAL_MOUNTS: readonly Mount[] = [
  ...['/proc', '/sys', '/dev'].map((target): Mount => ({ target, kind: 'kernel', access: 'writable' })),
  { target: '/dev/shm', kind: 'tmpfs', access: 'writable' },
];

export const isWithin = (path: string, folder: string): boolean => path === folder || path.startsWith(`${folder}/`);

const listings = new WeakMap<ContainerImage, ReadonlyMap<string, string[]>>();

function namesInImage(image: ContainerImage, folder: string): string[] {
  const listing = listings.get(image) ?? Map.groupBy(image.files.keys(), (path) => posix.dirname(path));
  listings.set(image, listing);
  return (listing.get(folder) ?? []).filter((path) => path !== '/').map((path) => posix.basename(path));
}

function readMounted<Value>(real: string, read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    throw new UserError(`volumes: cannot read ${real}: ${systemReason(error)}`, 'make it readable, or remove it');
  }
}

/** Its real owner and time stay out of the run. A link in it is followed inside the container. */
function mountedEntry(path: string, real: string): Entry | null {
  const found: Stats | undefined = readMounted(real, () => lstatSync(real, { throwIfNoEntry: false }));
  if (found?.isDirectory()) return { status: madeUpStatus('folder', path, shownMode(found), PAGE_BYTES) };
  if (found?.isSymbolicLink())
    return { status: madeUpStatus('link', path, 0o777, found.size), target: readlinkSync(real) };
  if (!found?.isFile()) return null;
  return { status: madeUpStatus('file', path, shownMode(found), found.size), real };
}

/** The kubelet makes the folder of a `subPath`, so a mount of more of the same volume shows it too. */
function subPathsIn(outer: Mount, mounts: readonly Mount[]): string[] {
  const prefix = outer.subPath ? `${outer.subPath}/` : '';
  return mounts.flatMap(({ name, subPath }) =>
    name !== undefined && name === outer.name && subPath?.startsWith(prefix)
      ? posix.join(outer.target, subPath.slice(prefix.length))
      : [],
  );
}

export class ImageTree {
  readonly image: ContainerImage;
  readonly loaded = new Map<string, string>();
  readonly opened: Map<string, string> = new Map();
  /** Inner mounts come first. */
  readonly mounts: readonly Mount[];
  /** The folders that a container has even if its image lacks them. */
  private readonly made: readonly string[];
  readonly entries = new Map<string, Entry | null>();
  readonly listings = new Map<string, readonly string[]>();

  constructor(image: ContainerImage, mounts: readonly Mount[], workingDir: string) {
    const inImage = (path: string): string => resolveLinks(path, (each) => image.files.get(each)?.target);
    const declared = image.defaults.volumes.map((target): Mount => ({ target, kind: 'volume', access: 'writable' }));
    this.image = image;
    const all = [...mounts, ...declared, ...USUAL_MOUNTS].map((mount) => ({ ...mount, target: inImage(mount.target) }));
    // A mount inside another follows the links of that one.
    const links = new Map(
      all.flatMap((mount) => Object.entries(mount.links ?? {}).map(([name, to]) => [`${mount.target}/${name}`, to])),
    );
    this.mounts = all
      .map((mount) => ({ ...mount, target: resolveLinks(mount.target, (each) => links.get(each)) }))
      .sort((one, other) => other.target.length - one.target.length);
    const given = this.mounts.flatMap(({ target, contents, links, folders }) =>
      Object.keys({ ...contents, ...links, ...folders }).map((name) => posix.resolve(target, name)),
    );
    const mounted = this.mounts.flatMap((mount) => [mount.target, ...subPathsIn(mount, this.mounts)]);
    this.made = [...mounted, ...given, inImage(workingDir), '/etc'];
  }

  mountAt(path: string): Mount | undefined {
    return this.mounts.find(({ target }) => isWithin(path, target));
  }

  /** Whether a path is in a volume, or leads to one. */
  isOfVolume(path: string): boolean {
    const own = this.mounts.filter(({ kind }) => kind === 'volume' || kind === 'bind' || kind === 'pod');
    return own.some(({ target }) => isWithin(path, target) || isWithin(target, path));
  }

  /** The path without symbolic links. */
  resolve(path: string): string {
    return resolveLinks(path, (each) => this.entry(each)?.target);
  }

  entry(path: string): Entry | null {
    if (!this.entries.has(path)) this.entries.set(path, this.find(path));
    return this.entries.get(path)!;
  }

  names(folder: string): readonly string[] {
    if (this.entry(folder)?.status.kind !== 'folder') return [];
    if (!this.listings.has(folder)) {
      const present = this.candidatesIn(folder).filter((name) => this.find(posix.join(folder, name)));
      this.listings.set(folder, present.sort());
    }
    return this.listings.get(folder)!;
  }

  /**
   * The mounted paths whose presence a run may depend on: the folders that were listed, and the names that were asked for.
   * An empty folder stands for all names in it, because a program that keeps its data there asks for many.
   */
  mountedLookups(): string[] {
    const isFolder = (path: string): boolean => this.entry(path)?.status.kind === 'folder';
    const isMounted = (path: string): boolean => this.mountAt(path)?.kind === 'bind';
    const names = [...this.entries.keys()].filter((path) => isMounted(path) && !isFolder(path));
    const asked = [...Map.groupBy(names, (path) => posix.dirname(path))].flatMap(([folder, paths]) => {
      if (!isFolder(folder)) return [];
      return this.candidatesIn(folder).length === 0 ? [folder] : paths;
    });
    return [...new Set([...asked, ...[...this.listings.keys()].filter(isMounted)])];
  }

  private candidatesIn(folder: string): string[] {
    const prefix = posix.join(folder, '/');
    const real = this.sourceOf(folder);
    const mounted = real && mountedEntry(folder, real) ? readMounted(real, () => readdirSync(real)) : [];
    const leading = this.made.flatMap((end) => (end.startsWith(prefix) ? end.slice(prefix.length).split('/', 1) : []));
    return [...new Set([...namesInImage(this.image, folder), ...mounted, ...leading])].filter((name) => name !== '');
  }

  private sourceOf(path: string): string | undefined {
    const mount = this.mountAt(path);
    return mount?.source && mount.source + path.slice(mount.target.length);
  }

  private find(path: string): Entry | null {
    return this.lookUp(path) ?? this.madeFolder(path);
  }

  private lookUp(path: string): Entry | null {
    // Below a mounted link, the real path would lead out of the volume.
    if (path !== '/' && this.entry(posix.dirname(path))?.status.kind !== 'folder') return null;
    const real = this.sourceOf(path);
    if (real !== undefined) return mountedEntry(path, real);
    const { target = '', kind = 'volume', contents = {}, links = {}, folders = {} } = this.mountAt(path) ?? {};
    const name = path.slice(target.length + 1);
    if (Object.hasOwn(links, name))
      return this.entryOf(path, { ...PLAIN_FOLDER, kind: 'link', mode: 0o777, target: links[name]! });
    if (Object.hasOwn(folders, name)) return this.entryOf(path, { ...PLAIN_FOLDER, mode: folders[name]! });
    if (Object.hasOwn(contents, name)) {
      const { data, mode = 0o644 } = contents[name]!;
      const status = { ...madeUpStatus('file', path, mode, Buffer.byteLength(data)), uid: 0, gid: 0 };
      return { status, text: () => data };
    }
    const file = kind === 'volume' ? this.image.files.get(path) : undefined;
    return file === undefined ? null : this.entryOf(path, file);
  }

  private madeFolder(path: string): Entry | null {
    if (!this.made.some((end) => isWithin(end, path))) return null;
    const { kind, name } = this.mountAt(path) ?? {};
    const mode = kind === 'tmpfs' ? 0o1777 : name === undefined ? PLAIN_FOLDER.mode : 0o777;
    return this.entryOf(path, { ...PLAIN_FOLDER, mode });
  }

  private entryOf(path: string, { kind, mode, uid, gid, size, timeMs, target, stored }: ImageFile): Entry {
    const bytes = kind === 'folder' ? PAGE_BYTES : size + Buffer.byteLength(target ?? '');
    return {
      status: { ...madeUpStatus(kind, stored ?? path, mode, bytes, timeMs), uid, gid },
      ...(target !== undefined && { target }),
      ...(stored !== undefined && { real: join(this.image.folder, stored) }),
    };
  }
}
