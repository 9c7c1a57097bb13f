import type { FindingFacts, OpenFacts } from '../plan/finding-facts.ts';
import type { FaultPlan, OperatorStep } from '../plan/plan.ts';
import type { Us } from '../sim/time.ts';
import type { AppliedEntry } from './look.ts';

/** Where a property puts what it found. `site` is a literal of the source (R23). */
export type Report = (property: string, site: string, args: OpenFacts) => void;

/** What keeps a system from counting as recovered. */
export interface Lack {
  readonly pending: string;
  /** The property that answers for it, where the system has a nearer one than INV-RECOVERS. */
  readonly property?: string;
}

/** What happens in a run of any system. From `prepared` on they are a scenario's, in the order in which they come. */
export type RunEvent =
  | { readonly kind: 'fault'; readonly fault: FaultPlan }
  /** A handler of the host's process has thrown; the process ends. */
  | { readonly kind: 'exception'; readonly host: number; readonly error: unknown }
  /** For screens and reports, so a system need tell these two only while the trace is recording. */
  | { readonly kind: 'applied'; readonly host: number; readonly entry: AppliedEntry }
  | { readonly kind: 'outcome-unknown'; readonly host: number }
  /** The scene is set, and the incident is still to come. */
  | { readonly kind: 'prepared' }
  /** The monitor has scraped its targets and evaluated its rules. */
  | { readonly kind: 'scraped' }
  /** A step has ended, or a job of it has gone wrong since; `deviation` is how it differed from what its scenario expects. */
  | { readonly kind: 'step'; readonly step: OperatorStep; readonly deviation: FindingFacts | null }
  /** The wait for recovery is over, so long after the first alert; `lack` is null where it came. */
  | { readonly kind: 'recovery'; readonly afterUs: Us; readonly lack: Lack | null }
  /** The operator is done with the incident. */
  | { readonly kind: 'closed' }
  /** Every alert that must fire has had its time. */
  | { readonly kind: 'alerts-due' }
  /** They have had their time to clear. */
  | { readonly kind: 'alerts-over'; readonly cleared: boolean }
  /** All faults have ended and the servers have converged; the cold restart follows. */
  | { readonly kind: 'at-rest' };

/**
 * A property is told what happens and reports what must not; it never changes a run. `Own` are the events that its system
 * adds to the stream (`Engine.tell`). For what happens a million times in a run a protocol adds hooks of its own, which
 * make no object.
 */
export interface Property<Own = never> {
  /** `INV-...` */
  readonly id: string;
  onEvent?(event: RunEvent | Own): void;
  /** Once, after the cold restart: what lies on the disks now is all that is left. */
  onEnd?(): void;
}
