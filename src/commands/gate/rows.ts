/** What a gate adds to the rows that every verdict has. */

import { UNKNOWN_COMMIT } from '../../campaign/commit.ts';
import { findSystem } from '../../engine/systems/known.ts';
import type { CheckSummary } from '../../report/checked.ts';
import { countText, listText } from '../../report/explain/words.ts';
import type { ReportRow } from '../../report/report-row.ts';
import { type RowItems, rowsOf } from '../../report/rows.ts';
import { RANDOM_RUNS_MIN } from '../../report/screen/tested.ts';
import { summaryLines } from '../../system/explain/race-summary.ts';
import type { Attested } from './attestation.ts';
import { controlledPlaces } from './repair-controls.ts';
import type { GateRun } from './rules/evidence.ts';
import type { GateWork } from './work.ts';

export interface GateFacts {
  readonly work: Pick<GateWork, 'policy' | 'leftOut' | 'systems'> & Partial<Pick<GateWork, 'plans'>>;
  readonly runs: readonly GateRun[];
  readonly checks?: ReadonlyMap<string, CheckSummary | undefined>;
}

function canaryItems({ canaries, code, verdict }: Attested): string[] {
  const own = canaries.filter(({ system }) => code?.some((each) => each.system === system) ?? true);
  if (own.length === 0)
    return verdict === 'passed'
      ? ['none: "canaries" in the policy can plant a bug, to show that this gate can fail']
      : [];
  const names = (some: typeof own): string => listText([...new Set(some.map(({ id }) => id))]);
  const [found, open] = [own.filter(({ killed }) => killed), own.filter(({ isUndecided }) => isUndecided)];
  const planted = `${countText(own.length, 'bug')} planted on purpose, as the policy asks, to test this gate`;
  return [
    ...(open.length === own.length ? [] : [`found ${found.length} of ${planted}`]),
    ...(open.length === 0 ? [] : [`${names(open)} cannot be judged until the failure is fixed`]),
  ];
}

/** `random` counts the runs with random faults that have passed. */
function limitsOfPass(attestation: Attested, { work, runs }: GateFacts, random: number): RowItems {
  const { exercised, waived, waivedRuns, config, seeds, notSimulated = [], races = [], restsOn = [] } = attestation;
  const { policy, leftOut, systems } = work;
  const hasCluster = [...systems].some((id) => findSystem(id)?.scope?.workload);
  const expected = runs.filter((run) => run.verdict === 'failed' && run.expected).length;
  const behind = waivedRuns?.behind
    ? ` (the gate added ${countText(waivedRuns.behind, 'run')} to see what that hides)`
    : '';
  const isShort = hasCluster && attestation.verdict === 'passed' && random < RANDOM_RUNS_MIN;
  return {
    Data: [hasCluster && !exercised?.readBack?.counts.length && 'not checked for lost writes at the end of any run'],
    'Left out': [
      policy.durability === 'none' &&
        'durability, which the policy says is not promised, so power losses kept all writes',
      leftOut.length > 0 && `${listText(leftOut)}, in which a store in memory would lose its data`,
      policy.faults === 'none' && 'the demand that faults take effect',
      policy.corpus === false && 'retests of the corpus',
      ...notSimulated,
      ...races.flatMap((search) => search.leftOut),
    ],
    Ignored: [
      waived.length > 0 && countText(waived.length, 'accepted failure') + behind,
      expected > 0 && `failures that the scenario expects in ${countText(expected, 'run')}`,
    ],
    Caveats: [
      attestation.dirty && 'the code has uncommitted changes',
      seeds.commit === UNKNOWN_COMMIT && 'the commit under test is unknown (use --commit NAME)',
      !!config?.refusals.length && `the product itself would reject ${config.file}`,
      isShort &&
        `${countText(random, 'run')} with random faults, where a release should have at least ${RANDOM_RUNS_MIN}`,
      restsOn.length > 0 && 'the scenarios rest on assumptions that attestation.json lists',
    ],
    Noticed: attestation.noticed ?? [],
  };
}

export function gateRows(attestation: Attested, facts: GateFacts): ReportRow[] {
  const { totals, waivedRuns, upgrade, races = [], corpus = [], reasons } = attestation;
  const judged = facts.runs.filter(({ verdict }) => verdict !== 'inconclusive');
  const scenarios = new Set(judged.flatMap(({ scenario, variant }) => (variant === 'swarm' ? [] : scenario))).size;
  const repairs = reasons.length > 0 ? 0 : controlledPlaces(facts.work.plans ?? []).length;
  const hasFailed = reasons.some(({ rule }) => rule === 'unexpected-failure');
  // A run with an accepted failure is repeated or replaced, and a pass must not claim both.
  const random = judged.filter((run) => run.variant === 'swarm' && (hasFailed || run.verdict === 'passed')).length;
  const source = {
    ...attestation,
    totals: { ...totals, accepted: waivedRuns?.accepted },
    checks: facts.checks,
    hasFailed,
  };
  return rowsOf(source, {
    Tested: [
      scenarios > 0 && countText(scenarios, 'scripted scenario'),
      random > 0 && `${countText(random, 'run')} with random faults`,
    ],
    Work: [
      upgrade && `the upgrade from ${upgrade.from} to ${upgrade.to}${upgrade.rollback ? ' and back' : ''}`,
      repairs > 0 && `${countText(repairs, 'scenario')} that failed without the repairing steps`,
      ...races.map((search) => summaryLines(search)[0]),
    ],
    Canaries: canaryItems(attestation),
    // The entries that were not retested are at the end of the list, and matter most.
    Retests: corpus.toReversed(),
    ...(!hasFailed && limitsOfPass(attestation, facts, random)),
  });
}
