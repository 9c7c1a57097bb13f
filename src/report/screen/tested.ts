/** What many runs have tested and what limits their meaning, in the few words that `fuzz` and `gate` have room for. */

import { CLUSTERS } from '../../plan/chosen-values.ts';
import { countText } from '../../plan/count-text.ts';
import { outcomeWords } from '../../plan/outcome.ts';
import { rareStepItem } from '../../plan/rare-step-sum.ts';
import type { Exercised } from '../exercised.ts';
import type { ReportTotals } from '../model.ts';

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0);
const present = (items: readonly (string | false | undefined)[]): string[] => items.flatMap((item) => item || []);

type Outcomes = Pick<ReportTotals, 'runs' | 'passed' | 'failed' | 'inconclusive'>;

/** The smallest search that `init` writes into the policy of a cluster. */
export const RANDOM_RUNS_MIN = 40;

/** The reasons for which a run is inconclusive, in words. */
export const REASONS: Readonly<Record<string, string>> = Object.fromEntries(
  (['vacuous', 'undecided', 'excused', 'out-of-budget', 'out-of-model'] as const).map((each) => [
    each,
    outcomeWords(each),
  ]),
);

/** For runs of which none has failed unexpectedly. */
export const noFailureText = ({ failed }: Outcomes): string =>
  failed === 0 ? 'no run failed' : 'only accepted or expected failures';

/** `accepted` counts the failed runs of which every failure is accepted. */
export function plainOutcomesText(outcomes: Outcomes & { readonly accepted?: number | undefined }): string {
  const { runs, passed, failed, inconclusive, accepted = 0 } = outcomes;
  const ways = accepted === 0 ? '' : `${accepted === failed ? '' : `, ${accepted} of them`} only in accepted ways`;
  const rest = inconclusive === 0 ? '' : `, ${inconclusive} inconclusive`;
  return `${countText(runs, 'run')}: ${passed} passed, ${failed} failed${ways}${rest}`;
}

export function outcomesText(totals: Outcomes): string {
  const { runs, passed, failed, inconclusive } = totals;
  return `${countText(runs, 'run')}: ${passed} passed, ${failed} failed, ${inconclusive} inconclusive`;
}

export function workItems(exercised: Exercised | undefined): string[] {
  if (!exercised?.runs) return [];
  const { operations, routes, faults, rounds, rareSteps, crashPoints: points } = exercised;
  const requests = sumOf(routes.map((each) => each.requests));
  return present([
    operations > 0 ? countText(operations, 'client operation') : requests > 0 && countText(requests, 'request'),
    countText(sumOf(faults.map(({ tookEffect }) => tookEffect)), 'injected fault'),
    points && `${points.tried} of ${countText(points.reached, 'crash point')} tried`,
    !!rounds?.rounds && `a node was taken away and brought back ${countText(rounds.rounds, 'time')}`,
    rareSteps && rareStepItem(rareSteps, exercised.runs),
  ]);
}

export function readBackItems(exercised: Exercised | undefined): string[] {
  const [usual, ...others] = exercised?.readBack?.counts ?? [];
  if (usual === undefined) return [];
  const fewer = sumOf(others.filter(({ proved, members }) => proved < members).map(({ runs }) => runs));
  const whole = [usual, ...others].filter(({ proved, members }) => proved === members);
  // With several sizes, the most frequent one would stand for only a part of the runs.
  const isOfAll = exercised?.settingValues?.some(({ setting }) => setting === CLUSTERS) && whole.includes(usual);
  const nodes = isOfAll ? 'every node' : `${usual.proved} of ${countText(usual.members, 'node')}`;
  const runs = isOfAll ? sumOf(whole.map((each) => each.runs)) : usual.runs;
  const rest = fewer === 0 ? '' : `, and not on all in ${fewer} more`;
  return [`checked for lost writes on ${nodes} at the end of ${countText(runs, 'run')}${rest}`];
}

/** What has happened and has failed no run. */
export function ignoredItems(
  exercised: (Exercised & { readonly loggedErrors?: readonly unknown[] }) | undefined,
): string[] {
  const exits = sumOf(Object.values(exercised?.excusedCrashes ?? {}));
  const logged = exercised?.loggedErrors?.length ?? 0;
  return present([
    exits > 0 && `${countText(exits, 'exit')} of a program that a fault or the config allows`,
    logged > 0 && `${countText(logged, 'kind')} of error or warning in runs that passed`,
  ]);
}

export function limitItems(exercised: Exercised | undefined, firstRunErrors: readonly string[] = []): string[] {
  if (!exercised?.runs) return [];
  const { faults, cutShort, avoided, values } = exercised;
  return present([
    faults.length === 0 && 'no fault was injected',
    faults.length > 0 && faults.every(({ metWork }) => metWork === 0) && 'no fault met work in progress',
    cutShort !== undefined && `an accepted failure ended ${countText(cutShort, 'run')} before the last checks`,
    avoided && 'some runs left out what causes a known failure',
    firstRunErrors.length > 0 && 'the run without faults had errors',
    values && 2 * values.onDisks <= values.acknowledged && 'too few values were seen on disk to aim power losses at',
  ]);
}
