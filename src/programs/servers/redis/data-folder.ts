import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { SECOND, type Us } from '../../../sim/time.ts';

const AOF_FOLDER = 'appendonlydir';
const MANIFEST = 'appendonly.aof.manifest';
/** Linux's defaults: every five seconds it writes the pages that have been dirty for 30. */
const [WRITE_BACK_EVERY_US, DIRTY_US_MAX] = [5 * SECOND, 30 * SECOND];

/** The real folder in which the server keeps its snapshot and its append-only file (AOF) during a run. */
export class DataFolder {
  /** How much of the newest AOF the server has synced. A power loss can take only what lies behind that. */
  syncedBytes = 0;
  private readonly path: string;
  /** The sizes that the AOF has had, the oldest first. */
  private sizes: { readonly path: string; readonly bytes: number; readonly atUs: Us }[] = [];
  private notedUs: Us = 0;

  constructor(path: string) {
    this.path = path;
  }

  /** Leaves only the configuration. */
  reset(config: string): void {
    rmSync(this.path, { recursive: true, force: true });
    mkdirSync(this.path);
    writeFileSync(join(this.path, 'redis.conf'), config);
    this.syncedBytes = this.notedUs = 0;
    this.sizes = [];
  }

  /** Notes what has been written by now. Linux writes that back in time, also if the server never syncs it. */
  noteSize(nowUs: Us, hasEnded = false): void {
    if (!hasEnded && nowUs < this.notedUs + WRITE_BACK_EVERY_US) return;
    this.notedUs = nowUs;
    const file = this.newestFile();
    if (file !== undefined && file.bytes > this.syncedBytes) this.sizes.push({ ...file, atUs: nowUs });
  }

  /** Cuts the AOF. `keep` chooses how many of its unsynced bytes have reached the disk. Returns how many are lost. */
  losePower(nowUs: Us, keep: (unsyncedBytes: number) => number): number {
    const file = this.newestFile();
    if (file === undefined) return 0;
    const old = this.sizes.splice(0).findLast(({ path, atUs }) => path === file.path && atUs + DIRTY_US_MAX <= nowUs);
    this.syncedBytes = Math.max(this.syncedBytes, Math.min(old?.bytes ?? 0, file.bytes));
    const unsynced = file.bytes - this.syncedBytes;
    if (unsynced <= 0) return 0;
    const kept = keep(unsynced);
    this.syncedBytes += kept;
    truncateSync(file.path, this.syncedBytes);
    return unsynced - kept;
  }

  /** The snapshot that `save` makes the server write, or undefined if it fails. The one before it stays on the disk. */
  snapshot(save: () => boolean): Buffer | undefined {
    const path = join(this.path, 'dump.rdb');
    const before = existsSync(path) ? readFileSync(path) : null;
    if (!save()) return undefined;
    const bytes = readFileSync(path);
    if (before === null) rmSync(path);
    else writeFileSync(path, before);
    return bytes;
  }

  /** Makes a snapshot all that the next start finds. With an AOF, the server loads the snapshot as the AOF's base. */
  replaceBy(snapshot: Buffer, hasAof: boolean): void {
    for (const name of readdirSync(this.path))
      if (name !== 'redis.conf') rmSync(join(this.path, name), { recursive: true });
    this.syncedBytes = 0;
    this.sizes = [];
    const base = 'appendonly.aof.1.base.rdb';
    if (hasAof) {
      mkdirSync(join(this.path, AOF_FOLDER));
      writeFileSync(join(this.path, AOF_FOLDER, MANIFEST), `file ${base} seq 1 type b\n`);
    }
    writeFileSync(hasAof ? join(this.path, AOF_FOLDER, base) : join(this.path, 'dump.rdb'), snapshot);
  }

  /** Takes away the snapshot that replication or SAVE has left, for a server that is to keep nothing. */
  dropSnapshot(): void {
    rmSync(join(this.path, 'dump.rdb'), { force: true });
  }

  /** The last lines of the server's log, without the process id and time before each. */
  logTail(): string {
    const path = join(this.path, 'log');
    const lines = existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n') : [];
    return lines
      .slice(-3)
      .join('\n')
      .replace(/^.*? [#*] /gm, '');
  }

  private newestFile(): { path: string; bytes: number } | undefined {
    const folder = join(this.path, AOF_FOLDER);
    const manifest = existsSync(join(folder, MANIFEST)) ? readFileSync(join(folder, MANIFEST), 'utf8') : '';
    const name = [...manifest.matchAll(/^file (\S+) .*type i\b/gm)].at(-1)?.[1];
    return name === undefined ? undefined : { path: join(folder, name), bytes: statSync(join(folder, name)).size };
  }
}
