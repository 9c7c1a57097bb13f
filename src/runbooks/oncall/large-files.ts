/** Files that fill a host's disk. Only the shells see them, and the disk has their bytes for as long as they exist. */
import type { HostTree } from '../../engine/reach.ts';
import { fired, type InjectionResult, type Strike } from '../../faults/strike.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { SECOND } from '../../sim/time.ts';
import { machineAt, type Site } from './site.ts';

const DAY_MS = 86_400_000;

export class LargeFiles {
  /** Null in a run without shells, in which nobody can remove a file. */
  treeOf: ((host: string) => HostTree) | null = null;
  private readonly site: Site;
  private readonly files: { readonly machine: Machine; readonly sizeNow: () => number; bytes: number }[] = [];

  constructor(site: Site) {
    this.site = site;
  }

  /** Under Docker and with `oneHost`, the operator's host stands for those of all services. */
  get isShared(): boolean {
    return this.site.oneHost || this.site.platform === 'docker';
  }

  inject(machine: Machine, strike: Strike): InjectionResult {
    const { site, files } = this;
    const { disk } = machine;
    const path = strike.choice('path');
    const tree = this.treeOf?.((this.isShared ? machineAt(site, site.operator) : machine).name);
    if (!/^(\/[^/]+)+$/.test(path) || (tree?.walk(path).length ?? 0) > 0)
      throw new UserError(
        `fault ${strike.fault.label}: ${path} is not an absolute path of a new file`,
        'give a path such as /var/log/app/debug.log.1',
      );
    const bytes = Math.max(0, Math.floor((disk.capacityBytes * strike.number('percent')) / 100) - disk.usedBytes());
    const sizeNow = tree?.writeLarge(path, bytes, strike.number('ageDays') * DAY_MS) ?? (() => bytes);
    disk.setFill(disk.fillBytes + bytes);
    if (files.push({ machine, sizeNow, bytes }) === 1) {
      site.engine.repeat(SECOND, () => {
        this.account();
        return SECOND;
      });
    }
    return fired();
  }

  /** Gives the disks back what has been removed. */
  account(): void {
    for (const file of this.files) {
      const [{ disk }, bytes] = [file.machine, file.sizeNow()];
      disk.setFill(disk.fillBytes + bytes - file.bytes);
      file.bytes = bytes;
    }
  }
}
