import type { FileNode } from './file-nodes.ts';
import { FileProblem } from './file-problem.ts';
import type { FileTree } from './file-tree.ts';
import { OpenFile } from './open-file.ts';

/** An open file with its place in it, which those share who hold it. */
export class FileHandle extends OpenFile {
  readonly node: FileNode;
  /** Called when the last holder closes it: locks belong to the open file (flock(2)). */
  onClose: () => void = () => {};
  private readonly tree: FileTree;
  private readonly use: 'read' | 'write' | 'append' | 'both';
  private position = 0;

  constructor(tree: FileTree, node: FileNode, use: FileHandle['use']) {
    super();
    this.tree = tree;
    this.node = node;
    this.use = use;
  }

  peek(): string {
    if (this.use === 'write' || this.use === 'append') throw new FileProblem('Bad file descriptor', '-');
    return this.node.read().slice(this.position);
  }

  skip(bytes: number): void {
    this.position += bytes;
  }

  write(bytes: string): number {
    if (this.use === 'read') throw new FileProblem('Bad file descriptor', 'write error');
    const before = this.node.read();
    const at = this.use === 'append' ? before.length : this.position;
    const filled = at > before.length ? before.padEnd(at, '\0') : before;
    this.node.replace(
      at === filled.length ? filled + bytes : filled.slice(0, at) + bytes + filled.slice(at + bytes.length),
    );
    this.tree.touch(this.node);
    this.position = at + bytes.length;
    return bytes.length;
  }

  protected override close(): void {
    this.onClose();
  }
}
