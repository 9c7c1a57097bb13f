/** The four scenarios of a replicated log with which a run of all scenarios opens. */
import { scenarioNamed } from '../plan/incident-names.ts';
import type { RunPlan } from '../plan/plan.ts';
import type { RunResult } from '../plan/result.ts';
import { durationText } from './duration.ts';
import { wrappedCell } from './fitted-table.ts';
import type { Painter } from './paint.ts';
import { plainText } from './plain-text.ts';
import { subjectOf } from './subject.ts';

const NAMES = ['quorum-loss', 'clock-skew', 'torn-writes', 'disk-full'];
const NAME_WIDTH = Math.max(...NAMES.map((name) => name.length));

/** Those of the user's own log if it is among the scenarios with these ids, and else those of the built-in one. */
export function isMainIncident({ scenario, variant, expectedFailure }: RunPlan, ids: readonly string[]): boolean {
  return variant === 'safe' && expectedFailure === null && NAMES.some((name) => scenarioNamed(name, ids) === scenario);
}

export function mainIncidentsText(runs: readonly RunResult[], paint: Painter, columns: number): string {
  const plans = runs.map((result) => result.plan);
  const ids = plans.map(({ scenario }) => scenario);
  const rows = NAMES.flatMap((name) => {
    const own = runs.filter((result) => result.plan.scenario === scenarioNamed(name, ids));
    return own.length === 0 ? [] : [`  ${name.padEnd(NAME_WIDTH)}  ${outcomeText(own, paint)}`];
  });
  const heading = wrappedCell(`The replicated log: ${plainText(subjectOf(plans))}`, columns);
  return [heading, '', ...rows, '', ''].join('\n');
}

function outcomeText(runs: readonly RunResult[], paint: Painter): string {
  const odd = runs.filter(({ verdict }) => verdict !== 'passed');
  if (odd.length > 0) {
    const verdict = odd.every((result) => result.verdict === 'inconclusive') ? 'inconclusive' : 'failed';
    return paint.bad(runs.length === 1 ? verdict : `${verdict}: ${odd.length} of ${runs.length} runs did not pass`);
  }
  const acknowledged = runs.reduce((sum, result) => sum + result.acknowledged, 0);
  const slowestUs = runs.reduce((most, result) => Math.max(most, result.alertToRecoveryUs), -1);
  const recovery = slowestUs < 0 ? '' : `, recovered within ${durationText(slowestUs)}`;
  return `${paint.good('passed')}  operations acknowledged: ${acknowledged}${recovery}`;
}
