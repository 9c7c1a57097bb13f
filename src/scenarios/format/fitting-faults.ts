import { STRUCK_MARK } from '../../faults/triggers.ts';
import { systemOfScenario } from './named-cluster.ts';
import type { Scenario, ScenarioFault } from './schema.ts';

/** The faults of a scenario that apply to a system. One that waits for a fault which is left out waits for that one's turn. */
export function fittingFaults(faults: readonly ScenarioFault[], scenario: Scenario): ScenarioFault[] {
  const cluster = systemOfScenario(scenario)?.own?.replicated;
  const fits = ({ only_with = [], nodes_min = 0, voters_min = 0 }: ScenarioFault): boolean =>
    only_with.every((kind) => cluster?.faults.includes(kind)) &&
    nodes_min <= (cluster?.nodes.length ?? 0) &&
    voters_min <= (cluster?.voters ?? 0);
  const leftOut = faults.filter((fault) => !fits(fault));
  // The last one comes first, because it may pass the wait on to an earlier one.
  return faults.filter(fits).map((fault) => leftOut.reduceRight(withoutWaitFor, fault));
}

function withoutWaitFor(fault: ScenarioFault, { label, at, on: turn }: ScenarioFault): ScenarioFault {
  const struck = turn?.mark.startsWith(STRUCK_MARK) ? turn.mark.slice(STRUCK_MARK.length) : undefined;
  const earlier = { after_fault: struck ?? turn?.after_fault };
  const { on, until } = fault;
  const ended = until?.after_fault === label ? { ...fault, until: { ...until, ...earlier } } : fault;
  if (on?.mark === `${STRUCK_MARK}${label}`) return { ...ended, at, on: turn };
  return on?.after_fault === label ? { ...ended, on: { ...on, ...earlier } } : ended;
}

/** A mark that the cluster is too small to reach is not demanded. */
export function fittingMarks(marks: readonly string[], scenario: Scenario): string[] {
  const unreachable = systemOfScenario(scenario)?.own?.replicated?.unreachable ?? [];
  return marks.filter((mark) => !unreachable.includes(mark));
}
