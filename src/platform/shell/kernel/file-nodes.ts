import { compareText } from '../../../sim/byte-strings.ts';
import { notModelled } from '../language/leave.ts';
import type { OpenFile, Pipe } from './open-file.ts';

interface Attributes {
  mode: number;
  modifiedMs: number;
  links: number;
}

/** A file, whoever keeps its bytes. */
export interface FileNode extends Attributes {
  readonly kind: 'file';
  read(): string;
  /** @throws FileProblem when the host refuses */
  replace(bytes: string): void;
  readonly sizeBytes: number;
  /** Nobody knows when it was modified: `modifiedMs` is only something to show. */
  readonly isUndated?: boolean;
}

export class LinkNode implements Attributes {
  readonly kind = 'link';
  mode = 0o777;
  modifiedMs: number;
  links = 1;
  readonly target: string;

  constructor(modifiedMs: number, target: string) {
    this.modifiedMs = modifiedMs;
    this.target = target;
  }
}

/** A named pipe, or a device such as /dev/null. */
export class SpecialNode implements Attributes {
  readonly kind = 'special';
  mode = 0o666;
  modifiedMs: number;
  links = 1;
  readonly pipe: Pipe | null;
  readonly open: (writes: boolean) => OpenFile;

  constructor(modifiedMs: number, open: (writes: boolean) => OpenFile, pipe: Pipe | null = null) {
    this.modifiedMs = modifiedMs;
    this.open = open;
    this.pipe = pipe;
  }
}

/** Owner and group are root unless `chown` has said otherwise. They are shown, and keep nobody out. */
export type TreeNode = (FileNode | FolderNode | LinkNode | SpecialNode) & { owner?: string; group?: string };

export class PlainFile implements FileNode {
  readonly kind = 'file';
  mode = 0o644;
  modifiedMs: number;
  links = 1;
  /** Whether it takes no room on the disk. */
  isSparse = false;
  private bytes: string;

  constructor(modifiedMs: number, bytes = '') {
    this.modifiedMs = modifiedMs;
    this.bytes = bytes;
  }

  read(): string {
    return this.bytes;
  }

  replace(bytes: string): void {
    this.isSparse = false;
    this.bytes = bytes;
  }

  get sizeBytes(): number {
    return this.bytes.length;
  }
}

/** A file too large to hold: it has a size, and no bytes until somebody replaces them. */
export class BulkFile extends PlainFile {
  private bulkBytes: number | null;

  constructor(modifiedMs: number, bulkBytes: number) {
    super(modifiedMs);
    this.bulkBytes = bulkBytes;
  }

  override read(): string {
    if (this.bulkBytes !== null) throw notModelled(`the content of a file of ${this.bulkBytes} bytes`);
    return super.read();
  }

  override replace(bytes: string): void {
    this.bulkBytes = null;
    super.replace(bytes);
  }

  override get sizeBytes(): number {
    return this.bulkBytes ?? super.sizeBytes;
  }
}

/** A folder. Those of a host's model override where their entries come from. */
export class FolderNode implements Attributes {
  readonly kind = 'folder';
  mode = 0o755;
  modifiedMs: number;
  links = 2;
  private readonly entries = new Map<string, TreeNode>();

  constructor(modifiedMs: number) {
    this.modifiedMs = modifiedMs;
  }

  /** Whether its entries, or some below it, are a model's: it can then be neither moved nor removed. */
  get isMounted(): boolean {
    return [...this.entries.values()].some((node) => node.kind === 'folder' && node.isMounted);
  }

  get(name: string): TreeNode | undefined {
    return this.entries.get(name);
  }

  /** In the order of bytes, as `ls` sorts with LC_ALL=C. */
  names(): string[] {
    return [...this.entries.keys()].sort((one, other) => (one < other ? -1 : one > other ? 1 : 0));
  }

  /** Where a node is below this folder, among those that the shells keep themselves. */
  pathOf(wanted: TreeNode): string | undefined {
    for (const [name, node] of this.entries) {
      const below = node === wanted ? '' : node.kind === 'folder' ? node.pathOf(wanted) : undefined;
      if (below !== undefined) return `/${name}${below}`;
    }
    return undefined;
  }

  /** @throws FileProblem when the host refuses, as the others */
  create(name: string, modifiedMs: number): FileNode {
    const file = new PlainFile(modifiedMs);
    this.put(name, file);
    return file;
  }

  put(name: string, node: TreeNode): void {
    this.entries.set(name, node);
  }

  remove(name: string): void {
    this.entries.delete(name);
  }
}

/** What stands in /usr/bin for a program of ours. */
export class ProgramFile extends BulkFile {
  override mode = 0o755;
}

const PROGRAM_BYTES = 65_536;

export class ProgramFolder extends FolderNode {
  private readonly programs: ReadonlyMap<string, unknown>;
  private readonly unoffered: ReadonlySet<string>;

  constructor(modifiedMs: number, programs: ReadonlyMap<string, unknown>, unoffered: ReadonlySet<string>) {
    super(modifiedMs);
    this.programs = programs;
    this.unoffered = unoffered;
  }

  override get(name: string): TreeNode | undefined {
    return (
      super.get(name) ??
      (this.programs.has(name) || this.unoffered.has(name)
        ? new ProgramFile(this.modifiedMs, PROGRAM_BYTES)
        : undefined)
    );
  }

  override names(): string[] {
    return [...new Set([...super.names(), ...this.programs.keys()])].sort(compareText);
  }
}

/** When a file was modified, for whoever decides by that. */
export function timeOf(node: TreeNode): number {
  if (node.kind === 'file' && node.isUndated === true)
    throw notModelled('the time of a file that the simulated system writes');
  return node.modifiedMs;
}
