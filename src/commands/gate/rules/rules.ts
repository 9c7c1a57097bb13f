/** The rules that only a policy turns on. src/commands/verdict/rules.ts has their exit codes, and all other rules. */

import { accepts, hasExpired } from '../../../campaign/known-failures/failure-key.ts';
import { covers } from '../../../campaign/known-failures/signature.ts';
import { SPARED } from '../../../campaign/settle/spared-runs.ts';
import { startedAs } from '../../../campaign/started-as.ts';
import { isBuiltIn } from '../../../engine/systems/known.ts';
import { countText } from '../../../plan/count-text.ts';
import type { CrashPointCount } from '../../../plan/crash-point-sum.ts';
import { groupWords, scenarioName } from '../../../plan/run-name.ts';
import { shardText } from '../../../plan/shard.ts';
import { medianUs } from '../../../report/service-times.ts';
import { NamedOutcomes } from '../../totals/named-outcomes.ts';
import { expiredWitnesses } from '../../verdict/known.ts';
import { nameOf, percent, whyOf } from '../../verdict/outcomes.ts';
import { presetOfPolicy } from '../../verdict/presets.ts';
import { type Reason, reason, type Verdict, verdictOf } from '../../verdict/rules.ts';
import type { GatePolicy } from '../policy/policy.ts';
import { acceptanceIn, acceptedFailuresOf, appliesTo, failuresIn, isAccepted } from './accepted-runs.ts';
import type { GateBaseline, GateEvidence, GateRun } from './evidence.ts';
import { readBackReasons } from './read-back-rule.ts';

/** `further` has the reasons about retests and the code that ran. A part of the runs gives only those that no further run can take away. */
export function gateVerdict(
  policy: GatePolicy,
  evidence: GateEvidence,
  further: readonly Reason[] = [],
  isPart = !!evidence.late?.length,
): Verdict {
  const acceptedFailures = acceptedFailuresOf(policy, evidence);
  const outcomes = new NamedOutcomes();
  for (const run of evidence.runs) outcomes.add({ ...run, ...acceptanceIn(acceptedFailures, run) });
  const tested = { outcomes, systems: isPart ? [] : (evidence.systems ?? []), isPart };
  const ofWhole = (): Reason[] => [
    ...readBackReasons(policy, evidence),
    ...missingRuns(evidence, (run) => acceptanceIn(acceptedFailures, run).known !== undefined),
    ...survivingCanaries(evidence),
    ...entryReasons(policy, evidence),
    ...mostlyAccepted(policy, evidence),
    ...lateRuns(policy, evidence),
    ...uncovered(policy, evidence),
    ...comparison(policy, evidence),
    ...further,
  ];
  const ofPolicy = [...changedBuild(evidence), ...lateShards(policy, evidence), ...(isPart ? [] : ofWhole())];
  return verdictOf(tested, presetOfPolicy(policy, isPart), ofPolicy);
}

function changedBuild({ changed = [] }: GateEvidence): Reason[] {
  if (changed.length === 0) return [];
  const remedy = 'run the gate again, and leave its files alone until it has ended';
  return [reason('build-changed', `${changed.join(', ')} changed while the gate ran; ${remedy}`)];
}

function lateShards({ time_max: limitUs = 0 }: GatePolicy, { late = [] }: GateEvidence): Reason[] {
  return late.map((shard) => {
    const runs = shard.count === 1 ? 'the runs' : `the runs of shard ${shardText(shard)}`;
    return reason(
      'out-of-time',
      `${runs} had not ended after ${seconds(limitUs)}; raise time_max, or use more workers or shards`,
    );
  });
}

/** A required variant must have been judged at least once; what proved nothing proves nothing here either. */
function missingRuns({ required, runs, systems = [] }: GateEvidence, isKnown: (run: GateRun) => boolean): Reason[] {
  const isExplained = systems.some(({ noWork }) => noWork !== '');
  if (required.length === 0 && runs.length === 0 && !isExplained)
    return [reason('required-run-missing', 'nothing ran')];
  return required.flatMap(({ scenario, variant, profile }) => {
    const own = runs.filter((run) => run.scenario === scenario && run.variant === variant && run.profile === profile);
    if (own.some((run) => run.verdict !== 'inconclusive' && !isKnown(run))) return [];
    const name = groupWords({ scenario, variant, profile });
    const known = own.find(isKnown);
    if (known !== undefined)
      return [reason('required-run-missing', `${name}: no run got past a known failure`, known.again)];
    const why =
      own.length === 0
        ? 'did not run'
        : `${countText(own.length, 'run')}, all inconclusive (${own[0]!.reason})${whyOf(own[0]!)}`;
    return [reason('required-run-missing', `${name}: ${why}`, own[0]?.again ?? null)];
  });
}

function survivingCanaries({ canaries }: GateEvidence): Reason[] {
  return canaries
    .filter(({ killed, isUndecided }) => !killed && !isUndecided)
    .map(({ id, part, status, hasLostRun }) => {
      if (hasLostRun) return reason('lost-run', `the canary ${id} was not found: ${status}`);
      if (part === 'release')
        return reason('canary-survived', `the release ${id} was not found to be faulty: ${status}`);
      if (part === 'built-in') return reason('canary-survived', `the planted bug ${id} was not found: ${status}`);
      return reason(
        'canary-survived',
        `the mutant ${id} was not found (${status})`,
        `${startedAs()} mutants ${id} --starts 1`,
      );
    });
}

function entryReasons(policy: GatePolicy, { runs, today, acceptedFile = [] }: GateEvidence): Reason[] {
  // The seeds change with the commit, so a rare accepted failure comes and goes. That must not shut the gate.
  const occurring = acceptedFile.filter((entry) => runs.some((run) => !run.expected && appliesTo(entry, run)));
  const absent = acceptedFile.filter(
    (entry) => !occurring.includes(entry) && runs.some((run) => run.scenario === entry.scenario),
  );
  const overdue = expiredWitnesses(absent, today).map((text) => reason('waiver-expired', text));
  const ofEntries = [...policy.waivers, ...occurring].flatMap((entry) => {
    const { scenario, signature, owner, expires } = entry;
    const what = `${scenario}: ${signature} (${owner === undefined ? '' : `owner ${owner}, `}expires ${expires})`;
    const reasons: Reason[] = [];
    if (hasExpired(entry, today)) reasons.push(reason('waiver-expired', `${what} has expired`));
    if (runs.some((run) => !run.expected && appliesTo(entry, run))) return reasons;
    const declared = runs.some((run) => appliesTo(entry, run));
    const why = declared
      ? 'this failure occurs only where the scenario expects it, which needs no waiver'
      : 'no run has this failure any more';
    reasons.push(reason('waiver-unused', `${what}: ${why}; remove the waiver`));
    return reasons;
  });
  return [...ofEntries, ...overdue];
}

/** A run ends at its first failure, so an accepted run shows little. Derived runs count, but must not make up for accepted seeds. */
function mostlyAccepted(policy: GatePolicy, evidence: GateEvidence): Reason[] {
  if (evidence.systems?.every(({ id }) => isBuiltIn(id))) return [];
  const acceptedFailures = acceptedFailuresOf(policy, evidence);
  // A run that was made again to go on after an accepted crash has that crash too, which has been counted already.
  const judged = evidence.runs
    .filter((run) => run.verdict === 'passed' || (run.verdict === 'failed' && !run.expected))
    .filter((run) => !(run.derived?.startsWith(SPARED) && isAccepted(acceptedFailures, run)));
  const acceptedOf = (runs: readonly GateRun[]): GateRun[] => runs.filter((run) => isAccepted(acceptedFailures, run));
  const check = (what: string, all: readonly GateRun[]): Reason[] => {
    const seeds = all.filter(({ derived, isFurtherOfShard }) => derived === undefined && !isFurtherOfShard);
    const runs = [seeds, all].find((each) => acceptedOf(each).length > policy.waived_max * each.length);
    if (runs === undefined) return [];
    const accepted = acceptedOf(runs);
    const share = `${accepted.length} of ${countText(runs.length, 'run')} of ${what} ended in an accepted failure`;
    const limit = `which may hide others; the limit (waived_max) is ${percent(policy.waived_max)}`;
    return [reason('too-many-waived', `${share}, ${limit}`, accepted[0]!.again)];
  };
  const generated = judged.filter(({ variant }) => variant === 'swarm');
  const reasons = [...Map.groupBy(generated, ({ scenario }) => scenario)].flatMap(([id, runs]) =>
    check(scenarioName(id), runs),
  );
  return reasons.length > 0 ? reasons : check('this gate', judged);
}

function lateRuns({ bounds = [] }: GatePolicy, { runs, severities }: GateEvidence): Reason[] {
  return bounds.flatMap(({ severity, alert, recovery }) => {
    const own = runs.filter(({ variant }) => variant === 'safe');
    const slow =
      recovery === undefined
        ? []
        : own.filter((run) => severities.get(run.scenario) === severity && run.recoveryUs > recovery);
    const late = own.flatMap((run) =>
      run.alerts
        .filter((each) => alert !== undefined && each.severity === severity && each.afterUs > alert)
        .map((each) => ({ run, each })),
    );
    const worst = [...slow].sort((one, other) => other.recoveryUs - one.recoveryUs)[0];
    const latest = [...late].sort((one, other) => other.each.afterUs - one.each.afterUs)[0];
    return [
      ...(worst === undefined
        ? []
        : [
            reason(
              'recovery-too-slow',
              `${countText(slow.length, 'run')} of severity ${severity} recovered later than ${seconds(recovery!)}; ${nameOf(worst)} took ${seconds(worst.recoveryUs)}`,
              worst.again,
            ),
          ]),
      ...(latest === undefined
        ? []
        : [
            reason(
              'alert-too-late',
              `${countText(late.length, 'alert')} of severity ${severity} fired later than ${seconds(alert!)}; ${latest.each.id} in ${nameOf(latest.run)} after ${seconds(latest.each.afterUs)}`,
              latest.run.again,
            ),
          ]),
    ];
  });
}

/** Says for each system with crash points if fewer than this share of them were tried. Some system must have any. */
export function untriedCrashPoints(
  share: number,
  systems: readonly { readonly id: string; readonly crashPoints?: CrashPointCount | undefined }[],
): string[] {
  if (share > 0 && systems.every(({ crashPoints }) => crashPoints === undefined))
    return ['no run reached a crash point; the policy needs `random`, for a system whose services write files'];
  return systems.flatMap(({ id, crashPoints }) => {
    if (crashPoints === undefined || crashPoints.tried / crashPoints.reached >= share) return [];
    const count = `${crashPoints.tried} of ${crashPoints.reached} crash points tried`;
    const wanted = `the policy demands ${Number((100 * share).toFixed(3))}%`;
    return [`${id}: ${count}, and ${wanted}; give it more runs or seeds, or add crash-points to random.strategies`];
  });
}

function uncovered({ coverage }: GatePolicy, { features, marks, systems = [] }: GateEvidence): Reason[] {
  const wanted = coverage?.features ?? 0;
  const points = systems.map(({ id, totals }) => ({ id, crashPoints: totals.exercised.result().crashPoints }));
  return [
    ...untriedCrashPoints(coverage?.crash_points ?? 0, points).map((text) => reason('coverage-too-low', text)),
    ...(coverage?.marks ?? [])
      .filter((mark) => (marks.get(mark) ?? 0) === 0)
      .map((mark) => reason('mark-not-reached', `no run reached ${mark}`)),
    ...(wanted === 0 || features >= wanted
      ? []
      : [reason('coverage-too-low', `${features} features, wanted are ${wanted}`)]),
  ];
}

function comparison(policy: GatePolicy, evidence: GateEvidence): Reason[] {
  const { baseline: rule } = policy;
  const { baseline, features, runs } = evidence;
  if (rule === undefined || baseline === null) return [];
  const reasons: Reason[] = [];
  // An accepted failure is judged by its entry.
  const now = baselineOf({
    features,
    runs: runs.filter((run) => !isAccepted(acceptedFailuresOf(policy, evidence), run)),
  });
  if (rule.new_failures === 'refused') {
    for (const { scenario, signature } of now.failures) {
      if (baseline.failures.some((each) => each.scenario === scenario && covers(each.signature, signature))) continue;
      const run = runs.find((each) => each.scenario === scenario && each.signature === signature);
      // An earlier version may have given this failure another signature.
      if (run && failuresIn(run).every((failure) => baseline.failures.some((each) => accepts(each, failure)))) continue;
      reasons.push(
        reason(
          'new-failure',
          `${scenarioName(scenario)}: ${signature} was not there in the baseline`,
          run?.again ?? null,
        ),
      );
    }
  }
  const least = baseline.features * (1 - rule.coverage_loss_max);
  if (baseline.features >= 0 && features < least) {
    const words = features < 0 ? 'no runs with random faults' : `${features} features`;
    reasons.push(reason('coverage-lost', `${words}, the baseline had ${baseline.features} features`));
  }
  for (const { scenario, medianUs } of rule.recovery_slower_max === undefined ? [] : now.recoveries) {
    const before = baseline.recoveries.find((each) => each.scenario === scenario)?.medianUs ?? -1;
    if (before < 0 || medianUs <= before * (1 + rule.recovery_slower_max!)) continue;
    reasons.push(
      reason(
        'recovery-slower',
        `${scenarioName(scenario)}: median recovery ${seconds(medianUs)}, in the baseline ${seconds(before)}`,
      ),
    );
  }
  return reasons;
}

/** What a later gate will compare itself with. */
export function baselineOf({ runs, features }: Pick<GateEvidence, 'runs' | 'features'>): GateBaseline {
  const failures = new Map<string, { scenario: string; signature: string }>();
  for (const { scenario, verdict, signature } of runs)
    if (verdict === 'failed') failures.set(`${scenario} ${signature}`, { scenario, signature });
  const recovered = runs.filter(({ variant, recoveryUs }) => variant === 'safe' && recoveryUs >= 0);
  const recoveries = [...Map.groupBy(recovered, ({ scenario }) => scenario)].map(([scenario, own]) => ({
    scenario,
    medianUs: medianUs(own.map(({ recoveryUs }) => recoveryUs)),
  }));
  return { failures: [...failures.values()], features, recoveries };
}

function seconds(us: number): string {
  return `${Number((us / 1_000_000).toFixed(3))} s`;
}
