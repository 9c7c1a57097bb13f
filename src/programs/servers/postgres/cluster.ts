import { globSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { UserError } from '../../../plan/user-error.ts';
import type { Link } from '../daemon.ts';
import { type Backend, exchange, freezeOrder, type Identity } from './backend.ts';
import { type DataFiles, readDataFiles, writeDataFiles } from './data-files.ts';
import type { Engine } from './engine.ts';
import type { Installed } from './install.ts';

/** The commands of src/programs/servers/postgres/preload/postmaster.c. */
const START = Buffer.from('s');
const KILL = Buffer.from('k');

/** The real processes of one PostgreSQL: a snapshot, and the postmaster that runs now. */
export class Cluster implements Engine {
  hasUnloggedTables = false;
  readonly isEmbedded = false;
  private readonly installed: Installed;
  private readonly links = new Set<Link>();
  /** The parent of postmasters that start from the files, and the frozen postmaster whose forks start from the snapshot. */
  private recovery!: Link;
  private snapshot!: Link;
  /** The parent of the postmaster that runs now; null while none does. */
  private parent: Link | null = null;
  /** Every step that led to the snapshot. They are deterministic, so they rebuild it after the watchdog has killed it. */
  private readonly journal: (() => unknown)[] = [];
  private isJournaling = false;

  /** An empty database runs when this returns. */
  constructor(installed: Installed) {
    this.installed = installed;
    this.isJournaling = true;
    this.step(() => {
      installed.wipe();
      installed.daemon.start();
      this.start(installed.daemon.connect('control'));
      this.recovery = installed.daemon.connect('control');
    });
  }

  reset(): void {
    if (!this.installed.daemon.isRunning) {
      this.parent = null;
      for (const step of this.journal) step();
    }
    this.step(() => this.start(this.snapshot));
  }

  reopen(): void {
    this.isJournaling = true;
    this.reset();
  }

  freeze(): void {
    const { daemon } = this.installed;
    this.step(() => {
      // The next start of a parent kills its last postmaster, which now becomes the snapshot.
      if (this.parent === this.recovery) this.recovery = daemon.connect('control');
      this.snapshot = daemon.connect('clients');
      this.command(this.snapshot, freezeOrder(), 'saving the snapshot');
      this.parent = null;
    });
    this.isJournaling = false;
    this.hasUnloggedTables = this.unloggedMarks().length > 0;
  }

  /** Kills every process. The next connection finds a server that has gone through real crash recovery. */
  crash(): void {
    this.step(() => this.kill());
  }

  /** A clean shutdown needs the checkpointer. So the server recovers, while nothing marks a table as unlogged. */
  restart(): void {
    this.step(() => {
      const marks = this.unloggedMarks();
      for (const path of marks) renameSync(path, `${path}-hidden`);
      this.start(this.recovery);
      for (const path of marks) renameSync(`${path}-hidden`, path);
    });
  }

  replicate(): () => void {
    const files = this.files();
    return () => this.replaceFiles(files);
  }

  files(): DataFiles {
    return readDataFiles(this.installed.daemon.options.folder);
  }

  replaceFiles(files: DataFiles): void {
    this.step(() => {
      this.kill();
      writeDataFiles(this.installed.daemon.options.folder, files);
    });
  }

  connect(identity: Identity): Backend {
    let link: Link;
    let turns = 0;
    return {
      turn: (order, doing) => {
        const isFirst = turns++ === 0;
        return this.step(() => {
          // The postmaster waits for a connection's first order, so the connection is made only when there is one.
          if (isFirst) link = this.newLink();
          const report = exchange(link, identity, order, doing);
          if (report.reason === 'exits' && this.links.delete(link)) link.close();
          return report;
        });
      },
    };
  }

  private unloggedMarks(): string[] {
    const { folder } = this.installed.daemon.options;
    return globSync('data/base/*/*_init', { cwd: folder }).map((name) => join(folder, name));
  }

  private newLink(): Link {
    if (this.parent === null) this.start(this.recovery);
    const link = this.installed.daemon.connect('clients');
    this.links.add(link);
    return link;
  }

  private step<Result>(action: () => Result): Result {
    if (this.isJournaling) this.journal.push(action);
    return action();
  }

  private start(parent: Link): void {
    this.kill();
    this.command(parent, START, 'its start');
    this.parent = parent;
  }

  private kill(): void {
    if (this.parent !== null && this.installed.daemon.isRunning) this.command(this.parent, KILL, 'its stop');
    this.parent = null;
    for (const link of this.links) link.close();
    this.links.clear();
  }

  private command(parent: Link, bytes: Buffer, doing: string): void {
    const { daemon } = this.installed;
    parent.write(bytes);
    if (parent.read(() => doing).toString('latin1', 0, 1) === '+') return;
    daemon.stop();
    throw new UserError(`PostgreSQL does not start: ${daemon.logTail()}`, 'check the `settings` of postgres()');
  }
}
