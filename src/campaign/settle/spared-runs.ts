/**
 * An entry for a lost write covers a run in which that file has lost data, even if another bug has lost data there too.
 * So such a run is made again with the files of the entries spared. A run that an accepted crash has ended before its data was
 * read back is made again too, and goes on after the crash. So is a run that an accepted anomaly has ended before its
 * last faults, and one that has broken an accepted invariant. What else fails then is another bug.
 */

import type { RunFeedback } from '../../engine/deriver.ts';
import { findAnySystem, systemOf } from '../../engine/systems/known.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import {
  hasNeeds,
  INVARIANT,
  listIn,
  SPARES,
  SPARES_CRASH,
  SPARES_DATA,
  SPARES_INVARIANTS,
  sparing,
} from '../../plan/losses.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Finding } from '../../plan/result.ts';
import { countsAsTried } from '../../plan/tried.ts';
import type { AcceptedFailure } from '../known-failures/failure-key.ts';

export const SPARED = 'spared';
const CRASH = 'INV-NO-EXCEPTION';

/** The built-in models cannot go on behind a failure. */
const hasSetting = (plan: RunPlan, name: string): boolean => findAnySystem(plan)?.settings?.[name] !== undefined;

/** Without a workload, the user's checks rest on the work of the clients. They would only find that a crashed one has left it undone. */
function endsTheWork(plan: RunPlan, findings: readonly Finding[]): boolean {
  const system = systemOf(plan);
  const clients = system.hosts(plan).flatMap(({ name, role }) => (role === 'client' ? name : []));
  return !system.hasWorkload && findings.some(({ args }) => clients.includes(readFacts(args).on ?? ''));
}

function goingOn(plan: RunPlan, findings: readonly Finding[]): RunPlan | undefined {
  if (plan.settings?.[SPARES_CRASH] || !hasSetting(plan, SPARES_CRASH) || endsTheWork(plan, findings)) return undefined;
  return { ...plan, settings: { ...plan.settings, [SPARES_CRASH]: 1 } };
}

function behindInvariants(plan: RunPlan, findings: readonly Finding[]): RunPlan | undefined {
  const passed = listIn(plan.settings?.[SPARES_INVARIANTS]);
  const all = new Set([...passed, ...findings.flatMap(({ property, site }) => (property === INVARIANT ? site : []))]);
  // A name of several lines cannot be listed, and would be asked for again and again.
  const names = [...all].filter((name) => !name.includes('\n'));
  if (names.length === passed.length || !hasSetting(plan, SPARES_INVARIANTS)) return undefined;
  return sparing(plan, names, SPARES_INVARIANTS);
}

/** The run that checks what an accepted failure may have hidden, if there is one. */
export function sparedPlan(
  acceptedFailures: readonly AcceptedFailure[],
  {
    isAccepted,
    property,
    facts,
    findings,
  }: Pick<RunFeedback, 'isAccepted' | 'property' | 'facts'> & { readonly findings: readonly Finding[] },
  planOf: () => RunPlan,
): RunPlan | undefined {
  if (!isAccepted) return undefined;
  // A run that has gone on behind one failure may have others, and each of them can hide a bug.
  const properties = new Set([property, ...findings.map((each) => each.property)]);
  const isCutShort = !countsAsTried({ facts, isAccepted });
  const behind =
    (isCutShort && property === CRASH ? goingOn(planOf(), findings) : undefined) ??
    (isCutShort && properties.has(INVARIANT) ? behindInvariants(planOf(), findings) : undefined);
  if (behind !== undefined) return behind;
  // Another bug may break the same invariant in a run that has lost these files too.
  const namesFiles = acceptedFailures.some((entry) => entry.files && entry.property === INVARIANT);
  if (![...properties].some((each) => (each === INVARIANT ? namesFiles : hasNeeds(each)))) return undefined;
  const { endsEarly: _, ...plan } = planOf();
  const files = [
    ...new Set(acceptedFailures.flatMap(({ scenario, files = [] }) => (scenario === plan.scenario ? files : []))),
  ];
  // Sparing the data is tried first, because a real file system can do that. It does not undo a lost rename.
  const setting = [SPARES_DATA, SPARES].find((name) =>
    files.some((file) => !listIn(plan.settings?.[name]).includes(file)),
  );
  if (setting !== undefined) return sparing(plan, files, setting);
  return facts?.hasEndedEarly ? plan : undefined;
}
