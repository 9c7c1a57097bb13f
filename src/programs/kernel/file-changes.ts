import { posix } from 'node:path';
import type { Machine } from '../../sim/host/machine.ts';
import { DOMAIN, mix2, mixString, scale } from '../../sim/mix.ts';
import { SECOND } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import type { Agenda } from './agenda.ts';
import type { Closable, FileChange } from './calls.ts';

/** Linux writes a file back when it has been dirty for dirty_expire_centisecs, and looks every dirty_writeback_centisecs. */
const WRITE_BACK_US = [30 * SECOND, 35 * SECOND] as const;

interface Watcher {
  readonly path: string;
  readonly onChange: (change: FileChange, name: string) => void;
}

/** What follows a change of a file: watchers hear of it, and in time it is written back to the disk. */
export class FileChanges {
  private readonly world: World;
  private readonly machine: Machine;
  private readonly agenda: Agenda;
  private readonly writesBack: boolean;
  private readonly watchers = new Set<Watcher>();
  private readonly dirty = new Set<string>();

  constructor(world: World, machine: Machine, agenda: Agenda, writesBack: boolean) {
    this.world = world;
    this.machine = machine;
    this.agenda = agenda;
    this.writesBack = writesBack;
  }

  watch(path: string, onChange: Watcher['onChange']): Closable {
    const watcher = { path, onChange };
    this.watchers.add(watcher);
    return { close: () => void this.watchers.delete(watcher) };
  }

  /** `name` is a name on the disk. */
  note(change: FileChange, name: string): void {
    if (this.writesBack && !this.dirty.has(name)) {
      const draw = mix2(this.world.seed, DOMAIN.program, this.machine.id, mixString(0, name));
      this.dirty.add(name);
      this.agenda.after(scale(draw, ...WRITE_BACK_US), () => this.writeBack(name));
    }
    for (const watcher of this.watchers) {
      if (name !== watcher.path && name !== `${watcher.path}/` && posix.dirname(name) !== watcher.path) continue;
      this.agenda.after(0, () => this.watchers.has(watcher) && watcher.onChange(change, posix.basename(name)));
    }
  }

  private writeBack(name: string): void {
    const { disk } = this.machine;
    if (this.world.nowUs < disk.queue.stallUntilUs) this.agenda.after(SECOND, () => this.writeBack(name));
    else {
      this.dirty.delete(name);
      disk.writeBack(name);
    }
  }
}
