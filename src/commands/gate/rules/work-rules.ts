/** The rules of a gate about what its runs rest on: there was work, and faults took effect. */
import type { System } from '../../../engine/system.ts';
import { countText } from '../../../plan/count-text.ts';
import type { RunTotals } from '../../totals/totals.ts';
import type { GatePolicy } from '../policy/policy.ts';
import type { GatedSystem, GateEvidence } from './evidence.ts';
import { type GateReason, reason } from './reason.ts';

const NO_FAULT = 'if the gate is meant to run without faults, write "faults: none" in the policy';

export function gatedSystem({ id, firstRun }: System, totals: RunTotals, isDrawn: boolean): GatedSystem {
  const { routes, crashPoints } = totals.exercised.result();
  const { noWork = '', remedy } = firstRun ?? {};
  // A scenario starts its clients again and again, so they may get through although they did not in the first run.
  const hasWorkedLater = !isDrawn && routes.some(({ statuses }) => '2xx' in statuses || '3xx' in statuses);
  return {
    id,
    runs: totals.counts.runs,
    faultsFired: totals.faults.fired,
    faultsTried: totals.faults.tried,
    isDrawn,
    crashPoints,
    noWork: noWork === '' || hasWorkedLater ? '' : `${noWork}; ${remedy}`,
  };
}

export function workReasons({ faults }: GatePolicy, { systems = [] }: GateEvidence): GateReason[] {
  const ran = systems.filter(({ runs }) => runs > 0);
  const isCalm = ran.every(({ faultsFired }) => faultsFired === 0);
  // One system's faults say nothing about another. A scenario needs none of its own, because its incident may be a release.
  const calm =
    faults === 'none' ? [] : ran.filter(({ isDrawn, faultsFired }) => isCalm || (isDrawn && faultsFired === 0));
  const unchecked = ran.filter(
    ({ isDrawn, faultsFired, faultsTried }) => isDrawn && faultsFired > 0 && faultsTried === 0,
  );
  return [
    ...systems.flatMap(({ id, noWork }) => (noWork === '' ? [] : reason('no-work', `${id}: ${noWork}`))),
    ...calm.map(({ id, runs }) =>
      reason('no-fault', `no fault took effect in the ${countText(runs, 'run')} of ${id}; ${NO_FAULT}`),
    ),
    ...(faults === 'none' ? [] : unchecked).map(({ id }) =>
      reason('no-fault', `no run of ${id} got to its last checks after a fault`),
    ),
  ];
}

/** Says for each system with crash points if fewer than this share of them were tried. Some system must have any. */
export function untriedCrashPoints(share: number, systems: readonly GatedSystem[]): string[] {
  if (share > 0 && systems.every(({ crashPoints }) => crashPoints === undefined))
    return ['no run reached a crash point; the policy needs `random`, for a system whose services write files'];
  return systems.flatMap(({ id, crashPoints }) => {
    if (crashPoints === undefined || crashPoints.tried / crashPoints.reached >= share) return [];
    const count = `${crashPoints.tried} of ${crashPoints.reached} crash points tried`;
    const wanted = `the policy demands ${Number((100 * share).toFixed(3))}%`;
    return [`${id}: ${count}, and ${wanted}; give it more runs or seeds, or add crash-points to random.strategies`];
  });
}
