/** What node_exporter says of a host's disk and units. Programs use no CPU time or memory, so those metrics are left out. */
import type { HostFleet } from '../../../platform/host/host-fleet.ts';
import type { Sample } from '../../../platform/host/metrics-text.ts';
import { fileSystems } from '../../../platform/host/tools/disks/df.ts';
import { unitsOf } from '../../../platform/host/tools/services/units.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND } from '../../../sim/time.ts';

export const NODE_EXPORTER_PORT = 9_100;
const STATES = ['activating', 'active', 'deactivating', 'failed', 'inactive'];

export function nodeSamples(fleet: HostFleet, machine: Machine, hasUnits: boolean): Sample[] {
  const [{ source, target, size, avail }] = fileSystems({ fleet, machine });
  const labels: Sample['labels'] = [
    ['device', source],
    ['fstype', 'ext4'],
    ['mountpoint', target],
  ];
  const disk = Object.entries({ avail_bytes: avail, free_bytes: avail, size_bytes: size, readonly: 0 });
  const units = (hasUnits ? unitsOf(fleet, machine) : []).flatMap((unit) =>
    STATES.map(
      (state): Sample => ({
        name: 'node_systemd_unit_state',
        labels: [
          ['name', `${unit.name}.service`],
          ['state', state],
          ['type', 'simple'],
        ],
        value: Number(state === unit.state),
      }),
    ),
  );
  return [
    ...disk.map(([name, value]) => ({ name: `node_filesystem_${name}`, labels, value })),
    {
      name: 'node_boot_time_seconds',
      labels: [],
      value: Math.floor(fleet.startWallMs / 1_000 + machine.boot.atUs / SECOND),
    },
    ...units,
  ];
}
