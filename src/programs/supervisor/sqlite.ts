import { HOME } from '../kernel/calls.ts';
import type { Owner } from '../kernel/owner.ts';
import { type Guest, type ProcessHost, SqliteProcess, type Started } from '../node/sqlite/process.ts';
import type { WalIndex } from '../node/sqlite/wal-index.ts';
import { type Build, buildFor, INSTALL } from '../node/sqlite/wasm.ts';
import type { Syscalls } from '../node/syscalls.ts';
import type { Facilities } from './facilities.ts';
import type { Pool } from './pool.ts';
import type { Unit } from './unit.ts';

/** The shared memory of each kernel. It is gone when all programs of the host are. */
const shared = new WeakMap<Facilities, Map<number, WalIndex>>();

export function indexesOf(host: Facilities): Map<number, WalIndex> {
  if (!shared.has(host)) shared.set(host, new Map());
  return shared.get(host)!;
}

export const buildOf = ({ image }: Unit): Build | null => buildFor(image.project.mounts.real(HOME)!);

/** Gives a process its own SQLite, on the files, threads and clock of its host. */
export function startSqlite(
  program: Syscalls & Owner,
  host: Facilities,
  unit: Unit,
  pool: Pool,
  guest: Guest,
): Started {
  const build = buildOf(unit);
  if (build === null) return { install: INSTALL };
  let contests = 0;
  const offered: ProcessHost = {
    get isAlive() {
      return program.isAlive;
    },
    indexes: indexesOf(host),
    file: (call) => program.fileNow(call),
    random: () => program.random(),
    unixMs: () => program.unixMs(),
    block: (us) => host.clock.pass(us),
    after: (us, action) => void host.agenda.after(us, action),
    inThread: (job) => pool.run('sqlite', 0, job),
    overtakes: () => host.machine.may('sqlite-overtakes', contests++),
    enter: (action) => program.enter(action),
    complete: (action) => void host.ready.push(() => program.enter(action)),
  };
  return new SqliteProcess(build, offered, guest, host.around.sqlite.watch(host.machine.id, program));
}
