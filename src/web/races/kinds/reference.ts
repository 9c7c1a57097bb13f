/** Compares a trial with runs that are correct by construction, such as an event that is delivered once. */
import type { Act } from '../acts.ts';
import { agreedColumns, differencesOf, type Hides, learnColumns, nearest, type ObservedState } from '../compare.ts';
import { type Account, type Described, type Evidence, type Grade, graded, type Judged } from '../grades.ts';
import { SystemProfile } from '../profile.ts';
import { type Observed, SKEW_MS, type TrialOptions } from '../runner.ts';
import type { TrialSetup } from './kind.ts';

export interface Watched extends Observed {
  readonly acts: readonly Act[];
}

interface Rules extends Pick<Evidence, 'excuse' | 'insists'> {
  /** The data that this kind of race is not about. */
  readonly hides?: Hides;
  /** Grades a trial that has left the same data as these runs. */
  gradeAnswers?(same: readonly Observed[]): Grade | undefined;
  account(verdict: Judged): Account;
}

export class References<Run extends Observed> {
  readonly runs: (Run & { readonly label: string })[] = [];
  /** A copy of the search's profile, which a kind may change. */
  readonly profile: SystemProfile;
  private readonly setup: TrialSetup;

  /** Each run is repeated with other clocks and keys, which shows the columns that are generated. */
  constructor(setup: TrialSetup, byLabel: Readonly<Record<string, (options: TrialOptions) => Run>>) {
    const { runner, options } = setup;
    this.setup = setup;
    this.profile = SystemProfile.from(runner.profile.stored);
    const repeats = Object.entries(byLabel).map(([label, run]) => {
      runner.driver.note(`for comparison: ${label}`);
      const skews = options.isThorough ? [0, SKEW_MS, 2 * SKEW_MS] : [0, SKEW_MS];
      const runs = skews.map((skewMs) => ({ ...run({ ...options, isPatient: false, skewMs }), label }));
      this.runs.push(...runs);
      return runs.map(({ effects }) => effects);
    });
    // The serial runs of the search may have contained this very race, and so have taken its column for a random one.
    for (const column of repeats.flatMap(agreedColumns)) {
      this.profile.arbitrary.delete(column);
      this.profile.generated.delete(column);
    }
    for (const [first, ...others] of repeats) for (const other of others) learnColumns(this.profile, first!, other);
  }

  outcome({ effects }: Pick<Observed, 'effects'>, hides?: Hides): ObservedState {
    return this.setup.runner.outcome(effects, hides, this.profile);
  }

  judge(trial: Watched, rules: Rules): Described | null {
    const { runner, state, sent } = this.setup;
    const { statuses, acts, death } = trial;
    const judged = (more?: Hides, effects = trial.effects): Judged | null => {
      const hides: Hides = (entry, path) => [rules.hides, more].some((each) => each?.(entry, path));
      const got = this.outcome({ effects }, hides);
      const all = this.runs.map((run) => ({ ...run, outcome: this.outcome(run, hides) }));
      const same = all.filter(({ outcome }) => differencesOf(got, outcome).length === 0);
      const grade = same.length === 0 ? 'data' : rules.gradeAnswers?.(same);
      if (grade === undefined) return null;
      const allowed = all.filter(({ label }, at) => label !== all[at - 1]?.label);
      return { grade, got, statuses, allowed, differences: differencesOf(got, nearest(got, all).outcome), acts, death };
    };
    let untouched: Observed | undefined;
    const verdict = graded(this.profile, judged, {
      ...rules,
      routes: sent.map(({ step }) => step.route),
      later: trial.later,
      reading: trial.reading,
      allowed: this.runs.flatMap(({ reading }) => reading ?? []),
      nothing: () => (untouched ??= runner.serial(state, [], { isThorough: true })).reading!,
    });
    return verdict && { ...verdict, account: rules.account(verdict) };
  }
}

/** The verdict on a trial whose harm is in its answers, whatever its data is. */
export function ofAnswers(grade: Grade, { statuses, acts, death }: Watched, account: Account): Described {
  return { grade, got: { entries: [], digest: '' }, statuses, allowed: [], differences: [], acts, death, account };
}
