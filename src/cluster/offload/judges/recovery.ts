import type { Engine } from '../../../engine/engine.ts';
import type { Lack, Property } from '../../../engine/property.ts';
import { MS, SECOND } from '../../../sim/time.ts';
import { Postgres } from '../../infrastructure/postgres/server.ts';
import { Spark } from '../../infrastructure/spark/container.ts';
import type { Installation } from '../installation.ts';
import { BUFFER_US, HOST, INTERVAL_US } from '../layout.ts';
import { Scheduler } from '../pipeline/scheduler.ts';
import type { Ledger } from './ledger.ts';

/** The runbooks' post-conditions, from ground truth: what keeps an incident open. */
export function lackOf({ nemesis, world }: Engine, site: Installation, ledger: Ledger): Lack | null {
  const tables = [...ledger.values()];
  const unreadable = tables.find(({ watermarkUs }) => watermarkUs === null);
  if (unreadable !== undefined)
    return { property: 'INV-SCHEMA', pending: `the job finds no watermark of ${unreadable.name}` };
  const orphan = site.open(HOST.spark, Spark)?.applications.find((each) => !each.hasClient());
  if (orphan !== undefined) return { property: 'INV-NO-ORPHAN', pending: `nobody waits for job ${orphan.pid}` };
  const scheduler = site.open(site.schedulerHost, Scheduler);
  if (scheduler === null) return { pending: 'no supervised scheduler runs' };
  if (!scheduler.isExporting) return { property: 'INV-OBS', pending: 'the scheduler runs, and up is 0' };
  if (isPaused(site)) return { pending: 'the schedule is paused' };
  const cycle = scheduler.exporter.cycles.at(-1);
  if (cycle?.status !== 'success' || cycle.startedUs < nemesis.firstFiredUs)
    return { pending: 'no cycle has completed' };
  if (cycle.durationUs > site.settings.cycleUsMax)
    return { pending: `the last cycle took ${Math.floor(cycle.durationUs / SECOND)} s` };
  const dueUs = site.startWallMs * MS + world.nowUs - BUFFER_US - INTERVAL_US;
  const behind = tables.find((table) => table.watermarkUs !== table.coldMaxUs || table.waitingUpTo(dueUs).length > 0);
  return behind === undefined ? null : { pending: `${behind.name} lags, or its watermark is not the cold maximum` };
}

function isPaused(site: Installation): boolean {
  const database = site.settings.scheduler === 'prefect' ? site.open(HOST.database, Postgres) : null;
  return database?.peek('SELECT paused FROM deployment', []).rows[0]?.[0] === true;
}

/** Reports a lack that has a property of its own. */
export function postConditions(engine: Engine): Property {
  return {
    id: 'INV-RECOVERS',
    onEvent(event) {
      if (event.kind !== 'recovery' || event.lack?.property === undefined) return;
      engine.report(event.lack.property, 'after-the-runbook', { pending: event.lack.pending });
    },
  };
}
