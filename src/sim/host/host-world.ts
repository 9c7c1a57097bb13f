import type { ProcessAssertion } from '../api.ts';
import type { WorldCore } from '../core.ts';
import type { Decisions } from '../decisions.ts';
import type { IoEvent } from '../events.ts';
import type { Network } from '../network/network.ts';
import type { JournalLine, StopCause } from './journal.ts';

/** The world as one of its machines sees it; `World` says what each member means. */
export interface HostWorld<Machine> extends WorldCore {
  readonly machines: readonly Machine[];
  readonly network: Network;
  readonly decisions: Decisions | null;
  readonly unit: string;
  readonly logging: boolean;
  readonly rarities: boolean;
  readonly onStart: ((machine: Machine) => void) | null;
  readonly onStop: ((machine: Machine, cause: StopCause, isOwn: boolean) => void) | null;
  readonly onAssertion: ((machine: Machine, error: ProcessAssertion) => void) | null;
  readonly onLog: ((machine: Machine, line: JournalLine) => void) | null;
  onException(machine: Machine, error: unknown): void;
  mark(name: string, host: number, event?: IoEvent): void;
}
