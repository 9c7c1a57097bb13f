import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readFileSync, readSync, rmSync, writeSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { UserError } from '../../plan/user-error.ts';
import { requireSpace, watchSpace } from '../toolchain/space.ts';
import { limitMs, startWatchdog, unwatch, wasStoppedByWatchdog, watch } from './watchdog.ts';

/**
 * The keeper is a shell between us and the server. Its standard input is a pipe from this process, which the system closes
 * however this process ends, `kill -9` included. The keeper then kills the server.
 */
const KEEPER = `
exec 3<&0
env "$@" </dev/null 3<&- >>log 2>&1 &
server=$!
keeper=$$
{ read -r _ <&3; kill $keeper; } &
reader=$!
trap 'kill -9 $server' TERM
wait $server
wait $server
kill $reader
: >ended`;

const START_MS_MAX = 60_000;
const READ_BYTES = 65_536;

export interface DaemonOptions {
  /** As messages call the server. */
  readonly title: string;
  /** Its working folder, from `serverFolder()`. It logs to the file `log` there. */
  readonly folder: string;
  readonly command: readonly string[];
  /** All of its environment. */
  readonly env?: Readonly<Record<string, string>>;
  readonly user?: { readonly uid: number; readonly gid: number } | undefined;
  /** The server is ready when all these files exist. They are relative to the folder, and removed before a start. */
  readonly readyFiles: readonly string[];
}

/** A real server process that firedrill has started. It never outlives this process. */
export class Daemon {
  readonly options: DaemonOptions;
  private keeper: ChildProcess | null = null;
  private readonly links = new Set<Link>();

  constructor(options: DaemonOptions) {
    this.options = options;
    watchSpace(options.folder);
  }

  /** False before the start, and after the server has died or was stopped. */
  get isRunning(): boolean {
    return this.keeper !== null;
  }

  /** Starts the server unless it runs, and returns when it is ready. */
  start(): void {
    if (this.keeper !== null) return;
    const { title, folder, command, env = {}, user, readyFiles } = this.options;
    startWatchdog();
    for (const name of ['ended', ...readyFiles]) rmSync(join(folder, name), { force: true });
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    // A group of its own keeps Ctrl-C from ending the keeper before it has cleaned up.
    const keeper = spawn('/bin/sh', ['-c', KEEPER, 'firedrill-keeper', '-i', ...variables, ...command], {
      ...user,
      cwd: folder,
      env: { PATH: process.env['PATH'] ?? '/usr/bin:/bin' },
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    keeper.on('error', () => {}).unref();
    (keeper.stdin as Socket | null)?.on('error', () => {}).unref();
    this.keeper = keeper;
    const isReady = (): boolean => readyFiles.every((name) => existsSync(join(folder, name)));
    if (keeper.pid !== undefined) waitUntil(() => isReady() || this.hasEnded());
    if (isReady() && !this.hasEnded()) return;
    this.stop();
    requireSpace({ message: this.logTail() });
    throw new UserError(`${title} does not start: ${this.logTail()}`, `check that ${command[0]} runs on this machine`);
  }

  /** Kills the server and closes all links to it. Its folder stays. */
  stop(): void {
    const { keeper } = this;
    for (const link of this.links) link.close();
    this.keeper = null;
    if (keeper?.pid === undefined) return;
    if (!this.hasEnded()) keeper.kill('SIGTERM');
    waitUntil(() => this.hasEnded());
    keeper.stdin?.destroy();
  }

  /** Connects to a Unix socket in the server's folder. */
  connect(socketName: string): Link {
    const link = new Link(this, this.keeper?.pid ?? 0, socketName, () => this.links.delete(link));
    this.links.add(link);
    return link;
  }

  /** The last lines that the server has logged. */
  logTail(): string {
    const path = join(this.options.folder, 'log');
    const lines = existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n') : [];
    return lines.slice(-5).join('\n') || 'its log is empty';
  }

  private hasEnded(): boolean {
    const { folder } = this.options;
    return existsSync(join(folder, 'ended')) || !existsSync(folder);
  }
}

/** A connection to a real server, with blocking reads and writes. */
export class Link {
  private static readonly buffer = Buffer.allocUnsafe(READ_BYTES);
  private readonly daemon: Daemon;
  private readonly keeperPid: number;
  private readonly socket: Socket;
  private readonly onClose: () => void;
  private fd: number;

  constructor(daemon: Daemon, keeperPid: number, socketName: string, onClose: () => void) {
    this.daemon = daemon;
    this.keeperPid = keeperPid;
    this.onClose = onClose;
    // Node has no public blocking socket. Connecting to a Unix socket completes at once, so its descriptor can be used.
    this.socket = connect(join(daemon.options.folder, socketName)).pause().unref();
    const handle = Object(this.socket.on('error', () => {}))._handle;
    handle.setBlocking(true);
    this.fd = handle.fd;
  }

  /** A failure shows at the next `read`. */
  write(bytes: Uint8Array): void {
    watch(this.keeperPid);
    try {
      for (let at = 0; at < bytes.length;) at += writeSync(this.fd, bytes, at);
    } catch {
      this.close();
    }
    unwatch();
  }

  /**
   * Waits for the next bytes. They are valid until the next read of any link. `doing` names the statement or script, for
   * the error when the server dies or never answers.
   */
  read(doing: () => string): Buffer {
    let length = 0;
    watch(this.keeperPid);
    while (length === 0 && this.fd >= 0) {
      try {
        length = readSync(this.fd, Link.buffer, 0, READ_BYTES, null);
        if (length === 0) this.close();
      } catch (error) {
        if (Object(error).code !== 'EINTR') this.close();
      }
    }
    unwatch();
    if (length === 0) throw this.failure(doing());
    return Link.buffer.subarray(0, length);
  }

  close(): void {
    this.fd = -1;
    this.socket.destroy();
    this.onClose();
  }

  private failure(doing: string): Error {
    const { daemon } = this;
    const { title } = daemon.options;
    daemon.stop();
    requireSpace({ message: daemon.logTail() });
    if (!wasStoppedByWatchdog(this.keeperPid)) return new Error(`${title} died during ${doing}: ${daemon.logTail()}`);
    return new UserError(
      `${title} was stopped after ${limitMs() / 1_000} s of real time in ${doing}`,
      'make it end; if it only needs longer, raise FIREDRILL_STATEMENT_LIMIT_MS',
    );
  }
}

function waitUntil(isDone: () => boolean): void {
  const nap = new Int32Array(new SharedArrayBuffer(4));
  for (let waitedMs = 0; waitedMs < START_MS_MAX && !isDone(); waitedMs += 2) Atomics.wait(nap, 0, 0, 2);
}
