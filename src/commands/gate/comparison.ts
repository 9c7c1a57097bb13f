/** Compares the candidate with the last release, on the same scenarios and seeds. */

import { signatureOf } from '../../campaign/known-failures/signature.ts';
import type { RunResult } from '../../plan/result.ts';
import { scenarioName } from '../../plan/run-name.ts';
import { medianUs, serviceLines, tenthsText } from '../../report/service-times.ts';
import { UPGRADE_SCENARIOS, type Upgrade } from './upgrade-plans.ts';

/** Medians over the runs that passed; -1 where none did. */
interface Times {
  readonly outageUs: number;
  readonly recoveryUs: number;
}

export interface Comparison {
  readonly system: string;
  readonly from: string;
  readonly to: string;
  readonly rollback: boolean;
  readonly scenarios: readonly { readonly scenario: string; readonly last: Times; readonly candidate: Times }[];
  /** Failures as `scenario: signature`. */
  readonly onlyCandidate: readonly string[];
  readonly onlyLast: readonly string[];
  /** All of that for people, with the times of the upgrades themselves. */
  readonly lines: readonly string[];
}

function timesOf(results: readonly RunResult[], scenario: string): Times {
  const own = results.filter(({ plan, verdict }) => plan.scenario === scenario && verdict === 'passed');
  return {
    outageUs: medianUs(own.map(({ course }) => course?.service?.outageUs ?? -1)),
    recoveryUs: medianUs(own.map(({ alertToRecoveryUs }) => alertToRecoveryUs)),
  };
}

function failuresOnlyIn(these: readonly RunResult[], others: readonly RunResult[]): string[] {
  const failures = (results: readonly RunResult[]): string[] =>
    results.flatMap((each) =>
      each.verdict === 'failed' ? [`${scenarioName(each.plan.scenario)}: ${signatureOf(each)}`] : [],
    );
  const known = new Set(failures(others));
  return [...new Set(failures(these))].filter((failure) => !known.has(failure));
}

function timesLine({ scenario, last, candidate }: Comparison['scenarios'][number]): string {
  const change = (key: keyof Times): string =>
    [last, candidate].map((each) => (each[key] < 0 ? 'no pass' : tenthsText(each[key]))).join(' -> ');
  return `${scenarioName(scenario)}: median ${change('outageUs')} without service, ${change('recoveryUs')} to recover`;
}

/** `gated` has the runs that the gate judges, and `last` their twins on the last release. */
export function compare(upgrade: Upgrade, gated: readonly RunResult[], last: readonly RunResult[]): Comparison {
  const { system, from, to, rollback } = upgrade;
  const ids = [...new Set(last.map(({ plan }) => plan.scenario))];
  const candidate = gated.filter(({ plan }) => ids.includes(plan.scenario) && plan.variant === 'safe');
  const scenarios = ids.map((id) => ({ scenario: id, last: timesOf(last, id), candidate: timesOf(candidate, id) }));
  const [onlyCandidate, onlyLast] = [failuresOnlyIn(candidate, last), failuresOnlyIn(last, candidate)];
  const noNews =
    ids.length === 0 ? 'the policy has no scenarios on which to compare them' : `no scenario failed only on ${to}`;
  const lines = [
    `${system.id} ${from} -> ${to}, ${rollback ? 'and back' : 'without a rollback'}`,
    ...serviceLines(gated.filter(({ plan }) => UPGRADE_SCENARIOS.includes(plan.scenario))),
    ...scenarios.map(timesLine),
    ...(onlyCandidate.length === 0 ? [noNews] : onlyCandidate.map((failure) => `only ${to} failed ${failure}`)),
    ...onlyLast.map((failure) => `only ${from} failed ${failure}`),
  ];
  return { system: system.id, from, to, rollback, scenarios, onlyCandidate, onlyLast, lines };
}
