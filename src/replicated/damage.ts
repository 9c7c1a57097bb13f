import { leaveNote } from '../engine/narrator.ts';
import type { World } from '../sim/world.ts';
import { type Definition, LYING_FSYNC } from '../system/definition/definition.ts';
import { nodeHostsOf } from '../system/definition/hosts.ts';
import { isStorageFault } from '../system/definition/storage-faults.ts';
import { NODE_NOTE } from '../system/explain/notes.ts';

/** Without `damage`, a lying fsync alone may hit every host and excuses nothing. */
export function limitsDamage({ damage, faults = [], strikes = [] }: Definition<unknown>): boolean {
  const kinds = [...faults, ...strikes.map(({ fault }) => fault)];
  return damage !== undefined || kinds.some((kind) => kind !== LYING_FSYNC && isStorageFault(kind));
}

export function damagedNodesMax(definition: Definition<unknown>): number {
  return definition.damage?.nodes ?? Math.max(1, (nodeHostsOf(definition).length - 1) >> 1);
}

/** The budget of storage faults. Nothing shows from outside that a node has repaired itself, so it stays damaged for the run. */
export class DamageBudget {
  readonly hosts = new Set<number>();
  private readonly world: World;
  private readonly definition: Definition<unknown>;
  /** By host: what its disk holds before the run, such as its configuration. */
  private readonly given: readonly ReadonlySet<string>[];

  constructor(world: World, definition: Definition<unknown>) {
    this.world = world;
    this.definition = definition;
    this.given = world.machines.map(({ disk }) => new Set(disk.files()));
  }

  /** Returns why this damage is not allowed, or '' after counting it. */
  refuses(host: number, file: string, sector: number): string {
    const { files } = this.definition.damage ?? {};
    if (files === undefined ? this.given[host]!.has(file) : file.search(files) < 0)
      return `${file} is not among damage.files`;
    if (!this.hosts.has(host) && this.hosts.size >= damagedNodesMax(this.definition))
      return 'damage.nodes allows no further node';
    this.hosts.add(host);
    leaveNote(this.world, `${NODE_NOTE}the damage hits ${sector < 0 ? '' : `sector ${sector} of `}${file}`, host);
    return '';
  }
}
