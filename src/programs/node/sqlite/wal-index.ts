import type { Instance } from './wasm.ts';

const REGION_BYTES = 32_768;

/**
 * The memory that the processes of a host share for one database in WAL mode. Each process has a memory of its own and
 * only one runs at a time, so the bytes move to a process when it needs them.
 */
export class WalIndex {
  private regions: Buffer[] = [];
  /** For each process, where its regions lie, and how many of its connections use them. */
  private readonly mappings = new Map<Instance, { readonly pointers: number[]; users: number }>();
  private holder: Instance | null = null;

  /** The first user finds the index empty, and SQLite then recovers it from the log. */
  attach(instance: Instance): void {
    if (this.mappings.size === 0) this.regions = [];
    const mapping = this.mappings.get(instance) ?? { pointers: [], users: 0 };
    this.mappings.set(instance, mapping);
    mapping.users++;
  }

  detach(instance: Instance): void {
    const mapping = this.mappings.get(instance)!;
    if (--mapping.users > 0) return;
    if (this.holder === instance) this.collect();
    for (const pointer of mapping.pointers) instance.c.free(pointer);
    this.mappings.delete(instance);
  }

  /** The address of a region; 0 if there is none and none is to be made. */
  map(instance: Instance, index: number, extend: boolean): number {
    this.moveTo(instance);
    if (index >= this.regions.length && !extend) return 0;
    const { pointers } = this.mappings.get(instance)!;
    while (this.regions.length <= index) this.regions.push(Buffer.alloc(REGION_BYTES));
    while (pointers.length <= index) pointers.push(instance.allocate(this.regions[pointers.length]!));
    return pointers[index]!;
  }

  moveTo(instance: Instance): void {
    if (this.holder === instance) return;
    this.collect();
    for (const [index, at] of this.mappings.get(instance)!.pointers.entries())
      instance.heap.set(this.regions[index]!, at);
    this.holder = instance;
  }

  /** Makes the next reader recover the index from the log. */
  clear(): void {
    this.holder = null;
    for (const region of this.regions) region.fill(0);
  }

  private collect(): void {
    const { holder } = this;
    if (holder === null) return;
    for (const [index, at] of this.mappings.get(holder)!.pointers.entries())
      holder.heap.copy(this.regions[index]!, 0, at, at + REGION_BYTES);
    this.holder = null;
  }
}
