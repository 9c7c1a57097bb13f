import type { Allowing } from './allowances.ts';
import type { Isolation } from './transactions.ts';

/** The kind of a workload, with the options that say what the system promises and which optional functions its adapter has. */
export type WorkloadKind = Allowing & { readonly dump?: boolean; readonly fill?: boolean } & (
    | {
        readonly kind: 'register' | 'key-value';
        readonly cas?: boolean;
        readonly delete?: boolean;
        readonly revisions?: boolean;
        readonly watch?: boolean;
        readonly leaseMs?: number;
      }
    | {
        readonly kind: 'log';
        readonly partitions?: number;
        readonly commit?: boolean;
        readonly trim?: boolean;
        readonly linearizable?: boolean;
        readonly watch?: boolean;
      }
    | { readonly kind: 'set'; readonly linearizable?: boolean }
    | { readonly kind: 'lock'; readonly leaseMs?: number; readonly renew?: boolean }
    | { readonly kind: 'transactions'; readonly isolation: Isolation }
  );

export type OfKind<Name extends WorkloadKind['kind']> = WorkloadKind & { readonly kind: Name };
