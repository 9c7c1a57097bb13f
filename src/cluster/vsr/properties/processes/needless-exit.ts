import type { GroundTruth, Property, Report } from '../property.ts';

/**
 * INV-NO-NEEDLESS-EXIT (R4, R15): a replica ends by its own wish only when its disk has refused something to this very
 * life, or when what is installed on its host cannot run there.
 * What an earlier life was refused excuses none, and a supervisor that starts it again hides nothing.
 */
export class NoNeedlessExit implements Property {
  readonly id = 'INV-NO-NEEDLESS-EXIT';
  private readonly truth: Pick<GroundTruth, 'diskRefused'>;
  private readonly isUnfit: (replica: number) => boolean;
  private readonly report: Report;

  constructor(truth: Pick<GroundTruth, 'diskRefused'>, isUnfit: (replica: number) => boolean, report: Report) {
    this.isUnfit = isUnfit;
    this.truth = truth;
    this.report = report;
  }

  onStop(replica: number, incarnation: number, cause: string): void {
    if (cause !== 'own-exit' || this.truth.diskRefused?.(replica, incarnation) !== false || this.isUnfit(replica))
      return;
    this.report(this.id, 'replica-gave-up', { replica, incarnation });
  }
}
