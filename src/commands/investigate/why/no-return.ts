/**
 * Finds the moment from which a failure is certain. A trial run equals the failed one up to a moment, and then takes a
 * turn: its faults end, and it goes on with another seed. One run that passes shows that the moment is still early enough.
 */

import type { Runner } from '../../../campaign/reduce/runner.ts';
import type { RunOutcome } from '../../../engine/run.ts';
import { countText } from '../../../plan/count-text.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import type { Finding, RunResult } from '../../../plan/result.ts';
import { isInDoubt } from '../../../plan/same-failure.ts';
import { TRIAL_WAIT_US } from '../../../plan/shrinking.ts';
import { type Odds, type OddsPoint, secondsText } from '../../../report/explanation.ts';
import { stream } from '../../../sim/random.ts';
import { MS, type Us } from '../../../sim/time.ts';

const PRECISION_US: Us = 100 * MS;
/** The failures that let the search go on to earlier moments, and those that its result needs. */
const [LIKELY, CERTAIN] = [2, 5];
/** After so many runs without a verdict at one moment, the search gives up. */
const OPEN_MAX = 4;

interface Tried {
  failures: number;
  open: number;
  hasPassed: boolean;
  /** One of its failures has come in a run that waited as long as the config says. */
  hasWaited: boolean;
}

class Bisection {
  readonly moments = new Map<Us, Tried>();
  /** The runs that had no verdict, or that failed in another way. */
  open = 0;
  private waitUs: Us | undefined = TRIAL_WAIT_US;
  private readonly plan: RunPlan;
  private readonly finding: Finding;
  private readonly runner: Runner;

  constructor(plan: RunPlan, finding: Finding, runner: Runner) {
    this.plan = plan;
    this.finding = finding;
    this.runner = runner;
  }

  /** The latest moment at which a run has passed, and the next one that has been tried. */
  get bounds(): readonly [earlyUs: Us | undefined, lateUs: Us | undefined] {
    const times = [...this.moments.keys()].sort((one, other) => one - other);
    const at = times.findLastIndex((atUs) => this.moments.get(atUs)!.hasPassed);
    return [times[at], times[at + 1]];
  }

  /** Returns false if it has ended before it had a result. */
  async search(fromUs: Us, untilUs: Us): Promise<boolean> {
    for (;;) {
      const [earlyUs, lateUs = untilUs] = this.bounds;
      if (earlyUs === untilUs) return true;
      const isNarrow = lateUs - (earlyUs ?? fromUs) <= PRECISION_US;
      const atUs = !isNarrow ? ((earlyUs ?? fromUs) + lateUs) / 2 : earlyUs === undefined ? fromUs : lateUs;
      const tried = this.triedAt(Math.floor(atUs));
      if (!(await this.settle(Math.floor(atUs), isNarrow ? CERTAIN : LIKELY))) return false;
      if (!isNarrow || tried.hasPassed) continue;
      if (!tried.hasWaited && !(await this.confirm(atUs))) return false;
      if (tried.hasWaited) return true;
    }
  }

  private triedAt(atUs: Us): Tried {
    if (!this.moments.has(atUs)) this.moments.set(atUs, { failures: 0, open: 0, hasPassed: false, hasWaited: false });
    return this.moments.get(atUs)!;
  }

  /** Runs turns at this moment until one passes, or `failures` have failed. */
  private async settle(atUs: Us, failures: number): Promise<boolean> {
    const tried = this.triedAt(atUs);
    while (!tried.hasPassed && tried.failures < failures) {
      const nth = tried.failures + tried.open;
      const plans = Array.from({ length: failures - tried.failures }, (_, at) => this.turned(atUs, nth + at));
      const outcome = await this.run(plans, this.waitUs);
      if (outcome === undefined) return false;
      this.count(tried, outcome);
      if (tried.open === OPEN_MAX) return false;
    }
    return true;
  }

  /** A slow recovery looks like a failure to a hasty run. If this one shows that, the search begins anew. */
  private async confirm(atUs: Us): Promise<boolean> {
    const outcome = await this.run([this.turned(atUs, 0)], undefined);
    if (outcome === undefined) return false;
    if (this.fails(outcome.result)) this.triedAt(atUs).hasWaited = true;
    else {
      this.waitUs = undefined;
      for (const [each, { hasPassed }] of this.moments) if (!hasPassed) this.moments.delete(each);
    }
    return true;
  }

  /** Runs the first plan, while workers may run the others. Undefined if the budget does not allow that. */
  private async run([plan, ...next]: readonly RunPlan[], waitUs: Us | undefined): Promise<RunOutcome | undefined> {
    return this.runner.over === '' ? this.runner.runInTime(plan!, { recording: false, waitUs }, next) : undefined;
  }

  private count(tried: Tried, { result, isHasty }: RunOutcome): void {
    if (this.fails(result)) {
      tried.failures++;
      tried.hasWaited ||= !isHasty;
    } else if (result.verdict !== 'failed' && !isInDoubt(result)) tried.hasPassed = true;
    // The short wait may be to blame, so the same turn runs again with the whole one.
    else if (isHasty) this.waitUs = undefined;
    else {
      tried.open++;
      this.open++;
    }
  }

  /** Which check sees the harm depends on what follows the turn, so any of the same property counts. */
  private fails({ verdict, findings }: RunResult): boolean {
    return verdict === 'failed' && findings.some(({ property }) => property === this.finding.property);
  }

  private turned(atUs: Us, nth: number): RunPlan {
    const { plan } = this;
    const seed = stream(plan.seed, `turn ${nth} at ${atUs}`).int(0, 0x7fff_ffff);
    const earlier = plan.turns?.filter((turn) => turn.atUs < atUs) ?? [];
    return { ...plan, turns: [...earlier, { atUs, seed }] };
  }
}

/** `fromUs` is the end of the boot. */
export async function findNoReturn(plan: RunPlan, finding: Finding, fromUs: Us, runner: Runner): Promise<Odds> {
  const bisection = new Bisection(plan, finding, runner);
  const lastUs = Math.max(0, finding.atUs - 1);
  const isDone = await bisection.search(Math.min(fromUs, lastUs), lastUs);
  const points = [...bisection.moments]
    .map(([atUs, { failures, hasPassed }]): OddsPoint => ({ atUs, runs: failures + Number(hasPassed), failures }))
    .filter(({ runs }) => runs > 0)
    .sort((one, other) => one.atUs - other.atUs);
  const [from, to] = bisection.bounds.map((atUs) => points.find((point) => point.atUs === atUs));
  const { open } = bisection;
  const doubt = open === 0 ? '' : ` Not counted: ${countText(open, 'run')} that had no verdict or another failure.`;
  const odds = { points, jumps: [], untilUs: finding.atUs, isClear: isDone && to !== undefined };
  const passed = from && `A run whose faults ended at ${secondsText(from.atUs)} passed.`;
  if (!isDone || to === undefined) {
    const isOpen = [...bisection.moments.values()].some((tried) => tried.open === OPEN_MAX);
    const why = isDone
      ? 'no moment before the failure made it certain.'
      : isOpen
        ? 'too many runs neither passed nor had this failure.'
        : 'the budget ended before the search did. Allow more with --for or --runs.';
    return { ...odds, summary: `The result is unclear, because ${why}${passed ? ` ${passed}` : ''}${doubt}` };
  }
  const failed = `All ${countText(to.runs, 'run')} whose faults ended at ${secondsText(to.atUs)} failed by ${finding.property}, each with another seed from then on.`;
  if (from === undefined)
    return { ...odds, summary: `No moment after the boot decides this failure. ${failed}${doubt}` };
  return {
    ...odds,
    jumps: [{ from, to, what: 'the point of no return' }],
    noReturn: { fromUs: from.atUs, toUs: to.atUs, runs: to.runs },
    summary: `The point of no return lies between ${secondsText(from.atUs)} and ${secondsText(to.atUs)}. ${passed} ${failed}${doubt}`,
  };
}
