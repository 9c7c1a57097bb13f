/** Checks the states after a power loss against the table in docs/internals/file-systems.md. The model here shares no code with the disk. */
import { describe, expect, it } from 'vitest';
import { OPEN } from '../../../src/programs/kernel/calls.ts';
import { type Stream, stream } from '../../../src/sim/random.ts';
import { sweep } from '../../support/sweep.ts';
import { type FileSystem, Host, PAGE } from './host.ts';

const PATHS = ['a', 'b', 'd', 'e', 'd/a', 'd/b', 'e/a', 'd/e', 'd/e/a'].map((name) => `/app/${name}`);
/** All offsets and lengths are multiples of this, so one number stands for so many bytes. */
const CELL = 256;
const [SECTOR_CELLS, PAGE_CELLS, CELLS] = [512 / CELL, PAGE / CELL, (4 * PAGE) / CELL];

/** What a file may hold after a power loss. */
class Allowed {
  cells: number[] = [];
  sizes = new Set([0]);
  /** For each sector, every content that it has had since it was last synced. */
  readonly sectors = Array.from({ length: CELLS / SECTOR_CELLS }, () => [[0, 0]]);
  /** A truncation or a hole zeroes its part of whichever content the sector has on the disk. */
  cleared = new Set<number>();

  set(from: number, until: number, value: number, size = Math.max(until, this.cells.length)): void {
    // A write behind a gap lets the former last page be written back whole.
    const endOfPage = Math.ceil(this.cells.length / PAGE_CELLS) * PAGE_CELLS;
    if (value > 0 && endOfPage <= from) this.sizes.add(endOfPage);
    for (let at = from + 1; value > 0 && at < Math.min(size, until + PAGE_CELLS); at++)
      if (at % PAGE_CELLS === 0 && at > Math.min(...this.sizes)) this.sizes.add(at);
    for (let at = from; value === 0 && at < until; at++) this.cleared.add(at);
    this.cells = Array.from({ length: size }, (_, at) => (at >= from && at < until ? value : (this.cells[at] ?? 0)));
    this.sizes.add(size);
    for (const [index, contents] of this.sectors.entries()) contents.push(this.sector(index));
  }

  sync(from = 0, until = CELLS): void {
    for (let index = Math.floor(from / SECTOR_CELLS); index * SECTOR_CELLS < until; index++)
      this.sectors[index] = [this.sector(index)];
    this.cleared = new Set([...this.cleared].filter((at) => at < from || at >= until));
    this.sizes = new Set(until === CELLS ? [this.cells.length] : [...this.sizes].filter((size) => size >= until));
  }

  problemWith(found: readonly number[]): string {
    if (!this.sizes.has(found.length)) return `the size ${found.length}`;
    const fits = (value: number, at: number): boolean =>
      at >= found.length || found[at] === value || (found[at] === 0 && this.cleared.has(at));
    const wrong = this.sectors.findIndex(
      (contents, index) => !contents.some((each) => each.every((value, at) => fits(value, index * SECTOR_CELLS + at))),
    );
    return wrong < 0 ? '' : `sector ${wrong}`;
  }

  private sector(index: number): number[] {
    return [0, 1].map((at) => this.cells[index * SECTOR_CELLS + at] ?? 0);
  }
}

type Tree = Record<string, number>;
const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/'));

class Trial {
  readonly host: Host;
  readonly calls: string[] = [];
  private readonly draw: Stream;
  private readonly fileSystem: FileSystem;
  private readonly allowed = new Map<number, Allowed>();
  /** The inode of each path after every change of names, and the first of these that a power loss may leave. */
  private trees: Tree[] = [{}];
  private oldest = 0;
  /** By inode: the tree after the last change of its names or entries. */
  private readonly changedAt = new Map<number, number>();
  private value = 0;

  constructor(fileSystem: FileSystem, seed: number) {
    this.fileSystem = fileSystem;
    this.host = new Host(fileSystem, seed);
    this.draw = stream(seed, 'calls');
  }

  step(): void {
    const { draw, host } = this;
    const known = Object.keys(this.trees.at(-1)!);
    const path = draw.pick(known.length > 0 && draw.chance(3, 4) ? known : PATHS);
    const status = host.files.stat(path);
    if (typeof status === 'string' || draw.chance(1, 4)) this.changeNames(path, draw.pick(PATHS));
    else if (status.kind === 'file') this.changeData(path, status.ino);
    else {
      this.calls.push(`sync ${path}`);
      host.sync(path);
      this.oldest = Math.max(
        this.oldest,
        this.fileSystem === 'ext4' ? this.trees.length - 1 : (this.changedAt.get(status.ino) ?? 0),
      );
    }
  }

  /** Returns the rule that is broken, or ''. */
  losePower(): string {
    const { host } = this;
    this.calls.push('power loss');
    const chosen = [{ kind: 'all-lost' }, { kind: 'torn' }, { kind: 'one-lost', nth: this.draw.int(1, 4) }] as const;
    const state = this.draw.chance(1, 3) ? this.draw.pick(chosen) : undefined;
    host.disk.powerLoss(`loss ${this.calls.length}`, 'mix', undefined, undefined, state);
    const homeless = host.disk.files().map((name) => parentOf(name.replace(/\/$/, '')));
    if (homeless.some((folder) => folder !== '/app' && !host.disk.fileExists(`${folder}/`)))
      return 'a folder is missing';
    host.boot();
    const tree = this.tree();
    const isPrefix = this.trees.slice(this.oldest).some((each) => JSON.stringify(each) === JSON.stringify(tree));
    if (this.fileSystem !== 'posix' && !isPrefix) return `the names ${JSON.stringify(tree)}`;
    for (const [path, ino] of Object.entries(tree)) {
      if (!host.disk.fileExists(path)) continue;
      const found = this.cellsOf(path);
      const allowed = this.allowedOf(ino);
      const problem = allowed.problemWith(found);
      if (problem !== '') return `${problem} of ${path}: ${found}`;
      // Another name of the same file must now show exactly the same.
      allowed.cells = found;
      allowed.sync();
    }
    [this.trees, this.oldest] = [[tree], 0];
    this.changedAt.clear();
    return '';
  }

  private changeNames(path: string, to: string): void {
    const { files } = this.host;
    const before = this.trees.at(-1)!;
    const call = this.draw.pick(
      path in before ? ['rename', 'rename', 'link', 'unlink', 'rmdir'] : ['open', 'open', 'mkdir'],
    );
    if (call === 'open') files.close(files.open(path, OPEN.O_CREAT) as number);
    else if (call === 'rename' || call === 'link') files[call](path, to);
    else files[call as 'mkdir' | 'unlink' | 'rmdir'](path);
    const tree = this.tree();
    const changed = [path, to].filter((each) => tree[each] !== before[each]);
    if (changed.length === 0) return;
    this.calls.push(`${call} ${path} ${to}`);
    for (const each of changed.flatMap((name) => [name, parentOf(name)]))
      if (each in tree) this.changedAt.set(tree[each]!, this.trees.length);
    this.trees.push(tree);
  }

  private changeData(path: string, ino: number): void {
    const { draw } = this;
    const { files } = this.host;
    const allowed = this.allowedOf(ino);
    const size = allowed.cells.length;
    const from = draw.pick([0, Math.min(size, 40), draw.int(0, 40)]);
    const until = from + draw.int(1, 23);
    const call = draw.pick([
      'write',
      'write',
      'write',
      'synced write',
      'direct write',
      'truncate',
      'punch',
      'fsync',
      'fdatasync',
    ]);
    const fd = files.open(path, OPEN.O_RDWR) as number;
    const range = { fromBytes: from * CELL, untilBytes: until * CELL };
    this.calls.push(`${call} ${path} ${from}..${until}`);
    if (call.endsWith('write')) {
      files.write(fd, new Uint8Array((until - from) * CELL).fill(++this.value), from * CELL);
      allowed.set(from, until, this.value);
    } else if (call === 'truncate') {
      files.ftruncate(fd, from * CELL);
      allowed.set(from, size, 0, from);
    } else if (call === 'punch') {
      files.fallocate(fd, from * CELL, (until - from) * CELL, { clears: true, reserves: false, grows: false });
      allowed.set(from, until, 0, size);
      // ext4 first raises the size on the disk to the end of the hole.
      if (this.fileSystem === 'ext4' && until < size && until > Math.min(...allowed.sizes)) allowed.sizes.add(until);
    } else {
      files.fsync(fd, { isDataOnly: call === 'fdatasync' });
      allowed.sync();
    }
    if (call === 'fsync') this.oldest = Math.max(this.oldest, this.changedAt.get(ino) ?? 0);
    if (call === 'direct write') files.journal.noteInDevice(path, { range });
    if (call === 'synced write') {
      files.fsync(fd, { isDataOnly: true, range });
      allowed.sync(from, until);
    }
    files.journal.noteClose(path);
    files.close(fd);
    if (`${this.cellsOf(path)}` !== `${allowed.cells}`) throw new Error(`a wrong read after ${this.calls.join('\n')}`);
  }

  private allowedOf(ino: number): Allowed {
    if (!this.allowed.has(ino)) this.allowed.set(ino, new Allowed());
    return this.allowed.get(ino)!;
  }

  private cellsOf(path: string): number[] {
    const bytes = this.host.disk.peekCached(path, 0, Infinity)!;
    return Array.from({ length: Math.ceil(bytes.length / CELL) }, (_, at) => bytes[at * CELL]!);
  }

  private tree(): Tree {
    const { disk, files } = this.host;
    return Object.fromEntries(disk.files().map((name) => [name.replace(/\/$/, ''), files.inode(name).ino]));
  }
}

describe.each(['ext4', 'xfs', 'posix'] as const)('on %s', (fileSystem) => {
  it('random calls and power losses leave only states that the rules allow', () => {
    for (let seed = 1; seed <= sweep(200, 3_000); seed++) {
      const trial = new Trial(fileSystem, seed);
      for (let loss = 0; loss < 5; loss++) {
        for (let step = 0; step < 4 + (seed % 20); step++) trial.step();
        expect(trial.losePower(), `seed ${seed}:\n${trial.calls.join('\n')}\n`).toBe('');
      }
    }
  });
});
