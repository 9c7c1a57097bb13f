import { createHash } from 'node:crypto';
import { RETRY } from '../campaign/search/derivers.ts';
import { FAULT_EPISODE } from '../faults/rare-points.ts';
import { countText } from '../plan/count-text.ts';
import type { RunResult } from '../plan/result.ts';
import { runName } from '../plan/run-name.ts';
import { LastChecks } from '../plan/tried.ts';
import { ExerciseSum } from '../report/exercised.ts';
import { explanation } from '../report/findings.ts';
import { ASKED, HELD } from '../supervisor/unit.ts';
import { type Explored, NothingProved } from '../system/results.ts';
import { UnsupportedUses } from '../system/run/unsupported-uses.ts';

/** What the runs of an exploration add up to. */
export class Tally {
  readonly uses = new UnsupportedUses();
  readonly exercised = new ExerciseSum();
  /** The runs of seeds, and those that were derived from them. */
  runs = 0;
  derived = 0;
  /** Why the first run that ended without a verdict did so; '' if all had one. */
  undecided = '';
  private readonly sometimes: Map<string, number>;
  private readonly hash = createHash('sha256');
  private readonly lastChecks = new LastChecks();
  private passed = 0;
  private vacuous = 0;
  private episodes = 0;
  private events = 0;

  constructor(mustReach: readonly string[]) {
    this.sometimes = new Map(mustReach.map((each) => [each, 0]));
  }

  /** `kind` is given for a derived run. */
  add(result: RunResult, kind: string | undefined, isAccepted: boolean): void {
    if (kind === undefined) this.runs++;
    else this.derived++;
    // The verdict of a retry replaces that of its vacuous seed.
    if (kind === RETRY) this.vacuous--;
    if (kind === undefined || kind === RETRY) this.addVerdict(result);
    this.events += result.events;
    this.hash.update(result.traceHash);
    this.exercised.add({ ...result, isAccepted });
    this.lastChecks.add({ ...result, isAccepted });
    this.uses.addMarked(result.reached);
    for (const [mark, count] of result.reached) {
      if (mark === FAULT_EPISODE) this.episodes += count;
      const name = mark.slice(mark.indexOf(':') + 1);
      if (mark === HELD + name || mark === ASKED + name)
        this.sometimes.set(name, (this.sometimes.get(name) ?? 0) + Number(mark === HELD + name));
    }
  }

  private addVerdict(result: RunResult): void {
    if (result.verdict === 'passed') this.passed++;
    else if (result.reason === 'vacuous') this.vacuous++;
    else if (result.verdict === 'inconclusive')
      this.undecided ||= `${runName(result.plan)} proves nothing: ${explanation(result)}`;
  }

  /** For runs without a failure but accepted ones. Throws if they prove nothing. A single seed need not reach everything. */
  end(isReplay: boolean): Omit<Explored, 'accepted' | 'acceptedFailures' | 'firstRunErrors'> {
    const { runs, passed, vacuous, episodes, events, sometimes, uses } = this;
    if (this.undecided !== '') throw new NothingProved(this.undecided);
    if (this.lastChecks.lack !== '' && !isReplay) throw new NothingProved(this.lastChecks.lack);
    const missed = [...sometimes].filter(([, count]) => count === 0).map(([name]) => `"${name}"`);
    if (missed.length > 0 && !isReplay)
      throw new NothingProved(`none of ${countText(runs, 'run')} reached ${missed.join(', ')}`);
    if (runs > 0 && vacuous === runs)
      throw new NothingProved(
        `no fault took effect in any of ${countText(runs, 'run')}: give the clients more to do, or set durationMs`,
      );
    return {
      passed,
      vacuous,
      derived: this.derived,
      episodes,
      unsupported: uses.list,
      caveats: [...uses.caveats],
      events,
      exercised: this.exercised.result(),
      sometimes: Object.fromEntries(sometimes),
      hash: this.hash.digest('hex').slice(0, 16),
    };
  }
}
