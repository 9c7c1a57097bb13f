import { kimberliteCommands } from '../../../src/cluster/kimberlite/commands/table.ts';
import { FleetFiles } from '../../../src/cluster/kimberlite/fleet/files.ts';
import type { KimberliteFleet } from '../../../src/cluster/kimberlite/fleet/fleet.ts';
import { type ScriptResult, Shells } from '../../../src/scenarios/operator/shells.ts';
import type { Machine } from '../../../src/sim/host/machine.ts';

interface Rig {
  readonly fleet: KimberliteFleet;
  pass(us: number): void;
}

/** Runs scripts on a host, the world passing while they wait; files and jobs stay from one to the next. */
export function terminal(rig: Rig, host = 'operator'): (text: string) => ScriptResult {
  const { fleet } = rig;
  const { world } = fleet;
  const shells = new Shells<KimberliteFleet>(
    {
      table: kimberliteCommands(),
      fleet,
      files: new FleetFiles(fleet),
      resolveHost: (name) => fleet.resolve(name),
      canReach: (from, to) => fleet.canReach(from, to),
    },
    {
      nowUs: () => world.nowUs,
      wallMs: (host) => fleet.wallMs(world.machine(host) as Machine),
      advance: (untilUs) => {
        rig.pass(untilUs - world.nowUs);
        return true;
      },
    },
    7,
  );
  return (text) => shells.run(text, fleet.resolve(host) as string, 3_600_000_000) as ScriptResult;
}
