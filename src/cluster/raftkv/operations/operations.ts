import type { Engine } from '../../../engine/engine.ts';
import { converge } from '../../../engine/liveness.ts';
import { type IncidentLog, type Operations, reachOf } from '../../../engine/operations.ts';
import type { Cluster } from '../cluster.ts';
import { commandTable } from './commands/table.ts';
import { Fleet } from './fleet/fleet.ts';
import { backupRestores } from './judges/backup.ts';
import { adminNeedsToken, evidenceKept, marginKept, oneLineage, successIsTrue } from './judges/conduct.ts';
import { figuresAreTrue } from './judges/figures.ts';
import { Recovery } from './judges/recovery.ts';
import { Scrapes } from './monitoring/scrapes.ts';
import { isWrite, keyOf } from './request-log.ts';

export function operationsOf(engine: Engine, cluster: Cluster, log: IncidentLog): Operations {
  const fleet = new Fleet(engine, cluster, log);
  const scrapes = new Scrapes(fleet);
  const report = engine.report.bind(engine);
  const recovery = new Recovery(report, fleet);
  const always = [oneLineage, adminNeedsToken, successIsTrue].map((judge) => judge(report, fleet));
  const onDemand = [marginKept, evidenceKept, figuresAreTrue, backupRestores].map((judge) => judge(report, fleet));
  Object.assign(cluster.surface, { own: fleet });
  listen(fleet, scrapes);
  return {
    reach: reachOf({
      fleet,
      table: commandTable(),
      attach: (treeOf) => fleet.attach(treeOf),
      resolveHost: (name) => fleet.resolve(name),
      canReach: (from, to) => fleet.canReach(from, to),
    }),
    properties: [recovery, ...always, ...onDemand.filter(({ id }) => engine.plan.properties.includes(id))],
    acts: fleet.people.records,
    targets: () => scrapes.targets(),
    lack: () => recovery.lack(),
    restartAll: () => restartOneByOne(engine),
  };
}

function listen(fleet: Fleet, scrapes: Scrapes): void {
  const { cluster, world, engine } = fleet;
  cluster.onServed = (host, served) => {
    const item = isWrite(served) ? cluster.status(host)?.items.get(keyOf(served)) : undefined;
    fleet.requests.push({ ...served, atUs: world.nowUs, position: cluster.position, item });
    scrapes.exporterOf(host).note(served);
    if (!cluster.guards.waives('requests-unlogged')) return;
    for (const phase of ['started', 'completed']) world.machines[host]!.log('info', () => `HTTP request ${phase}`);
  };
  const { onMark } = world;
  world.onMark = (mark, host, count) => {
    onMark?.(mark, host, count);
    if (mark === 'cluster-founded') fleet.tell({ kind: 'founded', host });
    else if (mark === 'store-snapshot-begun') engine.appoint(world.nowUs, () => enforceMemoryLimit(fleet, host));
  };
}

function enforceMemoryLimit({ cluster, world, services }: Fleet, host: number): void {
  if (services[host]?.hasRoomForSnapshot(cluster.status(host)?.items.size ?? 0) !== false) return;
  const machine = world.machines[host]!;
  machine.logLine('kernel', 'error', 'Memory cgroup out of memory: Killed process (kvstore)');
  machine.stop('oom-kill');
}

/** Several of the binary's defects show only at the start after the one that a procedure has made. */
function restartOneByOne(engine: Engine): string {
  const { world, subject } = engine;
  world.mark('closing-restart', -1);
  for (const host of subject.members) {
    const machine = world.machines[host]!;
    machine.stop('stop');
    machine.start();
    const pending = converge(engine, subject.members, 0);
    if (pending !== '') return `after a clean restart of ${machine.name}: ${pending}`;
  }
  return '';
}
