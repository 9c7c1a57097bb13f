import { failed, type OperatorCommand, ok } from '../../../platform/host/command.ts';
import { type CommandUsage, command } from '../../../platform/host/flags.ts';
import type { DirectedLink } from '../../../sim/network/link.ts';
import { SECOND } from '../../../sim/time.ts';
import type { KimberliteFleet } from '../fleet/fleet.ts';

type Command = OperatorCommand<KimberliteFleet>;

const FENCE: CommandUsage = {
  command: 'fence',
  about: 'Data-centre staff cut a host off from every other host, also when it comes back, until unfence.',
  flags: [{ name: 'by', kind: 'text', help: 'who confirmed it' }],
  operands: 'HOST',
};

const UNFENCE: CommandUsage = {
  command: 'unfence',
  about: 'Ends what fence did.',
  operands: 'HOST',
};

const fence = command<KimberliteFleet>(FENCE, function* (flags, ctx) {
  const { fleet } = ctx;
  const name = flags.positionals[0] as string;
  const machine = fleet.machineOf(name, ctx.onHost);
  if (machine === null || !fleet.hasService(machine)) return failed(1, `fence: ${name} is no host of a replica\n`);
  yield { kind: 'sleep', us: SECOND };
  const links: DirectedLink[] = [];
  for (const other of fleet.world.machines) {
    if (other.id === machine.id) continue;
    links.push({ from: machine.id, to: other.id }, { from: other.id, to: machine.id });
  }
  fleet.world.network.cut(`operator:fence:${machine.id}`, links);
  fleet.fenced.set(machine.id, fleet.world.nowUs);
  fleet.people.add('fence', machine.name, flags.text('by') ?? '');
  return ok(`fenced: ${machine.name}\n`);
});

const unfence = command<KimberliteFleet>(UNFENCE, function* (flags, ctx) {
  const { fleet } = ctx;
  const name = flags.positionals[0] as string;
  const machine = fleet.machineOf(name, ctx.onHost);
  if (machine === null || !fleet.fenced.has(machine.id)) return failed(1, `unfence: ${name} is not fenced\n`);
  yield { kind: 'sleep', us: SECOND };
  fleet.world.network.heal(`operator:fence:${machine.id}`);
  fleet.fenced.delete(machine.id);
  fleet.people.add('unfence', machine.name, '');
  return ok(`unfenced: ${machine.name}\n`);
});

export const FENCES: readonly (readonly [string, Command])[] = [
  ['fence', fence],
  ['unfence', unfence],
];
