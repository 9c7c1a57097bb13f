/** What has been in the way of pods. A cluster that does not come up mostly shows only a timeout, so its error names these. */
import { CAVEAT } from '../../programs/node/sources.ts';

export const DROPPED_MARK = `${CAVEAT}A NetworkPolicy dropped packets`;
export const API_CALL = "a call of Kubernetes' API";
export const WITHOUT_API =
  'let the program find its peers by their names in DNS, or list a container that only needs the API under `without`';

export function obstaclesIn(marks: ReadonlyMap<string, unknown>): string[] {
  return [...marks.keys()].flatMap((mark) => {
    if (mark.startsWith(DROPPED_MARK)) return mark.slice(CAVEAT.length);
    return mark.endsWith(API_CALL) ? `A pod has called Kubernetes' API, which is not simulated: ${WITHOUT_API}.` : [];
  });
}
