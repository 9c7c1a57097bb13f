import { failed, ok, refused } from '../../../platform/host/command.ts';
import { moveBytes } from '../../../platform/host/device-work.ts';
import { gap, type ToolSpec, tool } from '../../../platform/host/tool.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { KimberliteFleet } from '../fleet/fleet.ts';
import { type Snapshot, snapshotSource } from '../storage/backups.ts';
import { diskSource, scanDataDirectory, ZONES } from '../storage/data-directory.ts';

const SPEC: ToolSpec = {
  name: 'rsync',
  about:
    "rsync -av backup/ /var/lib/kimberlite/: copies the files of this host's own nightly backup over the data directory; what the backup does not have stays. Nothing else is modelled. Refused by the product's guard while the server runs, or over a log that is newer than the backup.",
  options: '-a,--archive! -v,--verbose -z,--compress',
  operands: 'FROM TO',
};

/** Why the guard does not let a backup be copied over what is there, or ''. */
function refusalOf(fleet: KimberliteFleet, machine: Machine, snapshot: Snapshot): string {
  if (fleet.guards.waives('copy-in-keeps-newer')) return '';
  if (machine.isUp) return 'the server uses these files: stop it first';
  const { config } = fleet.cluster;
  const present = scanDataDirectory(diskSource(machine.disk), config);
  const copied = scanDataDirectory(snapshotSource(snapshot.zones), config);
  let newest = present.chainHead;
  for (const op of present.entries.keys()) if (op > newest) newest = op;
  if (newest <= copied.chainHead) return '';
  return `the log here reaches op ${newest}, the backup op ${copied.chainHead}: acknowledged operations would be overwritten`;
}

/** `rsync -av backup/ /var/lib/kimberlite/` on the host of the shell. */
export const rsync = tool<KimberliteFleet>(SPEC, function* ({ args, fleet, machine }) {
  const [from, to] = args.operands as [string, string];
  if (to.replace(/\/+$/, '') !== fleet.dataDirectory || !fleet.hasService(machine)) {
    gap(args, `a copy from the data directory to ${to}`);
  }
  const snapshot = from === 'backup/' ? fleet.backups.newestOf(machine.id) : null;
  if (snapshot === null) return failed(23, `rsync: change_dir "${from}" failed: No such file or directory (2)\n`);
  const refusal = refusalOf(fleet, machine, snapshot);
  if (refusal !== '') return refused(1, `rsync: refused: ${refusal}\n`);
  yield* moveBytes(fleet, machine, snapshot.sizeBytes, 'write');
  fleet.changing(machine, 'rsync');
  let listing = '';
  for (const zone of ZONES) {
    const bytes = snapshot.zones.get(zone);
    if (bytes === undefined) continue;
    if (machine.disk.fileExists(zone)) machine.disk.removeFile(zone);
    if (machine.disk.createFile(zone, bytes.length) !== '') return failed(11, 'rsync: No space left on device (28)\n');
    const error = machine.disk.poke(zone, 0, bytes, true);
    if (error !== '') return failed(11, `rsync: ${zone}: ${error}\n`);
    listing += `${zone}\n`;
  }
  machine.disk.syncAll();
  fleet.tell({ kind: 'changed', host: machine.id, command: 'rsync' });
  return ok(args.has('-v') ? `${listing}total size is ${snapshot.sizeBytes}\n` : '');
});
