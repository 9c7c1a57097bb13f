/** Which values of the workload one disk keeps through any power loss. It only reads the disk's structures. */
import type { Disk } from '../../sim/disk/disk.ts';
import type { DiskFile } from '../../sim/disk/file.ts';
import type { Change } from '../../sim/disk/journal/changes.ts';
import type { ChosenState } from '../../sim/disk/journal/chosen-state.ts';
import type { Journal } from '../../sim/disk/journal/journal.ts';
import type { Sector } from '../../sim/disk/sector.ts';
import type { Undone } from '../../sim/disk/undone.ts';
import type { DurableCopy } from '../../sim/events.ts';
import { hasByte, type Remains, worstRemains } from './remains.ts';
import { VALUE_BYTES_MAX, valuesIn } from './scan.ts';

/** Where the device has a value. */
interface Place {
  readonly value: number;
  readonly file: DiskFile;
  readonly sector: Sector;
  readonly offset: number;
}

/** The disk has got its first sure copy of a value, or with `endedBy` has lost its last one. */
export interface Turn extends Pick<DurableCopy, 'path' | 'endedBy'> {
  readonly value: number;
}

export class Holdings {
  readonly journal: Journal;
  private readonly held = new Map<number, Place>();
  private readonly byValue = new Map<number, Place[]>();
  private readonly bySector = new WeakMap<Sector, readonly Place[]>();
  /** The values whose places have changed, or that are on the device without being sure. */
  private readonly doubted = new Set<number>();
  /** What has happened since the last update. */
  private readonly stored = new Map<Sector, DiskFile>();
  private changes: { readonly file: DiskFile; readonly what: Undone }[] = [];
  private hasCommitted = false;
  private remains: readonly Remains[] | undefined;
  private oldestOpen: Change | undefined;
  private readonly window: Buffer;

  constructor(disk: Disk) {
    this.journal = disk.journal!;
    this.window = Buffer.alloc(VALUE_BYTES_MAX + disk.options.sectorBytes);
    disk.watchDevice({
      onStored: (file, sector) => void this.stored.set(sector, file as DiskFile),
      onChange: (file, what) => void this.changes.push({ file: file as DiskFile, what }),
      onCommit: (hasChanges) => {
        this.hasCommitted = true;
        if (hasChanges) this.remains = undefined;
      },
    });
  }

  get hasChanged(): boolean {
    return this.hasStored || this.changes.length > 0;
  }

  /** Whether the device has got any bytes, or the file system has committed, since the last update. */
  get hasStored(): boolean {
    return this.stored.size > 0 || this.hasCommitted || this.hasAged;
  }

  holds(value: number): boolean {
    return this.held.has(value);
  }

  /** `highest` is the number of the newest value that a client has sent. */
  update(highest: number): Turn[] {
    const { doubted, journal } = this;
    for (const [sector, file] of this.stored) this.scan(file, sector, highest);
    if (this.changes.length > 0 || this.hasAged) this.remains = undefined;
    if (this.remains === undefined) {
      this.oldestOpen = journal.pending.find((change) => change.what !== undefined && !journal.isOverdue(change));
      for (const value of this.held.keys()) doubted.add(value);
    }
    const turns = [...doubted].flatMap((value) => this.review(value) ?? []);
    this.stored.clear();
    this.changes = [];
    this.hasCommitted = false;
    return turns;
  }

  /** A legal outcome of a power loss that lacks this value, if there is one. */
  worstFor(value: number): ChosenState {
    const lacking = worstRemains(this.journal).find((remains) => this.placeIn(remains, value) === undefined);
    return { kind: 'all-lost', keepsBelow: lacking?.below ?? 0 };
  }

  /** The file system commits old changes by itself. */
  private get hasAged(): boolean {
    return this.oldestOpen !== undefined && this.journal.isOverdue(this.oldestOpen);
  }

  private review(value: number): Turn | undefined {
    const former = this.held.get(value);
    const places = this.byValue.get(value)!.filter((place) => this.isOnDevice(place));
    this.byValue.set(value, places);
    this.remains ??= worstRemains(this.journal);
    const isSure = this.remains.every((remains) => this.placeIn(remains, value) !== undefined);
    if (isSure || places.length === 0) this.doubted.delete(value);
    if (!isSure) {
      this.held.delete(value);
      return former && { value, path: former.file.name, endedBy: this.endOf(former) };
    }
    const place = this.placeIn(this.remains[0]!, value)!;
    this.held.set(value, place);
    return former ? undefined : { value, path: place.file.name };
  }

  private endOf({ file, sector }: Place): NonNullable<Turn['endedBy']> {
    for (const { file: changed, what } of this.changes) {
      const { change, to } = what;
      if (changed !== file && to !== file.name) continue;
      if (change === 'removal' || change === 'rename' || change === 'truncation' || change === 'hole') return change;
    }
    return this.stored.has(sector) ? 'overwrite' : 'removal';
  }

  private isOnDevice({ file, sector }: Place): boolean {
    const { journal } = this;
    if (!journal.states.has(file)) return false;
    return file.sectors[sector.index] === sector || journal.durableSector(file, sector.index) === sector;
  }

  private placeIn(remains: Remains, value: number): Place | undefined {
    return this.byValue.get(value)?.find(({ file, offset }) => hasByte(remains, file, offset));
  }

  /** The end of the page before it is read too, because a value may lie across the two. */
  private scan(file: DiskFile, sector: Sector, highest: number): void {
    const { window, byValue, doubted } = this;
    const { sectorBytes } = file.context;
    const bytes = sector.durable ?? [];
    const before = file.sectors[sector.index - 1]?.durable?.subarray(sectorBytes - VALUE_BYTES_MAX) ?? [];
    window.fill(0, 0, VALUE_BYTES_MAX).set(before);
    window.set(bytes, VALUE_BYTES_MAX);
    const start = sector.index * sectorBytes - VALUE_BYTES_MAX;
    const former = this.bySector.get(sector) ?? [];
    const places = valuesIn(window.subarray(0, VALUE_BYTES_MAX + bytes.length), highest).map(
      ({ value, offset }, at) => {
        const known = former[at];
        if (known?.value === value && known.offset === start + offset) return known;
        const place = { value, file, sector, offset: start + offset };
        byValue.set(value, [...(byValue.get(value) ?? []), place]);
        doubted.add(value);
        return place;
      },
    );
    for (const gone of former.filter((place, at) => place !== places[at])) {
      const rest = byValue.get(gone.value)!.filter((place) => place !== gone);
      byValue.set(gone.value, rest);
      doubted.add(gone.value);
    }
    this.bySector.set(sector, places);
  }
}
