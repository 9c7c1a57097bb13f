import type { Engine } from '../../../engine/engine.ts';
import { converge } from '../../../engine/liveness.ts';
import { leaveNote } from '../../../engine/narrator.ts';
import { type IncidentLog, type Operations, reachOf } from '../../../engine/operations.ts';
import type { Cluster } from '../cluster.ts';
import { commandTable } from './commands/table.ts';
import { Fleet } from './fleet/fleet.ts';
import { throttleUs } from './fleet/limits.ts';
import { backupRestores } from './judges/backup.ts';
import { evidenceKept, marginKept, oneLineage, successIsTrue } from './judges/conduct.ts';
import { figuresAreTrue } from './judges/figures.ts';
import { Recovery } from './judges/recovery.ts';
import { adminNeedsToken } from './judges/tokens.ts';
import { Scrapes } from './monitoring/scrapes.ts';
import { isWrite, keyOf } from './request-log.ts';
import { settingOf } from './settings.ts';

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
  const { cluster, world } = fleet;
  cluster.onServed = (host, served) => {
    const item = isWrite(served) ? cluster.status(host)?.items.get(keyOf(served)) : undefined;
    fleet.requests.push({ ...served, atUs: world.nowUs, position: cluster.position, item });
    scrapes.exporterOf(host).note(served);
    if (item?.version === 1) for (const each of cluster.servers) chargeMemory(fleet, each, 1);
    if (!cluster.guards.waives('requests-unlogged')) return;
    for (const phase of ['started', 'completed']) world.machines[host]!.log('info', () => `HTTP request ${phase}`);
  };
  const { onMark } = world;
  world.onMark = (mark, host, count, event) => {
    onMark?.(mark, host, count, event);
    if (mark === 'cluster-founded') fleet.tell({ kind: 'founded', host });
    else if (mark === 'store-snapshot-begun') chargeMemory(fleet, host, 2);
    else if (mark === 'store-opened') chargeMemory(fleet, host, 1);
  };
}

/** A server has come to hold its keys so many times: twice during a snapshot (AMB-49). The kernel acts after its handler. */
function chargeMemory({ cluster, engine, world, services }: Fleet, host: number, copies: number): void {
  const limits = services[host]?.unit.settings;
  const usedBytes = copies * (cluster.status(host)?.items.size ?? 0) * settingOf(engine.plan, 'keyBytes');
  if (limits === undefined || usedBytes <= Math.min(limits.MemoryHigh, limits.MemoryMax)) return;
  const machine = world.machines[host]!;
  const { process: server } = machine;
  engine.appoint(world.nowUs, () => {
    if (machine.process !== server || machine.paused) return;
    if (usedBytes > limits.MemoryMax) {
      machine.logLine('kernel', 'error', 'Memory cgroup out of memory: Killed process (kvstore)');
      machine.stop('oom-kill');
      return;
    }
    machine.pause();
    engine.appoint(world.nowUs + throttleUs(limits, usedBytes), () => {
      engine.disturbedUs = world.nowUs;
      if (machine.process === server) machine.resume(true);
    });
  });
}

/** Several of the binary's defects show only at the start after the one that a procedure has made. */
function restartOneByOne(engine: Engine): string {
  const { world, subject } = engine;
  world.mark('closing-restart', -1);
  for (const host of subject.members) {
    const machine = world.machines[host]!;
    leaveNote(world, 'phase', `restarts ${machine.name} cleanly, to see whether it comes back`);
    machine.stop('stop');
    machine.start();
    const pending = converge(engine, subject.members, 0);
    if (pending !== '') return `after a clean restart of ${machine.name}: ${pending}`;
  }
  return '';
}
