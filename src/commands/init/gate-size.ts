/** How many runs the first policy of a cluster demands. The number is stored, so every machine then does the same work. */

import { readConfig } from '../../campaign/config.ts';
import { windowFor } from '../../campaign/search/window.ts';
import { runClockMs } from '../../campaign/workers/run-clock.ts';
import { countText } from '../../plan/count-text.ts';
import { RANDOM_RUNS_MIN } from '../../report/screen/tested.ts';
import { runOn } from '../../system/prepare/system.ts';
import { POLICY } from '../../system/project/names.ts';
import { systemOf } from '../explore/seeds.ts';

/** CI may have far fewer cores than this machine. */
const RUNS_MAX = 300;
const AIM_MS = 300_000;
/** Four scenarios, and usually three runs for the canaries. */
const OTHER_RUNS = 7;

/** The real time of one run with random faults, which is longer than one without. */
export async function measuredRunMs(config: string): Promise<number> {
  const system = await systemOf((await readConfig(config))[0]!);
  const startedMs = runClockMs();
  await runOn(system, system.draw(1), { recording: false });
  return runClockMs() - startedMs;
}

/** `runMs` is undefined if the cluster does not run yet. */
export function gateSize(runMs: number | undefined, jobs: number): { readonly runs: number; readonly note: string } {
  const fitting = runMs === undefined ? 0 : 10 * Math.floor((AIM_MS * jobs) / runMs / 10);
  const runs = Math.min(RUNS_MAX, Math.max(RANDOM_RUNS_MIN, fitting));
  const note = [
    `The policy demands four standard scenarios once each, and ${countText(runs, 'run')} with random faults.`,
    runMs === undefined ? 'No run could be timed yet.' : timeText(runs, runMs, Math.min(jobs, windowFor(runs))),
    `Raise both in ${POLICY} for a release.`,
  ];
  return { runs, note: note.join(' ') };
}

function timeText(runs: number, runMs: number, workers: number): string {
  const minutes = Math.ceil((Math.ceil((runs + OTHER_RUNS) / workers) * runMs) / 60_000);
  const time = `${minutes} ${minutes === 1 ? 'minute' : 'minutes'} with ${workers} ${workers === 1 ? 'worker' : 'workers'}`;
  return `One run took ${(runMs / 1_000).toFixed(1)} s here, and at that pace the gate takes about ${time}. The later runs of a search are often longer.`;
}
