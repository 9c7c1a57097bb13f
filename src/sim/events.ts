/** What programs do, as data. The search and the explanations read these, and sentences are made from them last. */
import type { StopCause } from './host/journal.ts';

type FileChange = 'write' | 'fsync' | 'rename';

/** A step of I/O at which a fault can be aimed. It accompanies a coverage point. `peer` is the number of a host. */
export type IoEvent =
  | { readonly type: 'connect' | 'accept'; readonly peer: number }
  | { readonly type: 'send'; readonly peer: number; readonly isFirst: boolean }
  | { readonly type: 'connected' | 'shutdown' }
  | { readonly type: 'socket-error'; readonly code: string }
  | { readonly type: 'file'; readonly call: FileChange };

/** A step of a Linux program. It accompanies a line of a recorded trace. */
export type ProgramEvent =
  | {
      readonly type: 'answer' | 'send';
      readonly address: string;
      readonly port: number;
      readonly bytes: number;
      /** What a person can read of the message, or '' for a binary one. */
      readonly excerpt: string;
    }
  | { readonly type: 'write'; readonly path: string; readonly bytes: number }
  | { readonly type: 'sync-begin' | 'sync-end'; readonly path: string }
  | { readonly type: 'rename'; readonly path: string; readonly to: string }
  | { readonly type: 'failure'; readonly call: string; readonly path: string; readonly errno: string }
  | { readonly type: 'delay'; readonly tid: number; readonly call: string; readonly path: string; readonly us: number };

/** The end of everything that runs on a host. */
interface HostStop {
  readonly type: 'stop';
  readonly cause: StopCause;
}

export type TraceEvent = ProgramEvent | HostStop;
