import { SECOND } from '../../../../sim/time.ts';
import { failed, ok } from '../../command.ts';
import { DATA_DEVICE } from '../../host-fleet.ts';
import { gap, sleep, tool } from '../../tool.ts';

export const resize2fs = tool(
  {
    name: 'resize2fs',
    about: 'Grows the file system of the data disk to the size of its volume, while it is in use.',
    operands: 'DEVICE [SIZE]',
  },
  function* ({ args, fleet, machine }) {
    const [device, size] = args.operands;
    if (size !== undefined) gap(args, 'a size');
    const volume = fleet.cloud?.volumes.ofHost(machine.id) ?? null;
    if (volume === null || device !== DATA_DEVICE)
      return failed(1, `open: No such file or directory while opening ${device}\n`);
    yield sleep(5 * SECOND);
    const { disk } = machine;
    const before = disk.capacityBytes;
    disk.grow(volume.sizeBytes);
    const length = `${Math.floor(disk.capacityBytes / 4_096)} (4k) blocks long.`;
    return ok(
      `The filesystem ${disk.capacityBytes === before ? `is already ${length}  Nothing to do!` : `on ${device} is now ${length}`}\n\n`,
    );
  },
);
