import type { Files } from '../../kernel/files.ts';
import type { Inode } from '../../kernel/inodes.ts';

interface RealFile {
  readonly name: string;
  readonly identity: object;
}

/** A real file is copied to the simulated disk when a program changes it. Whoever has it open must then see the copy. */
export class Copies {
  /** The open real files, each with the function that makes it follow its copy. */
  readonly waiting = new Map<RealFile, () => Inode>();
  private readonly originals = new WeakMap<Inode, object>();

  /** To be called after the copying, and before the change. */
  update(files: Files): void {
    for (const [file, follow] of this.waiting) {
      if (!files.knows(file.name) || typeof files.stat(file.name) === 'string') continue;
      this.waiting.delete(file);
      this.originals.set(follow(), file.identity);
    }
  }

  /** The locks on a real file also hold for its copy. */
  identityOf(inode: Inode): object {
    return this.originals.get(inode) ?? inode;
  }
}
