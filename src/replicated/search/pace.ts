/** What the planner needs of the working phase of a run. */
import type { FaultPlan } from '../../plan/plan.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import { changesMembers, maintenanceOf } from '../../system/definition/hosts.ts';
import { actionMarks, MOMENTS } from '../../system/definition/roles.ts';
import { CALM } from '../../system/planner/strategy.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import { POWER_CUT } from '../copies/risks.ts';
import { AFTERMATH_US } from '../findings/circumstances.ts';

interface Acting {
  readonly nodes: readonly Machine[];
  readonly clients: { readonly isActing: boolean; isWorking: boolean } | undefined;
  readonly states: { readonly leader: number } | undefined;
  act(name: string, node: Machine): boolean;
}

/** The run without faults shows which files each action touches. Some actions work only on some nodes. */
export function tryActions(run: ClusterRun, cluster: Acting): void {
  // The writes of clients would be taken for steps of the action.
  cluster.clients!.isWorking = false;
  for (const name of maintenanceOf(run.definition))
    for (const node of cluster.nodes) if (!run.engine.running || tryAction(run, cluster, name, node)) break;
  cluster.clients!.isWorking = true;
}

/** Returns whether the action has shown what it does. A transfer to the leader itself succeeds, and shows nothing. */
function tryAction({ engine, waitFor }: ClusterRun, cluster: Acting, name: string, node: Machine): boolean {
  const { world, subject } = engine;
  const mayBeFutile = node.id === cluster.states?.leader && !changesMembers(name);
  const changes = (): number => world.marks.get('file-changed') ?? 0;
  const beginnings = world.marks.get(actionMarks(name).begins);
  let changesBefore = changes();
  cluster.act(name, node);
  waitFor(() => {
    // The clients' last writes may still change files before the action begins.
    if (world.marks.get(actionMarks(name).begins) === beginnings) changesBefore = changes();
    return !cluster.clients!.isActing;
  }, world.nowUs + subject.restUsMax);
  engine.advance(world.nowUs + AFTERMATH_US);
  if (mayBeFutile && changes() === changesBefore) return false;
  return world.marks.has(actionMarks(name).succeeds);
}

interface Work {
  readonly faults: readonly FaultPlan[];
  readonly beganUs: Us;
  /** The acknowledged writes before these faults began to count them. */
  readonly writesBefore: number;
}

/** Lets the workload go on until these faults are over, if the plan has the setting `calmUs`. */
export function outlastFaults({ engine, waitFor }: ClusterRun, work: Work, lastWriteUs: () => Us): void {
  const { faults, beganUs, writesBefore } = work;
  const { plan, world, nemesis } = engine;
  const calmUs = Number(plan.settings?.[CALM] ?? 0);
  if (calmUs === 0) return;
  const ofWrites = faults.flatMap(({ trigger }) =>
    trigger.kind === 'on' && trigger.mark === MOMENTS.acknowledgement ? trigger : [],
  );
  const dueUs = beganUs + Math.max(0, ...ofWrites.map(({ delayUs }) => delayUs));
  const dueWrites = writesBefore + Math.max(0, ...ofWrites.map(({ nth, after }) => (after === undefined ? nth : 0)));
  const isWriting = (): boolean =>
    (world.marks.get(MOMENTS.acknowledgement) ?? 0) < dueWrites && world.nowUs - lastWriteUs() < 4 * calmUs;
  // The next fault may wait for the system to come back, which shows in a write.
  const isCalm = (): boolean =>
    world.nowUs - engine.disturbedUs >= (lastWriteUs() > engine.disturbedUs ? 1 : 4) * calmUs;
  // A power cut without a limit waits for the end of the work.
  const isLasting = (): boolean =>
    [...nemesis.inForce].some(
      ({ fault }) => fault.durationUs > 0 && (fault.kind !== POWER_CUT || 'withinUs' in fault.params),
    );
  waitFor(
    () => world.nowUs > dueUs && isCalm() && !isLasting() && !isWriting(),
    Math.max(dueUs + calmUs, beganUs + plan.faultPhaseUs),
  );
}
