/** Chooses when the nodes' data is read, so that a few probes find what a node did when it began to differ. */
import { kindOf } from '../../../engine/histories/workloads/kind-table.ts';
import type { FailedRun } from '../../../engine/narrator.ts';
import { MS } from '../../../sim/time.ts';
import type { Definition } from '../../../system/definition/definition.ts';
import { contradictionOf, notesOfFinding } from '../../../system/explain/notes.ts';
import { Scene } from '../scene.ts';
import { firstDifference } from './difference.ts';

/** Clients send their requests in batches, which are at least so far apart. */
const PAUSE_US = 50 * MS;
/** A node that keeps up may still be reported with the commit number of so long ago. */
const REPORT_US = 600 * MS;

/** A time at which these nodes can probably be compared. */
interface Calm {
  readonly atUs: number;
  readonly hosts: readonly number[];
}

/** Without a dump, only the readers of logs and sets may be served by any node. */
export function canProbe({ workload, state }: Definition<unknown>): boolean {
  if (workload === undefined || state === undefined) return false;
  return workload.dump === true || kindOf(workload).servesCopies === true;
}

/** The last moment of each pause between the clients' requests, with the nodes that had kept up until then. */
function calmsIn(scene: Scene): Calm[] {
  const callsUs = scene
    .all('outcome')
    .map(({ event }) => event.callUs - 1)
    .sort((one, other) => one - other);
  const commitOf = (host: number, atUs: number): number => scene.stateOf(host, atUs)?.commit ?? -1;
  return callsUs
    .filter((atUs, at) => atUs > (callsUs[at - 1] ?? 0) + PAUSE_US)
    .map((atUs) => {
      const due = Math.max(0, ...scene.nodes.map((host) => commitOf(host, atUs - REPORT_US)));
      return { atUs, hosts: scene.nodes.filter((host) => commitOf(host, atUs) >= due) };
    })
    .filter(({ hosts }) => hosts.length > 1);
}

/** The last calm before the wrong answer, or the first after it if more nodes can then be compared. */
function nearAnswer({ run }: Scene, calms: readonly Calm[]): Calm | undefined {
  const answersUs = contradictionOf(run).map(({ callUs, returnUs }) => returnUs ?? callUs);
  // Dumps that differ are compared again until their time is over.
  const wrongUs = notesOfFinding(run, 'course')[0]?.event.atUs ?? Math.max(...answersUs);
  const [before, after] = [calms.findLast(({ atUs }) => atUs <= wrongUs), calms.find(({ atUs }) => atUs > wrongUs)];
  return (after?.hosts.length ?? 0) > (before?.hosts.length ?? 0) ? after : before;
}

/** Undefined if no further probe would say more. */
export function nextProbeUs(run: FailedRun): number | undefined {
  const scene = new Scene(run, []);
  if (run.finding.property !== 'INV-WORKLOAD' || contradictionOf(run).length === 0 || scene.all('digest').length > 0)
    return undefined;
  const { probes = [] } = run;
  const calms = calmsIn(scene);
  if (probes.length === 0) return nearAnswer(scene, calms)?.atUs;
  const difference = firstDifference(scene);
  if (difference === undefined) return undefined;
  const { own, agreed, acts } = difference;
  const open = calms
    .filter(({ atUs, hosts }) => hosts.includes(own.host) && atUs > (agreed?.atUs ?? 0) && atUs < own.atUs)
    .map(({ atUs }) => atUs)
    .filter((atUs) => !probes.some((probe) => probe.atUs === atUs));
  // While acts are left between the bounds, only the times next to them can tell them apart.
  const around = acts.flatMap(({ atUs }) => [open.findLast((us) => us < atUs), open.find((us) => us >= atUs)]);
  const times = acts.length === 0 ? open : open.filter((us) => around.includes(us));
  return times[times.length >> 1];
}
