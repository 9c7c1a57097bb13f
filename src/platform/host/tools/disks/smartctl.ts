import type { Machine } from '../../../../sim/host/machine.ts';
import { MS } from '../../../../sim/time.ts';
import { ok } from '../../command.ts';
import { DATA_DEVICE } from '../../host-fleet.ts';
import { SMARTCTL_BANNER } from '../../misuse.ts';
import { lines, sleep, tool } from '../../tool.ts';

/** Sectors of the host's files that the device reports as unreadable. */
export function unreadableSectors(machine: Machine): number {
  const { disk } = machine;
  const { sectorBytes } = disk.options;
  let count = 0;
  for (const file of disk.files()) {
    const sizeBytes = disk.durableSizeBytes(file);
    for (let at = 0; at < sizeBytes; at += sectorBytes) {
      if (disk.peekDurable(file, at, Math.min(sectorBytes, sizeBytes - at)) === null) count++;
    }
  }
  return count;
}

const field = (name: string, value: string | number): string =>
  `${name}:`.padEnd(36) + (typeof value === 'string' ? value : String(value).replace(/\B(?=(\d{3})+$)/g, ','));

/** Of an NVMe device only a critical warning fails the assessment and sets the exit code; media errors do neither. */
export const smartctl = tool(
  {
    name: 'smartctl',
    about: 'Health of the data disk: sectors that the device itself cannot read. Silent corruption is not among them.',
    options: '-a,--all,-x,--xall -i,--info -H,--health -A,--attributes',
    operands: 'DEVICE',
  },
  function* ({ args, fleet, machine, print }) {
    const [device] = args.operands;
    print(SMARTCTL_BANNER);
    // Runbooks write /dev/sda for "the disk".
    if (!fleet.hasService(machine) || (device !== DATA_DEVICE && device !== '/dev/nvme0' && device !== '/dev/sda')) {
      return { ...ok(`Smartctl open device: ${device} failed: No such device\n`), code: 2 };
    }
    yield sleep(300 * MS);
    const { counters, capacityBytes } = machine.disk;
    if (args.has('-a', '-i')) {
      print(
        lines([
          '=== START OF INFORMATION SECTION ===',
          field('Model Number', 'simulated NVMe'),
          field('Total NVM Capacity', capacityBytes),
          '',
        ]),
      );
    }
    if (args.has('-a', '-H', '-A')) print('=== START OF SMART DATA SECTION ===\n');
    if (args.has('-a', '-H')) print('SMART overall-health self-assessment test result: PASSED\n\n');
    if (!args.has('-a', '-A')) return ok('');
    return ok(
      lines([
        'SMART/Health Information (NVMe Log 0x02)',
        field('Critical Warning', '0x00'),
        field('Data Units Read', Math.floor(counters.bytesRead / 512_000)),
        field('Data Units Written', Math.floor(counters.bytesWritten / 512_000)),
        field('Host Read Commands', counters.reads),
        field('Host Write Commands', counters.writes),
        field('Media and Data Integrity Errors', unreadableSectors(machine)),
        '',
      ]),
    );
  },
);
