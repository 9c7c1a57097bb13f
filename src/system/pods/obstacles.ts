/** What has been in the way of pods. A cluster that does not come up mostly shows only a timeout, so its error names these. */
import type { FactLog } from '../../plan/facts/fact-log.ts';
import type { Fact } from '../../plan/facts/facts.ts';

export const API_CALL = "a call of Kubernetes' API";
export const WITHOUT_API =
  'let the program find its peers by their names in DNS, or list a container that only needs the API under `without`';

export const droppedText = ({ source, target }: Fact['droppedPackets']): string =>
  `A NetworkPolicy dropped packets from ${source} to ${target}.`;

export function obstaclesIn(facts: FactLog): string[] {
  const obstacles = facts.list('droppedPackets').map(droppedText);
  if (facts.flags.has('hasCalledKubernetes'))
    obstacles.push(`A pod has called Kubernetes' API, which is not simulated: ${WITHOUT_API}.`);
  return obstacles;
}
