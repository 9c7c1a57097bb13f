import type { Us } from '../../sim/time.ts';
import { changesMembers } from '../../system/definition/hosts.ts';
import { actionMarks, MOMENTS } from '../../system/definition/roles.ts';
import type { Baseline } from '../../system/planner/draw.ts';
import { AFTERMATH_US } from '../findings/circumstances.ts';

/** Those of these actions that have made their node the leader in the run without faults. */
export function transfersIn({ marks }: Pick<Baseline, 'marks'>, actions: readonly string[]): string[] {
  const timesOf = (mark: string, host: number): readonly Us[] =>
    marks.find((each) => each.mark === mark && each.host === host)?.timesUs ?? [];
  const hasElected = (name: string, host: number): boolean => {
    const [fromUs = Infinity] = timesOf(actionMarks(name).begins, host);
    const [untilUs = -Infinity] = timesOf(actionMarks(name).succeeds, host);
    return timesOf(MOMENTS.election, host).some((atUs) => atUs >= fromUs && atUs <= untilUs + AFTERMATH_US);
  };
  const elected = marks.filter(({ mark }) => mark === MOMENTS.election);
  return actions.filter((name) => !changesMembers(name) && elected.some(({ host }) => hasElected(name, host)));
}
