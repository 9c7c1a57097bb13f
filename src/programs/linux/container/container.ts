/** An image on one host. The host's disk is its writable layer, and holds its volumes. */

import { posix } from 'node:path';
import { type Files, isFolder } from '../../kernel/files.ts';
import type { Attributes } from '../../kernel/inodes.ts';
import type { Project, Real } from '../../kernel/overlay.ts';
import { addressOn } from '../../kernel/packet.ts';
import { fail, unsupported } from '../abi.ts';
import type { Entry } from '../files/open-file.ts';
import { readReal } from '../files/plain-files.ts';
import { madeUpStatus } from '../files/status.ts';
import type { Tree } from '../files/tree.ts';
import { NAME_SERVER } from '../net/name-server.ts';
import { hostnameIn, type Surroundings } from '../surroundings.ts';
import type { User } from '../tasks/credentials.ts';
import type { Limits } from './control-group.ts';
import type { ImageTree, Mount } from './image-tree.ts';
import type { PodView } from './pod-view.ts';

export interface InPod {
  readonly name: string;
  readonly view: PodView;
  /** Only one process of a host can have the pid 1. */
  readonly hasPidOne: boolean;
  readonly sharesProcesses: boolean;
  /** The full name of the pod, and the domains in which its resolver looks for short names. */
  readonly fullName: string | undefined;
  readonly search: readonly string[];
  readonly limits: Limits | undefined;
  readonly fsGroup: number | undefined;
  /** Its processes are in these too, beside the groups of their user. */
  readonly groups: readonly number[];
}

export interface ContainerOptions {
  readonly pod?: InPod;
  readonly tree: ImageTree;
  readonly user: User;
  readonly hostname: string | undefined;
  /** With an init, the program is not pid 1. */
  readonly hasInit: boolean;
  readonly isReadOnly: boolean;
  /** Whether the definition lists the volumes. Otherwise any file that a program has made may be its data. */
  readonly listsVolumes: boolean;
  /** The paths of the definition's `files`. */
  readonly given: readonly string[];
}

const TERMINATION_LOG = '/dev/termination-log';
const UID_LENGTH = 36;

const folderStatus = (path: string): Entry['status'] => ({ ...madeUpStatus('folder', path, 0o755), uid: 0, gid: 0 });
const pathOfName = (name: string): string => (isFolder(name) ? name.slice(0, -1) : name);

/** Its methods take the paths of the disk. Only in a pod do they differ from those that its programs see. */
export class Container implements Tree {
  readonly options: ContainerOptions;
  readonly hostname: string;
  readonly loaded: Map<string, string>;
  readonly opened: Map<string, string>;
  private readonly host: Surroundings;
  private readonly files: Files;
  /** The files that Docker writes at each start. */
  private readonly generated = new Map<string, Entry>();

  constructor(host: Surroundings, options: ContainerOptions) {
    this.host = host;
    this.options = options;
    this.files = host.files.files;
    this.loaded = options.tree.loaded;
    this.opened = options.tree.opened;
    this.hostname = options.hostname ?? hostnameIn(host);
    const { fullName, search } = options.pod ?? {};
    const names = fullName === undefined ? this.hostname : `${fullName}\t${this.hostname}`;
    const searching = search === undefined ? '' : `search ${search.join(' ')}\noptions ndots:5\n`;
    this.generate('/etc/hostname', `${this.hostname}\n`);
    this.generate('/etc/hosts', `127.0.0.1\tlocalhost\n${addressOn(host.machine)}\t${names}\n`);
    this.generate('/etc/resolv.conf', `nameserver ${NAME_SERVER.address}\n${searching}`);
    if (options.pod !== undefined) this.generate(TERMINATION_LOG, '', 0o666);
  }

  entry(path: string): Entry | null {
    const seen = this.seen(path);
    const own = seen === undefined ? null : (this.generated.get(seen) ?? this.inTree(seen));
    const entry = own ?? (this.options.pod?.view.leadsOn(path) ? { status: folderStatus(path) } : null);
    const changed = this.files.inodes.changedInImage.get(path);
    return entry && changed ? { ...entry, status: { ...entry.status, ...changed } } : entry;
  }

  at(path: string): Real | null {
    const entry = this.entry(path);
    if (entry === null) return null;
    const { kind, size, nlink: _, ...kept } = entry.status;
    return { path: entry.real ?? '', target: path, isFolder: kind === 'folder', size, kept, link: entry.target };
  }

  names(stored: string): readonly string[] {
    const folder = this.seen(stored);
    if (folder === undefined) return [];
    const names = this.options.tree.names(folder);
    const added = [...this.generated.keys()].filter((path) => posix.dirname(path) === folder);
    return added.length === 0 ? names : [...new Set([...names, ...added.map((path) => posix.basename(path))])];
  }

  bytes(file: string): Uint8Array | null {
    const entry = this.entry(file);
    if (entry?.real === undefined) return entry?.text ? Buffer.from(entry.text()) : null;
    this.opened.set(file, entry.real);
    return readReal(entry.real, 0, entry.status.size);
  }

  /** An operator's shell has its own /usr and /etc, so it is given only the names of the volumes. */
  forOperator(): Project {
    return {
      at: (path) => this.at(path),
      bytes: (path) => this.bytes(path),
      names: (folder) => this.names(folder).filter((name) => this.options.tree.isOfVolume(posix.join(folder, name))),
    };
  }

  requireWritable(path: string): void {
    if (this.isReadOnly(path)) fail('EROFS');
    if (this.mountAt(path)?.access === 'shared') unsupported(`changing ${path}, which several services share`, 'EROFS');
  }

  /** Each mount of a pod is a bind mount, which neither a rename nor a link can leave. */
  requireOneMount(path: string, to: string): void {
    const { pod, tree } = this.options;
    if (pod === undefined) return;
    const [here, there] = [path, to].map((each) =>
      pod.view.allSeen(each).map((seen) => tree.mountAt(posix.dirname(seen))),
    );
    if (!here!.some((mount) => there!.includes(mount))) fail('EXDEV');
  }

  isReadOnly(path: string): boolean {
    const mount = this.mountAt(path);
    return mount === undefined ? this.options.isReadOnly : mount.access === 'read-only';
  }

  /** Changes a file that is not on the disk without copying it there, because `chown -R` would copy whole trees. */
  changeAttributes(path: string, attributes: Attributes): number {
    const { changedInImage } = this.files.inodes;
    if (this.isReadOnly(path)) fail('EROFS');
    changedInImage.set(path, { ...changedInImage.get(path), ...attributes });
    return 0;
  }

  /** To be called before the container's first process starts. */
  prepareDisk(): void {
    const { inodes } = this.files;
    const { tree, listsVolumes, pod } = this.options;
    if (inodes.imageDigest === '') this.takeOverFolders();
    else if (pod === undefined && inodes.imageDigest !== tree.image.digest) {
      // Another image means a new container. Unmounting the former one syncs its file system.
      this.forget((path) => tree.mountAt(path) === undefined && (listsVolumes || tree.entry(path) !== null));
      this.host.machine.disk.syncAll();
    }
    inodes.imageDigest = tree.image.digest;
    if (pod === undefined) this.forget((path) => this.generated.has(path) || tree.mountAt(path)?.kind === 'tmpfs');
    // In a pod every start makes a new container.
    else this.forget((path) => this.seen(path) !== undefined && (this.mountAt(path)?.kind ?? 'volume') === 'volume');
  }

  /** The kubelet writes the files of secrets and their like for each pod, and lets its `fsGroup` read them. */
  private inTree(seen: string): Entry | null {
    const { tree, pod } = this.options;
    const entry = tree.entry(seen);
    if (entry?.text === undefined || pod === undefined) return entry;
    const { around, machine } = this.host;
    const { status, text } = entry;
    const renewed = (): Buffer => {
      const bytes = Buffer.from(text()).toString('latin1');
      return Buffer.from(around.names?.pods?.renewed(machine.id, bytes) ?? bytes, 'latin1');
    };
    return {
      status: pod.fsGroup === undefined ? status : { ...status, gid: pod.fsGroup, mode: status.mode | 0o440 },
      text: status.size === UID_LENGTH ? renewed : text,
    };
  }

  private seen(path: string): string | undefined {
    const { pod } = this.options;
    return pod === undefined ? path : pod.view.seen(path);
  }

  private mountAt(path: string): Mount | undefined {
    return this.options.tree.mountAt(this.seen(path) ?? '');
  }

  private generate(path: string, text: string, mode = 0o644): void {
    if (this.options.tree.mountAt(path)?.target === path) return;
    const status = { ...madeUpStatus('file', path, mode, text.length), uid: 0, gid: 0 };
    this.generated.set(path, { status, text: () => text });
  }

  /** The image decides which folders there are, and who owns those that the definition's `files` have brought along. */
  private takeOverFolders(): void {
    const { files } = this;
    const { disk } = this.host.machine;
    for (const folder of files.inodes.builtInFolders.splice(1)) {
      const isNeeded =
        this.entry(folder)?.status.kind === 'folder' || disk.files().some((name) => name.startsWith(`${folder}/`));
      if (isNeeded && !disk.fileExists(`${folder}/`)) files.adopt(folder, null);
    }
    for (const name of ['/', ...disk.files().filter(isFolder)]) {
      const below = this.at(pathOfName(name) || '/');
      if (below?.isFolder) Object.assign(files.inode(name), below.kept);
    }
  }

  /** Undoes what programs have done at these paths, so that the image shows again. */
  forget(isMeant: (path: string) => boolean): void {
    const { files } = this;
    const { used, claimed, changedInImage } = files.inodes;
    const isGone = (name: string): boolean =>
      name.startsWith('/') && isMeant(pathOfName(name)) && !this.options.given.includes(pathOfName(name));
    const { machine, world } = this.host;
    const gone = machine.disk.files().filter(isGone).sort();
    const paths = gone.filter((name) => !isFolder(name));
    if (paths.length > 0)
      world.trace.note(world.nowUs, machine.id, 'loses its files outside volumes', { type: 'discard', paths });
    // A folder that leads to a volume is not empty, and stays.
    for (const name of gone.reverse()) {
      if (isFolder(name)) files.rmdir(pathOfName(name));
      else files.unlink(name);
    }
    for (const names of [used, claimed, changedInImage])
      for (const name of names.keys()) if (isGone(name)) names.delete(name);
  }
}
