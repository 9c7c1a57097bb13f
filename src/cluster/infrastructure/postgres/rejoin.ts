import type { Machine } from '../../../sim/host/machine.ts';

/** pg_rewind leaves a file of this name too, and the next start finishes its work. */
export const REWIND_FILE = 'backup_label';

/** The server's next start discards what its upstream does not have, and follows that as a standby. */
export function markForRewind({ disk }: Machine): void {
  disk.createFile(REWIND_FILE, 0);
  disk.syncFile(REWIND_FILE);
}
