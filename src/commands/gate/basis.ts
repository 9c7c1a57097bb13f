/** What a verdict about the user's systems rests on, in the few lines with which every summary begins. */

import type { Scope, System } from '../../engine/system.ts';
import { addedSystems } from '../../engine/systems/known.ts';
import { readBackText } from '../../plan/read-back.ts';
import { countText, listText } from '../../report/explain/words.ts';
import type { Attested } from './attestation.ts';
import { CHECK_OF_DATA } from './built-in-canaries.ts';
import type { Canary, GateRun } from './rules/evidence.ts';
import type { GateWork } from './work.ts';

const CHECKS: Readonly<Record<string, string>> = {
  [CHECK_OF_DATA]: 'the check of the data',
  'INV-NO-EXCEPTION': 'a crash',
  'INV-ALWAYS': 'an invariant',
  'INV-RECOVERS': 'the check of recovery',
};

function membersText({ exercised }: Attested): string {
  const [usual, ...others] = exercised?.readBack?.counts ?? [];
  if (usual === undefined) return 'no workload read its data back';
  const fewer = others.filter(({ proved, members }) => proved < members).reduce((sum, { runs }) => sum + runs, 0);
  return `${readBackText(usual)} in ${countText(usual.runs, 'run')}${fewer === 0 ? '' : `, and not from all in ${fewer} more`}`;
}

function triedText({ exercised }: Attested, runs: readonly GateRun[]): string {
  const judged = runs.filter(({ verdict }) => verdict !== 'inconclusive');
  const scripted = judged.filter(({ variant }) => variant !== 'swarm');
  const scenarios = new Set(scripted.map(({ scenario }) => scenario)).size;
  const points = exercised?.crashPoints;
  return [
    scenarios === 0 ? 'no scenario' : `${countText(scenarios, 'scenario')} in ${countText(scripted.length, 'run')}`,
    `${countText(judged.length - scripted.length, 'run')} with random faults`,
    points === undefined ? 'no crash point' : `${points.tried} of the ${points.reached} crash points that were reached`,
  ].join(', ');
}

function canaryText({ id, killed, foundBy, isUndecided }: Canary): string {
  if (isUndecided) return `${id} is undecided until the candidate's own failure is fixed`;
  if (!killed) return `${id} was NOT found`;
  return foundBy === undefined ? `${id} was found` : `${id} was found by ${CHECKS[foundBy] ?? foundBy}`;
}

/** What the config and the policy have chosen to test in the user's systems. */
export interface GateScope {
  readonly checks: readonly string[];
  readonly leftOut: readonly string[];
  readonly hasCluster: boolean;
}

const ownSystems = ({ systems }: GateWork): System[] =>
  addedSystems().filter(({ id, scope }) => systems.has(id) && scope !== undefined);

const inSystem = ({ systems }: GateWork, id: string | undefined): string => (systems.size > 1 ? ` in ${id}` : '');

export function scopeOf(work: GateWork, wordsOf = (scope: Scope): Scope['plain'] => scope.plain): GateScope {
  const { policy, leftOut } = work;
  const own = ownSystems(work);
  return {
    checks: own.map(({ id, scope }) => listText(wordsOf(scope!).checks) + inSystem(work, id)),
    leftOut: [
      ...own.flatMap(({ id, scope }) => wordsOf(scope!).turnedOff.map((words) => words + inSystem(work, id))),
      ...(policy.durability === 'none'
        ? ['durability, which the policy says is not promised, so power losses kept all writes']
        : []),
      ...(leftOut.length > 0 ? [`${listText(leftOut)}, in which a store in memory would lose its data`] : []),
      ...(policy.faults === 'none' ? ['the demand that faults take effect'] : []),
      ...(policy.corpus === false ? ['retests of the corpus'] : []),
    ],
    hasCluster: own.some(({ scope }) => scope!.workload),
  };
}

/** Empty if only built-in models have run. */
export function basisOf(work: GateWork, attestation: Attested, runs: readonly GateRun[]): string[] {
  const own = ownSystems(work);
  if (own.length === 0) return [];
  const canaries = attestation.canaries.filter(({ system }) => own.some(({ id }) => id === system));
  const { checks, leftOut, hasCluster } = scopeOf(work, (scope) => scope);
  const off = [
    ...leftOut,
    ...(attestation.waived.length > 0
      ? [`${countText(attestation.waived.length, 'accepted failure')} that occurred`]
      : []),
    ...(attestation.exercised?.excusedCrashes ? ['exits that a fault excuses'] : []),
  ];
  return [
    `Checked: ${checks.join('; ')}`,
    ...(hasCluster ? [`At the end of a run: ${membersText(attestation)}`] : []),
    `Tried: ${triedText(attestation, runs)}`,
    `Canaries: ${canaries.map((each) => canaryText(each) + inSystem(work, each.system)).join('; ') || 'none, so no known bug shows that this gate can fail'}`,
    ...(off.length > 0 ? [`Turned off or ignored: ${off.join('; ')}`] : []),
  ];
}
