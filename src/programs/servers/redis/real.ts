import { join } from 'node:path';
import { nativePart } from '../../toolchain/compile.ts';
import { Daemon, type Link } from '../daemon.ts';
import { serverFolder } from '../folder.ts';
import { DataFolder } from './data-folder.ts';
import { clocksText, doubleIn, KIND, type LinkRecord, packed, readReport } from './records.ts';

export interface Clocks {
  unixUs(): number;
  monotonicUs(): number;
}

/** The server takes a monotonic time of 0 for "never". */
const MONOTONIC_START_US = 1_000_000;

const clocksOf = (clocks: Clocks): string => clocksText(clocks.unixUs(), MONOTONIC_START_US + clocks.monotonicUs());

/** A real redis-server under the preloaded library. It runs only inside `start` and `run`. */
export class RealRedis {
  readonly data: DataFolder;
  isUp = false;
  /** The time from the last report until the server's next timer. */
  timerMs = -1;
  private readonly daemon: Daemon;
  private link: Link | null = null;
  private order: LinkRecord[] = [];

  constructor(title: string, binary: string) {
    const folder = serverFolder();
    this.data = new DataFolder(join(folder, 'data'));
    this.daemon = new Daemon({
      title,
      folder,
      // The library changes into the folder that has this file. So without the library the server does not start.
      command: [binary, 'redis.conf'],
      env: {
        // jemalloc would make four arenas for each processor. The library keeps these two variables if they come first.
        MALLOC_CONF: 'narenas:1',
        JE_MALLOC_CONF: 'narenas:1',
        LD_PRELOAD: nativePart('redis', folder),
        FIREDRILL_LINK: 'link',
        // Symbols are then looked up once, and not again by each server that is forked.
        LD_BIND_NOW: '1',
      },
      readyFiles: ['link'],
    });
  }

  /** Starts a new server process on the files of the data folder. */
  start(seed: number, clocks: Clocks): LinkRecord[] {
    this.kill();
    if (!this.daemon.isRunning) {
      this.daemon.start();
      this.link = this.daemon.connect('link');
    }
    this.order = [{ kind: KIND.START, id: seed, text: clocksOf(clocks) }];
    return this.exchange(() => 'its start');
  }

  /** Adds to the next order. */
  queue(kind: number, id: number, text = ''): void {
    this.order.push({ kind, id, text });
  }

  /** Lets the server carry out what is queued. Without `clocks` no time has passed. `doing` names the work for errors. */
  run(clocks: Clocks | null, doing: () => string): LinkRecord[] {
    if (clocks !== null) this.order.unshift({ kind: KIND.CLOCK, id: 0, text: clocksOf(clocks) });
    this.queue(KIND.RUN, 0);
    return this.exchange(doing);
  }

  /** Ends the server process as SIGKILL does. */
  kill(): void {
    if (!this.isUp) return;
    this.order = [{ kind: KIND.KILL, id: 0, text: '' }];
    this.exchange(() => 'its end');
  }

  /** Ends the process that servers are forked from. */
  close(): void {
    this.isUp = false;
    this.daemon.stop();
  }

  /** Why the server has ended by itself. */
  lastWords(): string {
    return this.data.logTail() || this.daemon.logTail();
  }

  private exchange(doing: () => string): LinkRecord[] {
    const link = this.link!;
    // This stands if the watchdog stops the server.
    this.isUp = false;
    link.write(packed(this.order.splice(0)));
    const report = readReport(() => link.read(doing));
    const last = report.at(-1)!;
    this.isUp = last.kind === KIND.IDLE;
    this.timerMs = last.id;
    for (const { kind, text } of report) if (kind === KIND.SYNCED) this.data.syncedBytes = doubleIn(text);
    return report;
  }
}
