/** Shows the files of a user's programs among those of their host's shells. Both see what the other changes. */
import type { ProgramFiles } from '../../engine/reach.ts';
import { BulkFile, type FileNode, FolderNode, type TreeNode } from '../../platform/shell/kernel/file-nodes.ts';
import { FileProblem } from '../../platform/shell/kernel/file-problem.ts';
import { notModelled } from '../../platform/shell/language/leave.ts';
import type { ShellHost } from '../../platform/shell/language/shell.ts';
import { compareText } from '../../sim/byte-strings.ts';

function check(problem: string, path: string): void {
  if (problem !== '') throw new FileProblem(problem, path);
}

class ProgramFile implements FileNode {
  readonly kind = 'file';
  links = 1;
  /** Modes are not enforced for programs, so a script of the project can be run. */
  mode: number;
  private readonly files: ProgramFiles;
  private readonly path: string;
  /** Its bytes once it has been removed, for whoever still holds it, as `mv` does. */
  private kept: string | null = null;

  constructor(files: ProgramFiles, path: string) {
    this.files = files;
    this.path = path;
    this.mode = /\.(sh|bash)$|\/bin\/[^/.]+$/.test(path) ? 0o755 : 0o644;
  }

  get sizeBytes(): number {
    return this.kept?.length ?? this.files.status(this.path)?.size ?? 0;
  }

  get modifiedMs(): number {
    return this.files.status(this.path)?.modifiedMs ?? 0;
  }

  set modifiedMs(atMs: number) {
    if (this.kept === null) this.files.touch(this.path, atMs);
  }

  read(): string {
    return this.kept ?? this.files.read(this.path);
  }

  replace(bytes: string): void {
    if (this.kept === null) check(this.files.write(this.path, bytes), this.path);
    else this.kept = bytes;
  }

  detach(): void {
    if (this.kept !== null) return;
    this.kept = this.read();
    check(this.files.remove(this.path), this.path);
  }
}

class ProgramFolder extends FolderNode {
  /** Null once it has been removed. */
  private files: ProgramFiles | null;
  private readonly path: string;

  constructor(files: ProgramFiles, path: string) {
    super(files.status(path)?.modifiedMs ?? 0);
    this.files = files;
    this.path = path;
  }

  override get(name: string): TreeNode | undefined {
    const { files } = this;
    // A file that has only a size stays with the shells.
    if (files === null || super.get(name) instanceof BulkFile) return super.get(name);
    const path = `${this.path}/${name}`;
    const status = files.status(path);
    if (status === null) super.remove(name);
    else if (super.get(name)?.kind !== (status.isFolder ? 'folder' : 'file')) super.put(name, nodeAt(files, path));
    return super.get(name);
  }

  override names(): string[] {
    if (this.files === null) return super.names();
    const large = super.names().filter((name) => super.get(name) instanceof BulkFile);
    return [...new Set([...this.files.list(this.path), ...large])].sort(compareText);
  }

  override create(name: string, modifiedMs: number): FileNode {
    super.create(name, modifiedMs);
    return this.get(name) as FileNode;
  }

  override put(name: string, node: TreeNode): void {
    const { files } = this;
    const path = `${this.path}/${name}`;
    if (files === null || node instanceof BulkFile) super.put(name, node);
    else if (node.kind === 'file') {
      check(files.write(path, node.read()), path);
      Object.assign(this.get(name)!, { mode: node.mode, modifiedMs: node.modifiedMs });
    } else if (node.kind === 'folder') {
      check(files.makeFolder(path), path);
      for (const inner of node.names()) (this.get(name) as FolderNode).put(inner, node.get(inner)!);
    } else throw notModelled(`a ${node.kind} among the files of a program`);
  }

  override remove(name: string): void {
    detach(this.get(name));
    super.remove(name);
  }

  detach(): void {
    for (const name of this.names()) detach(this.get(name));
    check(this.files?.remove(this.path) ?? '', this.path);
    this.files = null;
  }
}

const nodeAt = (files: ProgramFiles, path: string): TreeNode =>
  files.status(path)?.isFolder === true ? new ProgramFolder(files, path) : new ProgramFile(files, path);

function detach(node: TreeNode | undefined): void {
  if (node instanceof ProgramFile || node instanceof ProgramFolder) node.detach();
}

/** The shells' folders in which operators keep data. */
const DATA_FOLDERS = ['/root', '/home', '/tmp', '/var', '/srv', '/mnt'];

/** From now on a new entry of this folder, or of one below it, is stored among the programs' files. */
function shareFolder(folder: TreeNode | null | undefined, files: ProgramFiles, path: string): void {
  if (
    folder?.kind !== 'folder' ||
    Object.getPrototypeOf(folder) !== FolderNode.prototype ||
    Object.hasOwn(folder, 'put')
  )
    return;
  for (const name of folder.names()) shareFolder(folder.get(name), files, `${path}/${name}`);
  const { get, put, names, create, remove } = FolderNode.prototype;
  const shared = new ProgramFolder(files, path);
  const isOwn = (name: string): boolean => get.call(folder, name) !== undefined;
  folder.get = (name) => get.call(folder, name) ?? shared.get(name);
  folder.names = () => [...new Set([...names.call(folder), ...shared.names()])].sort(compareText);
  folder.remove = (name) => (isOwn(name) ? remove.call(folder, name) : shared.remove(name));
  folder.create = (name, modifiedMs) => {
    create.call(folder, name, modifiedMs);
    return folder.get(name) as FileNode;
  };
  folder.put = (name, node) => {
    if (node instanceof BulkFile || (node.kind !== 'file' && node.kind !== 'folder'))
      return put.call(folder, name, node);
    files.makeFolders(path);
    remove.call(folder, name);
    shared.put(name, node);
  };
}

/** A folder that the shells have too, such as /var/log, stays theirs, and gets the entries that only the programs have. */
export function showProgramFiles(host: ShellHost, files: ProgramFiles, path = ''): void {
  const folder = host.files.get(path || '/') as FolderNode;
  if (path === '' && files.takesNewFiles)
    for (const each of DATA_FOLDERS) shareFolder(host.files.find(each), files, each);
  if (!Object.hasOwn(folder, 'remove')) {
    folder.remove = (name) => {
      detach(folder.get(name));
      FolderNode.prototype.remove.call(folder, name);
    };
  }
  for (const name of files.list(path || '/')) {
    const [inner, there] = [`${path}/${name}`, folder.get(name)];
    if (there === undefined) folder.put(name, nodeAt(files, inner));
    else if (there.constructor === FolderNode) showProgramFiles(host, files, inner);
  }
}
