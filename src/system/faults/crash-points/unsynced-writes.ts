/** Remembers which functions have written to each file since its last sync, so that a lost write is known by its code. */
import type { CallInProgress, CallVisit } from '../../../programs/kernel/call-watcher.ts';
import type { Thread } from '../../../programs/linux/tasks/tasks.ts';
import type { Us } from '../../../sim/time.ts';
import type { World } from '../../../sim/world.ts';
import { type Site, Sites } from './sites.ts';

export interface UnsyncedWrite {
  readonly atUs: Us;
  readonly site: Site;
}

const ofWorlds = new WeakMap<World, UnsyncedWrites>();

export class UnsyncedWrites {
  /** By host and path. */
  private readonly files = new Map<string, UnsyncedWrite[]>();
  /** For writes that are no crash points, such as those of a boot. A power loss can take them too. */
  private readonly sites = new Sites([]);
  private readonly world: World;

  constructor(world: World) {
    this.world = world;
    ofWorlds.set(world, this);
  }

  /** Undefined in a run that does not need them. */
  static of(world: World): UnsyncedWrites | undefined {
    return ofWorlds.get(world);
  }

  visit(call: CallInProgress, thread: Thread | undefined, known: Site | undefined): CallVisit | undefined {
    const { name, host, path, owner } = call;
    if (thread === undefined || (name !== 'write' && name !== 'fsync')) return undefined;
    const site = name === 'write' ? (known ?? this.sites.of(call, thread)) : undefined;
    const atUs = this.world.nowUs;
    return (moment) => {
      if (moment !== 'after' || !owner.isAlive) return;
      const key = `${host} ${path}`;
      const writes = this.files.get(key) ?? [];
      if (site !== undefined) writes.push({ atUs, site });
      this.files.set(key, name === 'fsync' ? writes.filter((write) => write.atUs > atUs) : writes);
    };
  }

  /** Returns the writes to a file that has lost data, and forgets them. */
  take(host: number, path: string): readonly UnsyncedWrite[] {
    const key = `${host} ${path}`;
    const writes = this.files.get(key) ?? [];
    this.files.delete(key);
    return writes;
  }
}
