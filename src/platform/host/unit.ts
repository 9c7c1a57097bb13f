import type { Wait } from './command.ts';
import type { UnitFile } from './unit-file.ts';

/** A service of a host as systemd sees it now. */
export interface Unit {
  readonly name: string;
  readonly description: string;
  readonly folder: string;
  readonly state: 'active' | 'activating' | 'inactive' | 'failed';
  readonly result: string;
  readonly enabled: boolean;
  readonly restart: string;
  /** 0: no process. */
  readonly pid: number;
  /** What `systemctl show` says beside the usual, such as `NRestarts`. */
  readonly properties?: readonly (readonly [string, string | number])[];
  start(): void;
  stop(command: string): Generator<Wait, void, boolean>;
  /** Says whether a boot starts it. */
  enable?(atBoot: boolean): void;
  /** Without it a changed unit file is not modelled. */
  readonly file?: UnitFile | undefined;
}
