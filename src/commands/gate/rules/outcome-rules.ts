/** What the outcomes of a gate's runs say by themselves. */
import { type Waiver, waives } from '../../../campaign/known-failures/waivers.ts';
import { countText } from '../../../plan/count-text.ts';
import { type Allowable, type Outcome, OutcomeTally, outcomeOf } from '../../../plan/outcome.ts';
import { runName, runTitle } from '../../../plan/run-name.ts';
import type { GatePolicy } from '../policy/policy.ts';
import type { GateEvidence, GateRun } from './evidence.ts';
import { type GateReason, reason } from './reason.ts';

/** The outcomes that share the limit `inconclusive_max`. */
const INCONCLUSIVE: readonly Allowable[] = [
  'vacuous',
  'undecided',
  'excused',
  'out-of-budget',
  'out-of-model',
  'unfinished',
];

export function name({ scenario, variant, profile, seed, derived }: GateRun): string {
  if (variant === 'swarm' && profile === 'intended') return runTitle({ scenario, variant, seed, derived });
  return `${scenario} ${variant}${profile === 'intended' ? '' : ` ${profile}`} ${runName({ seed, derived })}`;
}

export const whyOf = ({ why }: GateRun): string => (why ? `: ${why}` : '');

export function failuresIn({ failures, scenario, signature }: GateRun): NonNullable<GateRun['failures']> {
  return failures ?? [{ key: { scenario, signature }, exact: signature }];
}

/** Whether a waiver stands for one of the failures of a run. */
export function appliesTo(waiver: Waiver, run: GateRun): boolean {
  return run.verdict === 'failed' && failuresIn(run).some((failure) => waives(waiver, failure));
}

/** Whether each failure of a run has a waiver. */
export function isWaived(waivers: readonly Waiver[], run: GateRun): boolean {
  return run.verdict === 'failed' && failuresIn(run).every((failure) => waivers.some((each) => waives(each, failure)));
}

export function waiversOf({ waivers }: GatePolicy, { acceptedFailures = [] }: GateEvidence): Waiver[] {
  return [...waivers, ...acceptedFailures];
}

export function percent(share: number): string {
  return `${Number((share * 100).toFixed(3))} %`;
}

/** While runs are missing, as in a shard, only a limit of 0 is sure to be exceeded. */
export function outcomeReasons(policy: GatePolicy, evidence: GateEvidence, isWhole: boolean): GateReason[] {
  const { allow, inconclusive_max: max } = policy;
  const waivers = waiversOf(policy, evidence);
  const runs = evidence.runs.map((run) => ({ ...run, isAccepted: !run.expected && isWaived(waivers, run) }));
  const tally = new OutcomeTally<GateRun>();
  for (const run of runs) tally.add(run);
  const open = tally.count(...INCONCLUSIVE);
  const isWithin = open <= max * tally.counted || (!isWhole && max > 0);
  const isListed = (outcome: Outcome): boolean => allow.some((word) => word === outcome);
  const objections = tally.objections((outcome) => isListed(outcome) && isWithin);
  const reasons = objections.flatMap(({ outcome }): GateReason[] => {
    const own = runs.filter((run) => outcomeOf(run) === outcome);
    if (outcome === 'failed') return unexpectedRuns(own);
    if (outcome === 'lost') return own.map(lostRun);
    if (outcome === 'nondeterministic') return own.map(differingRun);
    return isListed(outcome) ? [] : refusedRuns(tally, outcome);
  });
  if (isWithin) return reasons;
  const share = `${open} of ${countText(tally.counted, 'run is', 'runs are')} inconclusive, and the limit is ${percent(max)}`;
  const first = runs.find((run) => INCONCLUSIVE.some((outcome) => outcome === outcomeOf(run)))!;
  // The reason of a run that is not allowed at all has been given above.
  const examples = INCONCLUSIVE.filter(isListed).flatMap((outcome) =>
    tally
      .reasonLines(outcome, (run) => `${name(run)} is ${outcome}${whyOf(run)}`)
      .slice(0, outcome === 'vacuous' ? 1 : undefined),
  );
  return [...reasons, reason('too-many-inconclusive', [share, ...examples].join('; '), first.again)];
}

/** One reason for each that the runs give. Vacuous runs differ only in what did not happen, so one stands for all. */
function refusedRuns(tally: OutcomeTally<GateRun>, outcome: Outcome): GateReason[] {
  const [main, ...others] = tally.byReason(outcome);
  const apart = outcome === 'vacuous' ? [] : others;
  const rest = apart.reduce((left, { runs }) => left - runs, tally.count(outcome));
  return [{ first: main!.first, runs: rest }, ...apart].map(({ first, runs }) =>
    reason(
      'verdict-not-allowed',
      `${countText(runs, 'run is', 'runs are')} ${outcome}, first ${name(first)}${whyOf(first)}`,
      first.again,
    ),
  );
}

function lostRun(run: GateRun): GateReason {
  return reason('lost-run', `${name(run)} ${run.reason}: it says nothing about the system`, run.again);
}

function differingRun(run: GateRun): GateReason {
  const where = run.difference ? `. ${run.difference}` : '';
  return reason('nondeterminism', `${name(run)} ended differently when it was run again${where}`, run.again);
}

/** One reason for each signature in each scenario, with the number of its runs. */
function unexpectedRuns(unexpected: readonly GateRun[]): GateReason[] {
  const { failed = [], passed = [] } = Object.groupBy(unexpected, ({ verdict }) => verdict);
  const failures = Map.groupBy(failed, (run) => `${run.scenario} ${run.variant}: ${run.signature}`);
  const passes = Map.groupBy(passed, (run) => `${run.scenario} ${run.variant}`);
  return [
    ...[...failures].map(([what, list]) => {
      const { seed, derived, again, placed } = list[0]!;
      const text = `${what} (${countText(list.length, 'run')}, first ${runName({ seed, derived })})`;
      return reason('unexpected-failure', placed === undefined ? text + whyOf(list[0]!) : `${text}: ${placed}`, again);
    }),
    ...[...passes].map(([what, list]) =>
      reason(
        'unexpected-pass',
        `${what} is expected to fail and passed (${countText(list.length, 'run')})`,
        list[0]!.again,
      ),
    ),
  ];
}
