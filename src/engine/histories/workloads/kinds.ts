import type { Allowing } from './allowances.ts';
import type { Attempt, Judgement } from './attempt.ts';
import type { Isolation } from './transactions.ts';

/** What the reads of one level promise. With none of these they may lag, but one process never serves less than before. */
export interface ReadLevel {
  /** They see every write that was acknowledged before. */
  readonly linearizable?: boolean;
  /** They see every write that was acknowledged more than this time before, in true time. */
  readonly staleMs?: number;
  readonly allow?: readonly 'read goes back'[];
}

interface WithLevels {
  /** Further ways to read. The adapter gets one of these names as `level`, and no `level` for the usual reads. */
  readonly readLevels?: Readonly<Record<string, ReadLevel>>;
}

/** The kind of a workload, with the options that say what the system promises and which optional functions its adapter has. */
export type WorkloadKind = Allowing & { readonly dump?: boolean; readonly fill?: boolean } & (
    | (WithLevels & {
        readonly kind: 'register' | 'key-value';
        readonly cas?: boolean;
        readonly delete?: boolean;
        readonly revisions?: boolean;
        readonly watch?: boolean;
        readonly leaseMs?: number;
      })
    | (WithLevels & {
        readonly kind: 'log';
        readonly partitions?: number;
        readonly commit?: boolean;
        readonly trim?: boolean;
        readonly linearizable?: boolean;
        readonly watch?: boolean;
      })
    | (WithLevels & { readonly kind: 'set'; readonly linearizable?: boolean })
    | { readonly kind: 'lock'; readonly leaseMs?: number; readonly renew?: boolean }
    | { readonly kind: 'transactions'; readonly isolation: Isolation }
    | {
        readonly kind: 'queue';
        /** The time after which a message that nobody has acknowledged is delivered again. */
        readonly redeliveryMs: number;
        /** No message is delivered again before that time. By default a restart or a clock fault excuses that, with true nothing does, and false turns the check off. */
        readonly exclusive?: boolean;
        /** A promise: the first deliveries follow the order of the enqueues. */
        readonly ordered?: boolean;
      }
    | {
        readonly kind: 'own';
        /** A promise: a write without an answer never takes effect after an operation that was sent so much later. */
        readonly lateMs?: number;
      }
  );

export type OfKind<Name extends WorkloadKind['kind']> = WorkloadKind & { readonly kind: Name };

/** What a run knows of a team's own model. It runs a program, so src/replicated/own implements it. */
export interface OwnChecker {
  readonly operations: readonly string[];
  /** Why it has not decided about a history, or ''. */
  readonly doubt: string;
  check(history: readonly Attempt[]): Judgement;
}

/** Only the workload of a run has one. */
export const checkerOf = (workload: WorkloadKind): OwnChecker | undefined => Reflect.get(workload, 'checker');
