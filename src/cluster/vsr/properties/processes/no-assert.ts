import type { Property, Report } from '../property.ts';

/**
 * INV-NO-ASSERT: no replica stops by an assertion of its own, unless the run injects the failure (R15). That excuses one
 * stop: the next life has a memory of its own.
 */
export class NoAssert implements Property {
  readonly id = 'INV-NO-ASSERT';
  private readonly isDue: (replica: number) => boolean;
  private readonly report: Report;

  /** `isDue` says whether the run has corrupted the memory of that replica's present life. */
  constructor(isDue: (replica: number) => boolean, report: Report) {
    this.isDue = isDue;
    this.report = report;
  }

  onStop(replica: number, incarnation: number, cause: string): void {
    if (cause !== 'assertion' || this.isDue(replica)) return;
    this.report(this.id, 'replica-asserted', { replica, incarnation });
  }
}
