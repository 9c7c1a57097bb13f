import type { HttpRequest } from '../../../platform/host/host-fleet.ts';

/** What the judges of procedures hear beside the events of every scenario. */
export type FleetEvent =
  /** An operator's request, as it arrives and as it is answered. */
  | { readonly kind: 'asked'; readonly host: number; readonly request: HttpRequest }
  | {
      readonly kind: 'answered';
      readonly host: number;
      readonly request: HttpRequest;
      readonly code: number;
      readonly body: string;
    }
  | { readonly kind: 'stopping'; readonly host: number; readonly command: string }
  | { readonly kind: 'launched'; readonly host: number; readonly hasRaftLog: boolean }
  | { readonly kind: 'founded'; readonly host: number }
  | { readonly kind: 'restore-declared' }
  /** What an operator has read off the monitoring. */
  | { readonly kind: 'reported'; readonly figure: string; readonly value: string }
  | { readonly kind: 'backup-tested'; readonly problem: string };
