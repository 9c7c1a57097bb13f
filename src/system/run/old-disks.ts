/**
 * The canary `old-disks`. On empty disks many clusters would not start, or would lack their topic. On those of an early
 * moment they serve as usual, so only a check of the data can notice.
 */

import type { Engine } from '../../engine/engine.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import type { Installation } from '../../programs/supervisor/kernel.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import { type DiskImage, restoreDisk, saveDisk } from '../boot/disk-image.ts';

export class OldDisks {
  private readonly engine: Engine;
  private readonly installations: readonly Installation[];
  private readonly images = new Map<number, DiskImage>();
  private readonly onLoss: (savedUs: Us) => void;
  private savedUs: Us = 0;

  /** `onLoss` is called when the first disk is put back. */
  constructor(engine: Engine, installations: readonly Installation[], onLoss: OldDisks['onLoss']) {
    this.onLoss = onLoss;
    this.engine = engine;
    this.installations = installations;
  }

  /** All disks are copied at one moment, so that they fit together. */
  saveWhen(hosts: readonly number[], hasWritten: () => boolean): void {
    const { world } = this.engine;
    this.savedUs = world.nowUs;
    if (!hasWritten()) this.engine.appoint(world.nowUs + MS, () => this.saveWhen(hosts, hasWritten));
    else
      for (const host of hosts)
        this.images.set(host, saveDisk(world.machines[host]!.disk, this.installations[host]!.inodes));
  }

  putBack({ id, disk }: Machine): void {
    const image = this.images.get(id);
    if (image === undefined) return;
    this.images.delete(id);
    restoreDisk(disk, this.installations[id]!.inodes, image);
    const { flags } = factsIn(this.engine.world);
    if (!flags.has('hasPlantedBugFired')) this.onLoss(this.savedUs);
    flags.add('hasPlantedBugFired');
  }
}
