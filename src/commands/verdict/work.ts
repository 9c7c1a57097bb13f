/** The rules about what a pass must rest on: work, faults, checks that compared something, and conditions that held. */

import { findSystem } from '../../engine/systems/known.ts';
import { countText, listText } from '../../plan/count-text.ts';
import { ASKED, HELD } from '../../programs/supervisor/unit.ts';
import { wasTested } from '../../report/setting-values.ts';
import { nameOf, whyOf } from './outcomes.ts';
import type { Preset } from './presets.ts';
import type { Objection, Tested, TestedSystem } from './tested.ts';

const NO_FAULT = 'if the gate is meant to run without faults, write "faults: none" in the policy';

/** Asks each system by itself, and names it if there are several. */
function bySystem({ systems }: Tested, check: (system: TestedSystem) => readonly string[]): Objection[] {
  return systems.flatMap((system) =>
    check(system).flatMap((text) => (text === '' ? [] : { text: systems.length > 1 ? `${system.id}: ${text}` : text })),
  );
}

export const withoutWork = (tested: Tested): Objection[] => bySystem(tested, ({ noWork }) => [noWork]);

export function withoutFaults({ systems }: Tested, { demandsFaults }: Preset): Objection[] {
  const ran = demandsFaults ? systems.filter(({ totals }) => totals.counts.runs > 0) : [];
  const isCalm = ran.every(({ totals }) => totals.faults.fired === 0);
  // A scenario needs no fault of its own, because its incident may be a release.
  return ran.flatMap(({ id, isRandom, totals: { counts, faults } }) => {
    if (isCalm || (isRandom && faults.fired === 0))
      return { text: `no fault took effect in the ${countText(counts.runs, 'run')} of ${id}; ${NO_FAULT}` };
    return isRandom && faults.tried === 0 ? { text: `no run of ${id} got to its last checks after a fault` } : [];
  });
}

/** Derived runs do not make up for seeds that were all inconclusive. */
function seedsLack({ totals: { counts, seeds, outcomes, hasJudgedSeed, faults } }: TestedSystem): string {
  const hasVerdict = seeds.runs > 0 ? hasJudgedSeed : counts.runs > counts.inconclusive;
  if (hasVerdict || counts.runs === 0) return '';
  const [vacuous] = outcomes.byReason('vacuous');
  if (vacuous === undefined) return 'every run was inconclusive; make more runs, or search with fewer faults';
  if (faults.fired > 0)
    return `every seed was inconclusive; ${nameOf(vacuous.first)} is vacuous${whyOf(vacuous.first)}`;
  return `no fault took effect in any of ${countText(seeds.runs, 'run')}: give the clients more to do, or set durationMs`;
}

export const withoutVerdict = (tested: Tested, { demandsLastChecks }: Preset): Objection[] =>
  bySystem(tested, (system) => [(demandsLastChecks && system.totals.lastChecks.lack()) || seedsLack(system)]);

export const lackingChecks = (tested: Tested): Objection[] =>
  bySystem(tested, ({ totals }) => totals.exercised.result().checks?.lacking ?? []);

export function untestedClusters(tested: Tested, { demandsAllClusters }: Preset): Objection[] {
  return bySystem(tested, ({ id, totals, isRandom }) => {
    const listed = (demandsAllClusters && isRandom && findSystem(id)?.clusters?.all) || [];
    // Runs do not name the only cluster of a config, and the rules for the whole system demand as much of it.
    if (listed.length < 2) return [];
    const names = listed
      .map(({ name }) => name)
      .filter((name) => !wasTested(name, totals.exercised.result().settingValues));
    const remedy = 'give "random" more runs in the policy, or list fewer values under "settings" in the config';
    return names.length === 0 ? [] : [`no run with ${listText(names)} got to its last checks; ${remedy}`];
  });
}

/** For each condition that must hold in some run, the number of runs in which it did. */
export function conditionsOf({ totals: { marks }, mustReach = [] }: TestedSystem): Map<string, number> {
  const stated = [...marks.keys()].filter((mark) => mark.startsWith(HELD) || mark.startsWith(ASKED));
  const names = [...mustReach, ...stated.map((mark) => mark.slice(mark.indexOf(':') + 1))];
  return new Map(names.map((name) => [name, marks.get(HELD + name)?.runs ?? 0]));
}

export function unheldConditions(tested: Tested): Objection[] {
  return bySystem(tested, (system) => {
    const missed = [...conditionsOf(system)].flatMap(([name, runs]) => (runs === 0 ? `"${name}"` : []));
    const runs = countText(system.totals.counts.runs, 'run');
    return missed.length === 0 ? [] : [`none of ${runs} reached ${missed.join(', ')}, which must hold in some run`];
  });
}
