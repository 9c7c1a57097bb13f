import type { Engine } from '../../engine/engine.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { findingText, hostNames } from '../../report/findings.ts';
import type { TextOutput } from '../../report/text-output.ts';

/** What happens to the run while somebody works in it. */
export class News {
  private readonly engine: Engine;
  private readonly out: TextOutput;
  private readonly told = new Set<string>();

  constructor(engine: Engine, out: TextOutput) {
    this.engine = engine;
    this.out = out;
  }

  /** Names each property that has failed, once. */
  tell(): void {
    for (const finding of this.engine.findings) {
      if (!this.told.has(finding.property))
        this.out.stderr(`firedrill: ${findingText(finding, hostNames(this.engine.plan))}\n`);
      this.told.add(finding.property);
    }
  }

  /** Says that the run cannot go on; answers the exit code. */
  exhausted(): number {
    this.out.stderr('firedrill: the run has reached its limit of events, simulated time or memory\n');
    return EXIT.inconclusive;
  }
}
