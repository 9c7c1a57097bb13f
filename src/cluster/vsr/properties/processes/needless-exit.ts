import { checkOwnExit, type ExitReasons } from '../../../../engine/checkers/needless-exit.ts';
import type { GroundTruth, Property, Report } from '../property.ts';

/** Passes the replicas' own exits to {@link checkOwnExit}. */
export class NoNeedlessExit implements Property {
  readonly id = 'INV-NO-NEEDLESS-EXIT';
  private readonly reasons: ExitReasons;
  private readonly report: Report;

  constructor(truth: Pick<GroundTruth, 'diskRefused'>, isUnfit: (replica: number) => boolean, report: Report) {
    this.reasons = { diskRefused: (replica, incarnation) => truth.diskRefused?.(replica, incarnation), isUnfit };
    this.report = report;
  }

  onStop(replica: number, incarnation: number, cause: string): void {
    if (cause === 'own-exit') checkOwnExit(this.reasons, this.report, replica, incarnation);
  }
}
