/**
 * A disk that needs no root. Each sync copies its file and notes the names of all files, as a commit of ext4's journal
 * does. A power loss goes back to those names and copies. This is a model, so it cannot show where the simulated disk is wrong.
 */
import { chmodSync, copyFileSync, existsSync, linkSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Disk, type Entry, entriesOf, type PowerLoss } from './disk.ts';

/** Its folder is on a tmpfs, which never uses the number of an inode twice. */
export class ModelDisk implements Disk {
  readonly folder: string;
  readonly copies: string;
  private durable: readonly Entry[] = [];

  constructor(folder: string) {
    this.folder = folder;
    this.copies = `${folder}.copies`;
    mkdirSync(this.copies);
  }

  async format(): Promise<void> {
    rmSync(this.folder, { recursive: true, force: true });
    mkdirSync(this.folder);
  }

  async syncAll(): Promise<void> {
    this.onSync('all');
  }

  onSync(extent: 'one' | 'all'): void {
    this.durable = entriesOf(this.folder);
    if (extent === 'all') this.copy(this.durable);
  }

  async losePower({ keeps, losesContents }: PowerLoss): Promise<void> {
    if (keeps === 'nothing') return;
    this.durable = entriesOf(this.folder);
    this.copy(this.durable.filter(({ path }) => keeps === 'all' || !losesContents(path)));
  }

  async recover(): Promise<void> {
    const restored = new Map<number, string>();
    await this.format();
    for (const { path, type, mode, inode, target } of this.durable) {
      const [place, copy] = [join(this.folder, path), join(this.copies, String(inode))];
      if (type === 'link') symlinkSync(target, place);
      else if (type === 'folder') mkdirSync(place);
      else if (restored.has(inode)) linkSync(restored.get(inode)!, place);
      else if (existsSync(copy)) copyFileSync(copy, place);
      else writeFileSync(place, '');
      if (type !== 'link') chmodSync(place, mode);
      restored.set(inode, place);
    }
    rmSync(this.copies, { recursive: true });
    mkdirSync(this.copies);
    this.onSync('all');
  }

  private copy(entries: readonly Entry[]): void {
    for (const { path, type, inode } of entries) {
      const place = this.folder + path;
      if (type === 'file' && existsSync(place)) copyFileSync(place, join(this.copies, String(inode)));
    }
  }
}
