import type { Machine } from '../../../../sim/host/machine.ts';
import { mixString } from '../../../../sim/mix.ts';
import type { ComposeService } from '../../compose.ts';
import type { Docker } from '../../host-fleet.ts';
import { type Call, fail } from '../../tool.ts';

export interface Container {
  readonly name: string;
  readonly image: string;
  readonly command: string;
  readonly machine: Machine;
  /** Absent where the host's own unit runs the container. */
  readonly service?: ComposeService;
}

export const idOf = (name: string): string =>
  [1, 2].map((half) => (mixString(half, name) >>> 8).toString(16).padStart(6, '0')).join('');

export const daemonError = (text: string): never => fail(1, `Error response from daemon: ${text}`);

/** Those of the host's compose project, or else the one of its service. */
export function containersOf({ fleet, machine }: Call): Container[] {
  if (fleet.compose !== undefined) {
    return fleet.compose.services.map((service) => ({ ...service, name: service.machine.name, service }));
  }
  const { image, runningTag } = fleet.docker as Docker;
  return [{ name: fleet.unit, image: `${image}:${runningTag(machine.id)}`, command: fleet.program, machine }];
}

/** By its name or the beginning of its id. */
export function containerOf(call: Call, word = call.args.operands[0] ?? ''): Container {
  const isMeant = ({ name, machine }: Container) =>
    name === word || (word !== '' && idOf(machine.name).startsWith(word));
  return containersOf(call).find(isMeant) ?? daemonError(`No such container: ${word}`);
}
