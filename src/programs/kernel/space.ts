import type { Disk } from '../../sim/disk/disk.ts';
import { DOMAIN, mix3, mixString, scale } from '../../sim/mix.ts';
import type { Allocation } from './calls.ts';

/** How the calls of programs use up the room of a disk. */
export class Space {
  private readonly disk: Disk;
  private readonly key: number;
  /** How much of the disk others filled when a write last ran out of room. */
  private metFillBytes = -1;

  constructor(disk: Disk, key: number) {
    this.disk = disk;
    this.key = key;
  }

  /** How much of a write fits. It ends before the first page that gets no block. If nothing fits, it is left whole, and fails. */
  roomFor(name: string, offset: number, length: number): number {
    const { disk } = this;
    const { sectorBytes } = disk.options;
    const file = disk.journal!.cached.get(name);
    if (file === undefined) return length;
    const needed = disk.unallocatedBytes(file, offset, offset + length);
    if (needed === 0 || needed <= disk.freeBytes(name)) return length;
    if (needed > sectorBytes && disk.freeBytes(name) === 0 && disk.fillBytes !== this.metFillBytes) {
      // Whoever fills the disk does so while this write goes on.
      const draw = mix3(this.key, DOMAIN.program, mixString(0, name), offset | 0, length);
      disk.setFill(disk.fillBytes - scale(draw, 1, needed / sectorBytes - 1) * sectorBytes);
    }
    this.metFillBytes = disk.fillBytes;
    const free = disk.freeBytes(name);
    let end = offset - (offset % sectorBytes);
    while (disk.unallocatedBytes(file, offset, end + sectorBytes) <= free) end += sectorBytes;
    return end > offset ? end - offset : length;
  }

  /** Whether these bytes of a file need new blocks, of a disk that nobody else is filling. */
  isNeeded(name: string, offset: number, length: number): boolean {
    const { disk } = this;
    const file = disk.journal!.cached.get(name);
    if (file === undefined || length === 0 || disk.fillBytes > 0) return false;
    return disk.unallocatedBytes(file, offset, offset + length) > 0;
  }

  allocate(name: string, offset: number, length: number, { clears, reserves, grows }: Allocation): undefined | string {
    const { disk } = this;
    const { sectorBytes } = disk.options;
    const journal = disk.journal!;
    const file = journal.cached.get(name);
    const end = offset + length;
    if (file === undefined) return 'EIO';
    if (reserves && disk.lacks(disk.unallocatedBytes(file, offset, end), name)) return 'ENOSPC';
    const state = journal.stateOf(file);
    if (clears) journal.contents.clear(state, { fromBytes: offset, untilBytes: end }, reserves);
    // ext4 raises the size before it zeroes a range, or in the same transaction.
    const needsSize = clears && grows && end > file.sizeBytes && journal.rules().raisesSizeEarly;
    const clearing = journal.pending.length - 1;
    if (reserves) journal.reserve(file, Math.floor(offset / sectorBytes), Math.ceil(end / sectorBytes));
    if (grows) journal.contents.extend(state, end);
    if (needsSize) for (const change of journal.pending.slice(clearing, -1)) change.needsNext = true;
    return undefined;
  }

  /** Does something that is no call of a program, so that neither a full disk nor an armed fault may refuse it. */
  unhindered(action: () => void): void {
    const { disk } = this;
    const [{ fillBytes }, { armed }] = [disk, disk.faults];
    disk.setFill(0);
    disk.faults.armed = 0;
    action();
    disk.faults.armed = armed;
    disk.setFill(fillBytes);
  }
}
