/** The first phase of a run whose definition has `setup`, `afterStart` or `ready`. It has no faults. */

import type { Engine } from '../../engine/engine.ts';
import { UserError } from '../../plan/user-error.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import type { StartupRun } from '../boot/startup.ts';
import { ADMIN } from '../definition/hosts.ts';
import { SETUP_HOST } from '../definition/startup.ts';
import { lastErrorIn } from '../explain/last-error.ts';
import type { Evidence } from './evidence.ts';
import type { ClusterPhases } from './replication.ts';

const LOOK_US = 10 * MS;
const SEE_BOOT = '`firedrill boot` shows what each node does; if the boot only needs longer, raise `timeoutMs`';

interface Booting {
  readonly engine: Engine;
  readonly evidence: Evidence;
  readonly startup: StartupRun;
  readonly workload: ClusterPhases['clients'];
  readonly clients: readonly number[];
  readonly earliestUs: Us;
}

/** In the first run the definition is probably wrong. Later runs know that it can work, so there this is a finding. */
function giveUp({ engine, evidence, startup }: Booting, pending: string): void {
  const { plan, world, subject } = engine;
  const host = world.machine(SETUP_HOST);
  const printed = host !== null && startup.pending() !== '' ? lastErrorIn(evidence.logs(host.id)) : undefined;
  if (!plan.isBaseline) {
    const site = startup.isRestored ? 'not-ready-from-saved-disks' : 'not-ready';
    engine.report('INV-RECOVERS', site, { pending, ...(printed && { printed }) });
    return;
  }
  const problem = `the system is not ready after ${subject.restUsMax / SECOND} s without faults: ${pending}`;
  const whole = printed === undefined ? problem : `${problem}\n${SETUP_HOST} printed: ${printed}`;
  evidence.abandon(new UserError(whole, SEE_BOOT, { code: 'not-ready' }));
}

function waitUntilNone(run: Booting, pending: () => string): boolean {
  const { engine } = run;
  const untilUs = engine.world.nowUs + engine.subject.restUsMax;
  if (engine.advanceUntil(() => pending() === '', LOOK_US, untilUs)) return true;
  if (engine.running) giveUp(run, pending());
  return false;
}

/** Waits for the steps and the condition, starts the clients, and waits for the workload's first write. */
export function bringUp(run: Booting): void {
  const { engine, startup, workload } = run;
  const { world } = engine;
  // It may read the states that `ready` waits for.
  world.machine(ADMIN)?.scheduleStart(run.earliestUs);
  if (!engine.advance(run.earliestUs) || !waitUntilNone(run, () => startup.pending())) return;
  startup.onSetUp?.();
  for (const host of run.clients) world.machines[host]!.scheduleStart(0);
  const noWrite = (): string => (workload?.writes.length === 0 ? `no write has succeeded: ${workload.lastError}` : '');
  if (!waitUntilNone(run, noWrite)) return;
  startup.onReady?.();
  const text = `the system is ready${startup.isRestored ? ', after a start from saved disks' : ''}`;
  if (world.trace.recording) world.trace.record(world.nowUs, RECORD.operator, -1, 0, 0, 0, text);
}
