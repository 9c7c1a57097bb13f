/** The steps before nodes report states that cannot be right, such as two leaders in one term. */
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { SECOND } from '../../sim/time.ts';
import { READY } from '../definition/cluster.ts';
import { callsStep, changesFile } from './damage.ts';
import type { Lead } from './fatal.ts';
import { lastLines } from './last-lines.ts';
import type { Loss } from './losses.ts';
import { electionBeforeUs } from './notes.ts';
import { lastStop } from './restart.ts';
import type { ProgramLine } from './story.ts';

const ACTS_SHOWN = 7;

/** A voter that has restarted may have forgotten something. The order of its messages and syncs shows how. */
export function leadToWrongState(
  run: FailedRun,
  lines: readonly ProgramLine[],
  all: readonly Loss[],
): Lead | undefined {
  const { records, finding, plan } = run;
  if (finding.property !== 'INV-ALWAYS' || !Object.values<string>(READY).includes(finding.site)) return undefined;
  // States are polled, so an election is noted somewhat after its votes.
  const sinceUs = electionBeforeUs(run, finding.atUs) - SECOND;
  const nodes = [...Array(plan.cluster.replicaCount).keys()];
  const acts = nodes.flatMap((host): Moment[] => {
    const stop = lastStop(run, host, finding.atUs);
    const isAct = (line: ProgramLine): boolean =>
      changesFile(line) || line.event?.type === 'send' || line.event?.type === 'print';
    const last = lines.filter((line) => line.host === host && line.place < stop && isAct(line)).slice(-ACTS_SHOWN);
    return last.every(({ event }) => event?.type === 'print') || records[stop]!.atUs < sinceUs
      ? []
      : [callsStep(run, last.at(-1)!, 'does this last before it stops', last)];
  });
  const place = records.length - 1;
  const symptom: Moment = {
    place,
    host: -1,
    kind: 'event',
    text: 'the first symptom',
    weight: 0,
    symptom: { sinceUs },
  };
  const said = lastLines(run, lines, nodes, { sinceUs, untilPlace: records.length });
  return { losses: all.filter(({ atUs }) => atUs >= sinceUs).slice(0, 2), moments: [...acts, ...said, symptom] };
}
