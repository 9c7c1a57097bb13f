import { SPARED } from '../../campaign/settle/spared-runs.ts';
import {
  type Alike,
  type EndedRun,
  type FailureRate,
  type KnownFailure,
  type Outcome,
  OutcomeTally,
} from '../../plan/outcome.ts';

/** A run as the reasons of a verdict name it. */
export interface NamedRun extends EndedRun {
  readonly scenario: string;
  readonly variant: string;
  readonly profile?: string;
  readonly seed: number;
  /** Of a failure. A shrunk run keeps its property and site, so it has the same one. */
  readonly signature: string;
  /** Takes the place of its scenario and seed, as for a file of the corpus. */
  readonly name?: string;
  /** The command that makes it again. */
  readonly again?: string;
  /** Of a run of Linux programs that ended differently the second time: the first differing system call, in words. */
  readonly difference?: string;
  /** Of a failure in a runbook or a rule file: `FILE:LINE: what is wrong`. */
  readonly placed?: string;
}

const ODD_MAX = 20;

/** A tally that also keeps the runs that must be looked at by themselves. */
export class NamedOutcomes<Run extends NamedRun = NamedRun> extends OutcomeTally<Run> {
  /** The first ones. */
  readonly lost: Run[] = [];
  readonly nondeterministic: Run[] = [];
  private readonly bySignature = new Map<string, Alike<Run>>();
  private readonly byKnown = new Map<string, Alike<Run> & { readonly failure: KnownFailure }>();
  private readonly byScenario = new Map<string, number>();

  override add(run: Run): Outcome {
    const outcome = super.add(run);
    if ((outcome === 'lost' || outcome === 'nondeterministic') && this[outcome].length < ODD_MAX)
      this[outcome].push(run);
    // The run behind an accepted failure has that failure again.
    if (!run.derived?.startsWith(SPARED)) this.countKnown(run);
    if (outcome !== 'failed') return outcome;
    const key = `${run.scenario} ${run.variant} ${run.signature}`;
    const { first = run, runs = 0 } = this.bySignature.get(key) ?? {};
    this.bySignature.set(key, { first, runs: runs + 1 });
    return outcome;
  }

  private countKnown(run: Run): void {
    this.byScenario.set(run.scenario, (this.byScenario.get(run.scenario) ?? 0) + 1);
    for (const failure of run.known ?? []) {
      const key = JSON.stringify([run.scenario, failure]);
      const { first = run, runs = 0 } = this.byKnown.get(key) ?? {};
      this.byKnown.set(key, { failure, first, runs: runs + 1 });
    }
  }

  /** Each failure that is known by a witness, with its rate among the runs of its scenario. */
  get known(): { failure: KnownFailure; now: FailureRate; first: Run }[] {
    return [...this.byKnown.values()].map(({ failure, first, runs: failed }) => ({
      failure,
      now: { failed, runs: this.byScenario.get(first.scenario)! },
      first,
    }));
  }

  /** The runs that did not end as expected, by scenario and signature. */
  get unexpected(): Alike<Run>[] {
    return [...this.bySignature.values()];
  }
}
