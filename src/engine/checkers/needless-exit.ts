import type { Report } from '../property.ts';

/** What a system knows of the reasons that a server may have to end. */
export interface ExitReasons {
  /** Whether its disk has refused a request to this incarnation; undefined where nobody can say. */
  diskRefused(replica: number, incarnation: number): boolean | undefined;
  /** Whether the server cannot run with what is installed or stored on its host. */
  isUnfit(replica: number): boolean;
}

/**
 * INV-NO-NEEDLESS-EXIT (R4, R15): a server ends by its own wish only when its disk has refused something to this very
 * incarnation, or when it cannot run on its host. A refusal to an earlier incarnation is no reason, and a supervisor that
 * starts the server again hides nothing.
 */
export function checkOwnExit(reasons: ExitReasons, report: Report, replica: number, incarnation: number): void {
  if (reasons.diskRefused(replica, incarnation) !== false || reasons.isUnfit(replica)) return;
  report('INV-NO-NEEDLESS-EXIT', 'replica-gave-up', { replica, incarnation });
}
