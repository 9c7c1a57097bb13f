import type { JournalLine } from '../../sim/host/journal.ts';
import type { Machine } from '../../sim/host/machine.ts';

export interface Amounts {
  readonly milliCpu: number;
  readonly bytes: number;
}

/** What a process is started from. */
export interface Release {
  /** `orders:v2` */
  readonly image: string;
  /** Variables that its supervisor adds to its own. */
  readonly env: ReadonlyMap<string, string>;
  /** Variables of its own that an operator has removed. */
  readonly unset?: readonly string[] | undefined;
}

/**
 * What systemd, Docker and Kubernetes need to know of the programs that they run, be they models or a user's own.
 * A program runs exactly while its machine `isUp`: they start it with `machine.start()` and kill it with
 * `machine.stop('stop')`, and a program that ends by itself calls `machine.stop('exit')` or `machine.stop('crash')`.
 */
export interface Runtime {
  /** Whether the registry has an image, and one that the machine can run. Without this, it has all. */
  exists?(image: string, machine?: Machine): boolean;
  /** The names of all variables that the machine's program has. */
  variablesOf?(machine: Machine): readonly string[];
  /** From now on, a start of the machine runs this release. */
  install?(machine: Machine, release: Release): void;
  /** Sends SIGTERM, and says whether the program will end by itself. It is killed if it outlasts the grace period. */
  terminate?(machine: Machine): boolean;
  /** The readiness probe of a program that runs. Without this, it always passes. */
  isReady?(machine: Machine): boolean;
  usage?(machine: Machine): Amounts;
  /** Whether the program wrote a line of its host's journal. Without this, those of the fleet's `unit` are its own. */
  wrote?(line: JournalLine): boolean;
}
