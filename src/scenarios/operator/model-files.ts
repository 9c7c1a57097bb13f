import type { DataDisk, HostFiles } from '../../engine/reach.ts';
import type { Wait } from '../../platform/host/command.ts';
import { type FileNode, FolderNode, type TreeNode } from '../../platform/shell/kernel/file-nodes.ts';
import { FileProblem } from '../../platform/shell/kernel/file-problem.ts';
import { absolutePath } from '../../platform/shell/kernel/file-tree.ts';
import type { Steps } from '../../platform/shell/kernel/process.ts';
import { notModelled, WrongUse } from '../../platform/shell/language/leave.ts';
import type { Shell, ShellHost } from '../../platform/shell/language/shell.ts';
import { compareText, toBytes, toText } from '../../sim/byte-strings.ts';
import { waitFor } from './fleet-programs.ts';

interface Mount {
  readonly host: ShellHost;
  readonly model: HostFiles;
}

/** Shows the folders of a host's model among the files of its shells. */
export function mountModel(host: ShellHost, model: HostFiles): void {
  for (const [index, root] of model.roots(host.name).entries()) {
    host.files.makeFolders(root);
    host.files.put(root, new ModelFolder({ host, model }, root, index === 0));
    if (index === 0 && model.dataDisk !== undefined) mountDataDisk(host, root, model.dataDisk);
  }
}

function mountDataDisk(host: ShellHost, root: string, disk: DataDisk): void {
  const holds = (path: string): boolean => `${path}/`.startsWith(`${root}/`);
  const plain = (path: string): string => absolutePath('/', path);
  host.dataDisk = {
    holds,
    *remove(shell, paths) {
      const refusal = yield* waitingFor(shell, disk.remove(host.name, paths.map(plain)));
      if (refusal !== '') throw new WrongUse('refused', `refused: ${refusal}`);
    },
    *copy(shell, paths, to) {
      if (holds(to)) throw notModelled(`writing into ${root}`);
      const own = paths.filter(holds).map(plain);
      if (own.length > 0) yield* waitingFor(shell, disk.copy(host.name, own, to));
    },
  };
}

function* waitingFor<Result>(shell: Shell, steps: Generator<Wait, Result, boolean>): Steps<Result> {
  let step = steps.next();
  while (step.done !== true) step = steps.next(yield* waitFor(shell, step.value));
  return step.value;
}

class ModelFile implements FileNode {
  readonly kind = 'file';
  mode = 0o644;
  modifiedMs = 0;
  links = 1;
  private readonly mount: Mount;
  private readonly path: string;
  /** What a shell last wrote: while the file holds that, its time is known. */
  private written: string | null = null;
  /** A reader asks again for each line. */
  private last = { text: '', bytes: '' };

  constructor(mount: Mount, path: string) {
    this.mount = mount;
    this.path = path;
  }

  read(): string {
    const text = this.mount.model.read(this.mount.host.name, this.path) ?? '';
    if (text !== this.last.text) this.last = { text, bytes: toBytes(text) };
    return this.last.bytes;
  }

  replace(bytes: string): void {
    const problem = this.mount.model.write(this.mount.host.name, this.path, toText(bytes));
    if (problem !== '') throw new FileProblem(problem, this.path);
    this.written = bytes;
  }

  get isUndated(): boolean {
    if (typeof this.mount.model.modifiedMs?.(this.mount.host.name, this.path) === 'number') return false;
    return this.written === null || this.written !== this.read();
  }

  get sizeBytes(): number {
    return this.mount.model.size?.(this.mount.host.name, this.path) ?? this.read().length;
  }
}

class ModelFolder extends FolderNode {
  private readonly mount: Mount;
  private readonly path: string;
  private readonly isOnDataDisk: boolean;
  /** One node for each file, so that its mode and its locks last. */
  private readonly known = new Map<string, ModelFile>();

  constructor(mount: Mount, path: string, isOnDataDisk: boolean) {
    super(mount.host.wallMs());
    this.mount = mount;
    this.path = path;
    this.isOnDataDisk = isOnDataDisk;
    Object.assign(this, this.ownership);
  }

  override get(name: string): TreeNode | undefined {
    const { host, model } = this.mount;
    const path = `${this.path}/${name}`;
    if (model.list(host.name, path) !== null) return new ModelFolder(this.mount, path, this.isOnDataDisk);
    return model.read(host.name, path) === null ? super.get(name) : this.fileOf(name);
  }

  override names(): string[] {
    const listed = this.mount.model.list(this.mount.host.name, this.path) ?? [];
    const written = [...this.known.keys()].filter((name) => !listed.includes(name) && this.get(name) !== undefined);
    return [...listed, ...written, ...super.names()].sort(compareText);
  }

  override create(name: string): FileNode {
    const file = this.fileOf(name);
    file.replace('');
    return file;
  }

  override put(name: string, node: TreeNode): void {
    if (node.kind === 'file') this.fileOf(name).replace(node.read());
    else if (!this.isOnDataDisk && this.get(name) === undefined) super.put(name, node);
    else throw notModelled(`a new ${node.kind} at ${this.path}/${name}`);
  }

  override remove(name: string): void {
    const { host, model } = this.mount;
    const path = `${this.path}/${name}`;
    if (super.get(name) !== undefined) super.remove(name);
    else if (model.remove?.(host.name, path) !== true) throw notModelled(`taking ${path} away like this`);
  }

  override get isMounted(): boolean {
    return true;
  }

  private get ownership(): Pick<TreeNode, 'owner' | 'group'> {
    const owner = this.isOnDataDisk ? this.mount.model.dataDisk?.owner : undefined;
    return owner === undefined ? {} : { owner, group: owner };
  }

  private fileOf(name: string): ModelFile {
    const file =
      this.known.get(name) ?? Object.assign(new ModelFile(this.mount, `${this.path}/${name}`), this.ownership);
    this.known.set(name, file);
    const { host, model } = this.mount;
    const modifiedMs = model.modifiedMs?.(host.name, `${this.path}/${name}`);
    if (typeof modifiedMs === 'number') file.modifiedMs = modifiedMs;
    else if (file.isUndated) file.modifiedMs = host.wallMs();
    return file;
  }
}
