import type { Engine } from '../../engine/engine.ts';
import type { Column } from '../../engine/look.ts';
import { systemOf } from '../../engine/systems/known.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { RecordedParts } from '../tui/recording/layout.ts';

/** What a recording of a run has to show. It holds on to nothing of the run's world. */
export function partsOf(engine: Engine): RecordedParts {
  const { plan, subject } = engine;
  const system = systemOf(plan);
  const hosts = system.hosts(plan);
  const servers = hosts.flatMap(({ role }, host) => (role === 'replica' || role === 'standby' ? [host] : []));
  return {
    hosts: hosts.map(({ name, role }) => ({ name, kind: role })),
    heads: system.heads ?? subject.screen?.heads ?? { term: '', opNumber: '', commitNumber: '' },
    columns: columnsOf(engine).map(({ read: _, ...column }) => column),
    words: ['-'],
    isReported: system.launches !== undefined || system.heads !== undefined,
    serverCount: servers.length,
    unused: new Set(servers.filter((host) => !subject.servers.includes(host) || subject.isSpare?.(host))),
    clientCount: hosts.filter(({ role }) => role === 'client').length,
    faultCount: plan.faults.length,
    alertCount: plan.alerts?.rules.length ?? 0,
  };
}

/** The system's own columns, then those of any host. */
export function columnsOf({ subject, world }: Engine): Column[] {
  const ofHost = (read: (machine: Machine) => number) => (host: number) => read(world.machines[host] as Machine);
  return [
    ...(subject.screen?.columns ?? []),
    {
      head: 'disk',
      width: 5,
      unit: 'per-mille',
      warnAbove: 900,
      // The sum over a disk's files costs more than all the rest.
      everyEvents: 64,
      read: ofHost(({ disk }) => Math.floor((disk.usedBytes() * 1_000) / disk.capacityBytes)),
    },
    {
      head: 'clock',
      width: 9,
      unit: 'tenth-ms',
      warnAbove: 5_000,
      read: ofHost(({ clock }) => Math.round(clock.offsetUs() / 100)),
    },
  ];
}
