/** The rules of a gate about what its runs rest on: there was work, and faults took effect. */
import type { GateEvidence } from './evidence.ts';
import type { GatePolicy } from './policy.ts';

const NO_FAULT = 'if the gate is meant to run without faults, write "faults: none" in the policy';

export function workReasons({ faults }: GatePolicy, { systems = [] }: GateEvidence) {
  const ran = systems.filter(({ runs }) => runs > 0);
  const isCalm = ran.every(({ faultsFired }) => faultsFired === 0);
  // One system's faults say nothing about another. A scenario needs none of its own, because its incident may be a release.
  const calm =
    faults === 'none' ? [] : ran.filter(({ isDrawn, faultsFired }) => isCalm || (isDrawn && faultsFired === 0));
  return [
    ...systems.flatMap(({ id, noWork }) =>
      noWork === '' ? [] : [{ rule: 'no-work', text: `${id}: ${noWork}` } as const],
    ),
    ...calm.map(
      ({ id, runs }) =>
        ({ rule: 'no-fault', text: `no fault took effect in the ${runs} runs of ${id}; ${NO_FAULT}` }) as const,
    ),
  ].map((reason) => ({ ...reason, replay: null }));
}
