/** A host of a real run: its name, its address, its disk and the files that its programs see. */
import { writeFileSync } from 'node:fs';
import { UserError } from '../../../plan/user-error.ts';
import { HOME } from '../../../programs/kernel/calls.ts';
import { STATE_PATH, STATE_VARIABLE } from '../../../programs/kernel/state-file.ts';
import type { Tools } from '../outcome.ts';
import type { Disk } from './disk.ts';
import { DEVICES, layOut, type Mount, type TreeWishes } from './file-tree.ts';
import type { Network } from './network.ts';

/** How a program is started. All paths are those on its host. */
export interface Launch {
  readonly executable: string;
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

export interface HostParts {
  readonly name: string;
  readonly address: string;
  readonly disk: Disk;
  readonly network: Network;
  readonly tools: Tools;
  readonly tree: TreeWishes;
}

export class Host {
  readonly name: string;
  readonly address: string;
  readonly disk: Disk;
  private readonly parts: HostParts;
  private mounts: readonly Mount[] = [];
  private launchCount = 0;

  constructor(parts: HostParts) {
    this.name = parts.name;
    this.address = parts.address;
    this.disk = parts.disk;
    this.parts = parts;
  }

  /** Gives it the disk of its first boot. */
  async install(): Promise<void> {
    await this.disk.format();
    this.mounts = layOut(this.disk.folder, this.parts.tree);
    await this.disk.syncAll();
  }

  connect(): Promise<void> {
    return this.parts.network.connect(this.address);
  }

  /** The command whose input and output lead to a port on this host's own loopback. */
  dial(port: number): string[] {
    return [this.parts.tools.sandbox, 'dial', this.parts.network.namespaceOf(this.address), String(port)];
  }

  /** The command that runs a program here. Its words go through a file, because anybody can list a command line. */
  commandFor({ executable, argv, env }: Launch, reportsCalls: boolean): string[] {
    const { disk, network, tools } = this.parts;
    const pairs = [
      ['name', this.name],
      ['root', disk.folder],
      ['network', network.namespaceOf(this.address)],
      ['folder', HOME],
      ['executable', executable],
      ...argv.map((word) => ['argument', word]),
      ...Object.entries(env).map((pair) => ['variable', pair.join('=')]),
      ...this.mounts.map(([real, onHost]) => ['from', real, 'to', onHost]),
      ...DEVICES.map((device) => ['device', device]),
      ...(env[STATE_VARIABLE] === STATE_PATH ? [['hook', STATE_PATH]] : []),
      ...(reportsCalls ? [['reports', '']] : []),
      ...(reportsCalls && disk.copies !== undefined ? [['copies', disk.copies]] : []),
    ];
    const words = pairs.flat();
    // The words after a NUL would be taken for keys.
    if (words.some((word) => word.includes('\0')))
      throw new UserError(`an argument or a variable on ${this.name} has a NUL`, 'remove it');
    const file = `${disk.folder}.launch-${++this.launchCount}`;
    writeFileSync(file, `${words.join('\0')}\0`);
    return [tools.sandbox, 'run', file];
  }
}
