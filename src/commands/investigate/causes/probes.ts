/** Repeats the beginning of a failed run a few times, to read the nodes' data at chosen moments. */
import type { Engine } from '../../../engine/engine.ts';
import type { Probe } from '../../../engine/narrator.ts';
import type { System } from '../../../engine/system.ts';
import type { Finding, RunResult } from '../../../plan/result.ts';
import { ignoreUserError } from '../../../plan/user-error.ts';
import { failedRun, type Recorded } from '../../../report/explain/explain.ts';
import type { Run } from './changed-runs.ts';

/** The first shows whether any node differs, and only then do the others follow. Each run ends at its probe. */
const PROBES_MAX = 5;
/** No finding has this property, so none ends the run before the probe is over. */
const NO_STOP = { property: '' };

/** Undefined if the time is over, or if the run has not been the failed one up to that moment. */
async function probeAt(atUs: number, { plan, traceCheckpoints }: RunResult, run: Run): Promise<Probe | undefined> {
  let probe: Probe | undefined;
  const act = (engine: Engine): void => {
    const isSameRun = engine.world.trace.checkpoints.every((word, at) => word === traceCheckpoints[at]);
    const copies = isSameRun ? engine.subject.readCopies?.() : undefined;
    probe = copies && engine.running ? { atUs, copies } : undefined;
    engine.giveUp('the probe is over');
  };
  const options = { recording: false, recordOnly: true, stopAt: NO_STOP, pauses: { atUs: [atUs], act } };
  await run(plan, options).catch(ignoreUserError);
  return probe;
}

export async function probesOf(system: System, recorded: Recorded, finding: Finding, run: Run): Promise<Probe[]> {
  const failed = failedRun(system, recorded, finding);
  const probes: Probe[] = [];
  while (probes.length < PROBES_MAX) {
    const atUs = system.narrator?.nextProbeUs?.({ ...failed, probes });
    const probe = atUs === undefined ? undefined : await probeAt(atUs, recorded.result, run);
    if (probe === undefined) break;
    probes.push(probe);
  }
  return probes;
}
