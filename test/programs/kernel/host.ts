import { OPEN } from '../../../src/programs/kernel/calls.ts';
import type { FileChanges } from '../../../src/programs/kernel/file-changes.ts';
import { Files } from '../../../src/programs/kernel/files.ts';
import { Inodes } from '../../../src/programs/kernel/inodes.ts';
import type { Disk } from '../../../src/sim/disk/disk.ts';
import { FILE_SYSTEMS } from '../../../src/sim/disk/journal/file-systems.ts';
import type { SyncScope } from '../../../src/sim/disk/sector.ts';
import type { Machine } from '../../../src/sim/host/machine.ts';
import type { TestCore } from '../../support/core.ts';
import { bench } from '../../support/disk.ts';

export const PAGE = 4_096;
export type FileSystem = keyof typeof FILE_SYSTEMS;

/** The files of one host, without programs. */
export class Host {
  readonly core: TestCore;
  readonly disk: Disk;
  files!: Files;
  private readonly inodes = new Inodes();

  constructor(fileSystem: FileSystem, seed = 1) {
    ({ core: this.core, disk: this.disk } = bench(seed));
    this.disk.format(() => FILE_SYSTEMS[fileSystem]);
    this.boot();
  }

  boot(): void {
    const unwatched = { note() {} } as unknown as FileChanges;
    this.files = new Files({ disk: this.disk, id: 0 } as Machine, this.core.seed, this.inodes, unwatched, () => 0);
  }

  open(path: string, flags = 0): number {
    return this.files.open(path, OPEN.O_RDWR | OPEN.O_CREAT | flags) as number;
  }

  write(path: string, offset: number, length: number, letter = 'x'): number | string {
    return this.files.write(this.open(path), Buffer.alloc(length, letter), offset);
  }

  sync(path: string, scope?: SyncScope): void {
    const fd = this.files.open(path, OPEN.O_RDONLY) as number;
    this.files.fsync(fd, scope);
    this.files.close(fd);
  }

  /** The files of a folder with their runs of equal bytes, such as `f=100o20_`. A `_` is a zero. */
  show(folder: string): string {
    const contentOf = (name: string): string =>
      Buffer.from(this.disk.peekCached(`${folder}/${name}`, 0, Infinity) ?? [])
        .toString()
        .replace(/(.)\1*/g, (run, letter) => `${run.length}${letter === '\0' ? '_' : letter}`);
    const names = this.files.scandir(folder);
    return typeof names === 'string' ? names : names.map((name) => `${name}=${contentOf(name)}`).join(' ');
  }
}
