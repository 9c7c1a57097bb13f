import { failed, ok, refused } from '../../../platform/host/command.ts';
import { type CommandUsage, command } from '../../../platform/host/flags.ts';
import { unreadableSectors } from '../../../platform/host/tools/disks/smartctl.ts';
import { MINUTE } from '../../../sim/time.ts';
import type { KimberliteFleet } from '../fleet/fleet.ts';
import { refuseWipe } from '../storage/wipe-guard.ts';

const USAGE: CommandUsage = {
  command: 'replace-disk',
  about:
    'Data-centre staff put an empty disk in the place of the data disk of a host. The server must be stopped. The data of the old disk is lost, so the guard against deleting the log applies.',
  operands: 'HOST',
};

/** How long staff take; our own round figure. */
const WORK_US = 5 * MINUTE;

/** `replace-disk HOST`: the host comes back with the same name and number and an empty data directory. */
export const replaceDisk = command<KimberliteFleet>(USAGE, function* (flags, ctx) {
  const { fleet } = ctx;
  const name = flags.positionals[0] as string;
  const machine = fleet.machineOf(name, ctx.onHost);
  if (machine === null || !fleet.hasService(machine)) {
    return failed(1, `${USAGE.command}: ${name} is no host of a replica\n`);
  }
  if (machine.isUp) return failed(1, `${USAGE.command}: the server runs on ${machine.name}: stop it first\n`);
  const refusal = refuseWipe(fleet, machine.id, 'rm');
  if (refusal !== '') return refused(1, `${USAGE.command}: refused: ${refusal}\n`);
  yield { kind: 'sleep', us: WORK_US };
  if (machine.isUp) return failed(1, `${USAGE.command}: the server on ${machine.name} was started meanwhile\n`);
  const unreadable = unreadableSectors(machine);
  fleet.changing(machine, USAGE.command);
  for (const file of machine.disk.files()) machine.disk.removeFile(file);
  fleet.removeAccounted(machine, [...fleet.accounted(machine).keys()]);
  fleet.people.add('mend', `disk of ${machine.name}`, 'replaced');
  return ok(`replaced: ${machine.name} has an empty disk; the old one had ${unreadable} unreadable sectors\n`);
});
