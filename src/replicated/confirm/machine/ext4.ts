/** A real ext4 on a loop device, which needs root. The device goes away with its mount, and that with the run's namespace. */
import { mkdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Tools } from '../outcome.ts';
import { runTool } from './commands.ts';
import { type Disk, entriesOf, type PowerLoss } from './disk.ts';

/** The image is sparse. A simulated node may store half as much. */
const IMAGE_BYTES = 2 ** 31;
const FORMAT = '-q -b 4096 -N 65536 -J size=8 -E nodiscard,lazy_itable_init=1,lazy_journal_init=1'.split(' ');
/** The flags of EXT4_IOC_SHUTDOWN. The first commits the journal, which has the names of files. */
const [WITH_JOURNAL, AT_ONCE] = ['1', '2'];
/** sandbox.c shuts down no file system without it. */
const MARK = '.firedrill-image';
const MOUNTS_MAX = 20;

async function sync(path: string): Promise<void> {
  const file = await open(path);
  await file.sync().finally(() => file.close());
}

export class Ext4 implements Disk {
  readonly folder: string;
  private readonly image: string;
  private readonly tools: Tools;
  private isMounted = false;

  constructor(folder: string, tools: Tools) {
    this.folder = folder;
    this.image = `${folder}.image`;
    this.tools = tools;
    mkdirSync(folder);
  }

  async format(): Promise<void> {
    await this.unmount();
    rmSync(this.image, { force: true });
    writeFileSync(this.image, '');
    truncateSync(this.image, IMAGE_BYTES);
    await runTool(this.tools.mkfs, [...FORMAT, this.image]);
    await this.mount();
    writeFileSync(join(this.folder, MARK), '');
  }

  syncAll(): Promise<void> {
    return runTool(this.tools.sandbox, ['sync', this.folder]);
  }

  async losePower({ keeps, losesContents }: PowerLoss): Promise<void> {
    if (keeps === 'all') await this.syncAll();
    const entries = keeps === 'names' ? entriesOf(this.folder) : [];
    const kept = entries.filter(({ type, path }) => type === 'file' && !losesContents(path));
    await Promise.all(kept.map(({ path }) => sync(this.folder + path)));
    await runTool(this.tools.sandbox, ['shutdown', this.folder, keeps === 'names' ? WITH_JOURNAL : AT_ONCE]);
  }

  /** A program that is just starting on another host has a copy of all mounts. While it does, the stopped file system lives on. */
  async recover(): Promise<void> {
    for (let tries = 1; ; tries++) {
      try {
        await this.unmount();
        await this.mount();
        return await sync(join(this.folder, MARK));
      } catch (error) {
        if (tries === MOUNTS_MAX) throw error;
        await sleep(tries * 20);
      }
    }
  }

  private async mount(): Promise<void> {
    await runTool(this.tools.mount, [
      '-n',
      '-t',
      'ext4',
      '-o',
      'loop,nosuid,nodev,noinit_itable',
      this.image,
      this.folder,
    ]);
    this.isMounted = true;
  }

  private async unmount(): Promise<void> {
    if (this.isMounted) await runTool(this.tools.umount, ['-n', this.folder]);
    this.isMounted = false;
  }
}
