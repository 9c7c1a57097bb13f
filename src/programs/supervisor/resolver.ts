import { LOOPBACK } from '../kernel/calls.ts';
import { addressOn } from '../kernel/packet.ts';
import type { Facilities } from './facilities.ts';

/** The address that a Node program gets for a name in lower case. Of several it gets the first. */
export function addressNamed({ around, machine, world }: Facilities, name: string): string | null {
  if (name === 'localhost' || name === '0.0.0.0') return LOOPBACK;
  if (name === around.hostnameOf?.(machine.id)) return addressOn(machine);
  const known = around.names?.lookUp(name, machine.id);
  if (known !== undefined) return known.addresses[0] ?? null;
  const found =
    world.machines[around.route?.(name) ?? -1] ??
    world.machines.find((each) => each.name === name || addressOn(each) === name);
  return found === undefined ? null : addressOn(found);
}
