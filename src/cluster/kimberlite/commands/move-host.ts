import { failed, ok } from '../../../platform/host/command.ts';
import { type CommandUsage, command } from '../../../platform/host/flags.ts';
import { MINUTE } from '../../../sim/time.ts';
import type { Context } from './ask.ts';

const USAGE: CommandUsage = {
  command: 'move-host',
  about:
    'The platform team builds a stopped host anew in another zone, from a snapshot of its volume, under its names. No single call of a provider does that.',
  flags: [{ name: 'zone', kind: 'text', help: 'such as us-east-1b', required: true }],
  operands: 'HOST',
};

/** Our own round figure, for the last increment of a snapshot that was copied ahead. */
const WORK_US = MINUTE;

export const moveHost = command(USAGE, function* (flags, { fleet, onHost }: Context) {
  const [name = '', zone = ''] = [flags.positionals[0], flags.text('zone')];
  const machine = fleet.machineOf(name, onHost);
  if (machine === null || !fleet.hasService(machine)) return failed(1, `move-host: ${name} is no host of a replica\n`);
  if (!/^[a-z]+-[a-z]+-\d[a-z]$/.test(zone)) return failed(1, `move-host: ${zone} is no availability zone\n`);
  if (machine.powered) return failed(1, `move-host: ${machine.name} runs: stop its instance first\n`);
  yield { kind: 'sleep', us: WORK_US };
  const { topology } = fleet.world;
  topology.place(machine.id, { zone, rack: `${zone}-r${machine.id + 1}` });
  topology.moved.add(machine.id);
  return ok(`${machine.name} stands in zone ${zone}\n`);
});
