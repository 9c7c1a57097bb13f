import { leaveNote } from '../../engine/narrator.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { itemAt } from '../../sim/invariant.ts';
import type { Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import { type Definition, LYING_FSYNC } from '../../system/definition/definition.ts';
import { nodeHostsOf } from '../../system/definition/hosts.ts';
import { isStorageFault } from '../../system/definition/storage-faults.ts';
import type { Cover } from '../../system/run/excuses.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { Membership } from '../members/membership.ts';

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
  private lastHostHitUs: Us = 0;
  private readonly world: World;
  private readonly definition: Definition<unknown>;
  private readonly members: Membership;
  /** By host: what its disk holds before the first boot, such as its configuration. */
  private readonly given: readonly ReadonlySet<string>[];

  constructor({ engine: { world }, definition, evidence }: ClusterRun, members: Membership) {
    this.world = world;
    this.members = members;
    this.definition = definition;
    this.given = world.machines.map(({ id, disk }) => new Set(evidence.givenFiles.get(id) ?? disk.files()));
  }

  /** Whether some group has no undamaged majority. A damaged service outside the cluster counts in each group. */
  get hasTakenQuorum(): boolean {
    const nodes = nodeHostsOf(this.definition);
    return this.lacksQuorum([...this.hosts].filter((host) => !nodes.includes(host)).length);
  }

  /** Without a quorum no host need get anywhere. Nothing shows whether the cluster needs a service that is no node. */
  get cover(): Cover | undefined {
    if (!this.hasTakenQuorum) return undefined;
    const { machines } = this.world;
    return {
      evidence: `the damage to ${[...this.hosts].map((host) => itemAt(machines, host).name).join(' and ')}`,
      hosts: machines.map(({ id }) => id),
      fromUs: this.lastHostHitUs,
      untilUs: Infinity,
      doubt: this.lacksQuorum(0) ? undefined : 'whether the cluster needs a damaged service that is none of its nodes',
    };
  }

  /** Returns why this damage is not allowed, or '' after counting it. */
  refuses(host: number, file: string, sector: number): string {
    const { files } = this.definition.damage ?? {};
    if (files === undefined ? itemAt(this.given, host).has(file) : file.search(files) < 0)
      return `${file} is not among damage.files`;
    if (!this.hosts.has(host) && !this.hasRoomFor(host)) return 'damage.nodes allows no further node';
    if (!this.hosts.has(host)) this.lastHostHitUs = this.world.nowUs;
    this.hosts.add(host);
    leaveNote(this.world, 'node', `the damage hits ${sector < 0 ? '' : `sector ${sector} of `}${file}`, host);
    return '';
  }

  /** By default, learners and spares do not make room for further damaged voters. */
  private hasRoomFor(host: number): boolean {
    if (this.hosts.size >= damagedNodesMax(this.definition)) return false;
    if (this.definition.damage?.nodes !== undefined) return true;
    const groups = this.members.activeGroups.filter((group) => group.some(({ id }) => id === host));
    return groups.every((group) => this.countIn(group) < Math.max(1, (group.length - 1) >> 1));
  }

  private lacksQuorum(damagedOutside: number): boolean {
    return this.members.activeGroups.some((group) => {
      const damaged = this.countIn(group) + damagedOutside;
      return damaged > 0 && 2 * damaged >= group.length;
    });
  }

  private countIn(group: readonly Machine[]): number {
    return group.filter(({ id }) => this.hosts.has(id)).length;
  }
}
