/** A virtual disk among the files of a shell, byte for byte: `cp`, `mv`, `rm` and `tar` do to it what they do to any file. */
import { type FileNode, FolderNode, type TreeNode } from '../../platform/shell/kernel/file-nodes.ts';
import { FileProblem } from '../../platform/shell/kernel/file-problem.ts';
import { absolutePath } from '../../platform/shell/kernel/file-tree.ts';
import { notModelled } from '../../platform/shell/language/leave.ts';
import type { ShellHost } from '../../platform/shell/language/shell.ts';
import type { Disk } from '../../sim/disk/disk.ts';

interface Mount {
  readonly disk: Disk;
  /** Of the files that the host's process makes. */
  readonly owner: string;
  readonly wallMs: () => number;
}

/** Whatever folder stands at `path` is the disk. It is no mount point: moved away, it takes its files along. */
export function mountDisk({ files, wallMs }: ShellHost, path: string, disk: Disk, owner: string): void {
  disk.watchWrites();
  const above = absolutePath(path, '..');
  const old = files.makeFolders(above);
  const holder = new Holder({ disk, owner, wallMs }, path.slice(above.length + 1));
  for (const name of old.names()) holder.put(name, old.get(name) as TreeNode);
  files.put(above, holder);
  files.put(path, Object.assign(files.newFolder(), { owner, group: owner }));
}

class Holder extends FolderNode {
  private readonly mount: Mount;
  private readonly name: string;

  constructor(mount: Mount, name: string) {
    super(mount.wallMs());
    this.mount = mount;
    this.name = name;
  }

  override get isMounted(): boolean {
    return true;
  }

  override put(name: string, node: TreeNode): void {
    super.put(name, name === this.name && node.kind === 'folder' ? stored(this.mount, '', node) : node);
  }

  override remove(name: string): void {
    detach(this.get(name));
    super.remove(name);
  }
}

class DiskFile implements FileNode {
  readonly kind = 'file';
  mode = 0o644;
  /** A disk keeps no times: this is when a shell first saw the file. */
  modifiedMs: number;
  links = 1;
  private readonly disk: Disk;
  private readonly file: string;
  /** Its bytes, once it has left the disk. */
  private kept: string | null = null;

  constructor({ disk, wallMs }: Mount, file: string) {
    this.disk = disk;
    this.file = file;
    this.modifiedMs = wallMs();
  }

  get sizeBytes(): number {
    return this.kept?.length ?? this.disk.visibleBytes(this.file);
  }

  read(): string {
    const bytes = this.kept ?? this.peek(this.sizeBytes);
    if (bytes === null) throw new FileProblem('Input/output error', this.file);
    return bytes;
  }

  /** What there is room for stays, as after a copy onto a real disk that fills up. */
  replace(bytes: string): void {
    const { disk, file } = this;
    if (this.kept !== null) {
      this.kept = bytes;
      return;
    }
    disk.removeFile(file);
    disk.createFile(file, 0);
    const fitting = Uint8Array.from(bytes.slice(0, disk.freeBytes()), (byte) => byte.charCodeAt(0));
    if (disk.poke(file, 0, fitting, true) === 'EIO') throw new FileProblem('Input/output error', file);
    if (this.sizeBytes < bytes.length) throw new FileProblem('No space left on device', file);
  }

  detach(): void {
    if (this.kept !== null) return;
    this.kept = this.peek(this.disk.fileSizeBytes(this.file)) ?? '';
    this.disk.removeFile(this.file);
    this.disk.syncNames();
  }

  private peek(sizeBytes: number): string | null {
    const bytes = this.disk.peekCached(this.file, 0, sizeBytes);
    return bytes?.reduce((text, byte) => text + String.fromCharCode(byte), '') ?? null;
  }
}

/** A disk knows only files with slashes in their names. Folders follow from those, or a shell has made them. */
class DiskFolder extends FolderNode {
  /** null once it has left the disk. */
  private mount: Mount | null;
  private readonly prefix: string;
  private readonly made = new Set<string>();

  constructor(mount: Mount, path: string) {
    super(mount.wallMs());
    this.mount = mount;
    this.prefix = path === '' ? '' : `${path}/`;
  }

  override get(name: string): TreeNode | undefined {
    const { mount } = this;
    if (mount === null || this.made.has(name)) return super.get(name);
    const path = this.prefix + name;
    const isFile = mount.disk.fileExists(path);
    if (!isFile && !mount.disk.files().some((file) => file.startsWith(`${path}/`))) super.remove(name);
    else if (super.get(name) === undefined) {
      const node = isFile ? new DiskFile(mount, path) : new DiskFolder(mount, path);
      super.put(name, Object.assign(node, { owner: mount.owner, group: mount.owner }));
    }
    return super.get(name);
  }

  override names(): string[] {
    const below = this.mount?.disk.files().filter((file) => file.startsWith(this.prefix)) ?? [];
    const stored = below.map((file) => file.slice(this.prefix.length).split('/')[0] as string);
    for (const name of new Set([...super.names(), ...stored])) this.get(name);
    return super.names();
  }

  override create(name: string, modifiedMs: number): FileNode {
    super.create(name, modifiedMs);
    return this.get(name) as FileNode;
  }

  override put(name: string, node: TreeNode): void {
    super.put(name, this.mount === null ? node : stored(this.mount, this.prefix + name, node));
    if (node.kind === 'folder') this.made.add(name);
  }

  override remove(name: string): void {
    detach(this.get(name));
    this.made.delete(name);
    super.remove(name);
  }

  detach(): void {
    for (const name of this.names()) detach(this.get(name));
    this.mount = null;
  }
}

/** Takes a node off the disk; whoever still holds it has its bytes. */
function detach(node: TreeNode | undefined): void {
  if (node instanceof DiskFile || node instanceof DiskFolder) node.detach();
}

/** A copy of a node on the disk. */
function stored(mount: Mount, path: string, node: TreeNode): TreeNode {
  const { mode, modifiedMs, owner = 'root', group = 'root' } = node;
  const attributes = { mode, modifiedMs, owner, group };
  if (node.kind === 'file') {
    const file = new DiskFile(mount, path);
    file.replace(node.read());
    return Object.assign(file, attributes);
  }
  if (node.kind !== 'folder') throw notModelled(`a ${node.kind} on the data disk`);
  const folder = new DiskFolder(mount, path);
  for (const name of node.names()) folder.put(name, node.get(name) as TreeNode);
  return Object.assign(folder, attributes);
}
