import type { LastResort, Maintenance } from '../../../faults/surface.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import { FILE } from '../../vsr/config.ts';
import { cancelChange, changeMembership } from '../../vsr/reconfiguration.ts';
import type { Replica } from '../../vsr/replica.ts';
import type { SuperblockState } from '../../vsr/superblock.ts';
import type { KimberliteCluster } from '../cluster.ts';
import type { ForcedLeader } from '../fleet/events.ts';
import { format } from '../layout.ts';
import { diskSource, type Scan, scanDataDirectory, writeSuperblock, ZONES } from '../storage/data-directory.ts';
import { forcedSuperblock, votersOfBackup } from '../storage/new-epoch.ts';

/** What a rolling upgrade of a random plan goes from and to: the second brings new forms of entries. */
export const OLD_RELEASE = 'v0.3.0';
export const NEW_RELEASE = 'v0.4.0';

const EVEN = 'cluster size must be odd (2f+1)';
/** After so long no answer of a fenced server is on its way any more. */
const DRAIN_US = SECOND;
const REJOIN_US = SECOND / 5;

interface Backup {
  readonly scan: Scan;
  readonly superblock: SuperblockState;
  readonly files: ReadonlyMap<string, Uint8Array>;
}

interface Hooks {
  onForced(forced: ForcedLeader): void;
  /** The primary has accepted a change of the voters, and has put nothing into its log. */
  onIgnored(replica: number): void;
  /** As `Engine.repeat`. */
  repeat(delayUs: Us, turn: () => Us): void;
}

/** The operator of a random plan: does what the product's commands do, without a shell. */
export class KimberliteMaintenance implements Maintenance, LastResort {
  readonly lastResort: LastResort = this;
  readonly voters: () => readonly number[];
  private readonly cluster: KimberliteCluster;
  /** Hosts that have voted or were asked to: none of them is asked again. */
  private readonly used: Set<number>;
  private readonly off: Set<number> = new Set();
  /** Voters before and after each change that is not known to be over, and the view that took the last of them. */
  private open: (readonly number[])[] = [];
  private askedView = 0;
  private backup: Backup | null = null;
  private epoch = 0;
  /** When all servers were stopped; -1: they were not, or a new epoch has begun since. */
  private fencedUs: Us = -1;
  private readonly hooks: Hooks;
  /** Replicas that are to be isolated now. */
  private readonly isolated = new Set<number>();
  private isWatching = false;

  constructor(cluster: KimberliteCluster, voters: () => readonly number[], hooks: Hooks) {
    this.cluster = cluster;
    this.hooks = hooks;
    this.voters = voters;
    this.used = new Set(voters());
  }

  electorates(): readonly (readonly number[])[] {
    if (this.open.length > 0 && this.isOver()) this.open = [];
    return this.open.length > 0 ? this.open : [this.voters()];
  }

  /** A quorum is in a view whose log ends with a committed, stable membership: no older log can bring a change back. */
  private isOver(): boolean {
    const primary = this.primary();
    if (primary === null || primary.view < this.askedView) return false;
    const { phase, op, voters } = primary.membership;
    if (phase !== 'stable' || primary.commit < op) return false;
    const joined = voters.filter((host) => this.cluster.nodes[host]?.vsr.replica.durableLogView === primary.view);
    return joined.length * 2 > voters.length;
  }

  /** Whether nobody starts the server of a host: it is still blank, or has been switched off. */
  isIdle(host: number): boolean {
    return this.off.has(host) || (this.cluster.isSpare(host) && this.machine(host).startedUs < 0);
  }

  unused(standbys: boolean): readonly number[] {
    const { standbyHosts, replicaHosts } = this.cluster;
    return (standbys ? standbyHosts : replicaHosts).filter((host) => !this.used.has(host));
  }

  change(wanted: readonly number[]): string {
    if (wanted.length % 2 === 0) return EVEN;
    if (this.fencedUs >= 0) return 'the servers are fenced';
    const before = this.electorates();
    const voters = this.voters();
    const coming = wanted.filter((host) => !voters.includes(host));
    for (const host of coming) this.rack(host);
    if (coming.some((host) => this.cluster.observation(host) === null)) return 'a newcomer does not answer';
    const problem = this.ask((primary) =>
      `${primary.membership.voters}` === `${voters}`
        ? changeMembership(primary, wanted, primary.membership.standbys)
        : 'the primary knows other members',
    );
    if (problem !== '') return problem;
    this.open = [...before, wanted];
    this.askedView = Math.max(this.askedView, this.primary()?.view ?? 0);
    for (const host of coming) this.used.add(host);
    const { cluster } = this;
    const promoted = coming.filter((host) => cluster.standbyHosts.includes(host));
    cluster.serviceHosts = [...cluster.serviceHosts, ...promoted];
    if (promoted.length > 0) cluster.world.mark('standby-promotion-asked', -1);
    if (wanted.length > voters.length) cluster.world.mark('growth-asked', -1);
    else if (wanted.length < voters.length) cluster.world.mark('shrinkage-asked', -1);
    else if (coming.length > 0) cluster.world.mark('replacement-asked', -1);
    return '';
  }

  /** Formats a blank machine and starts its server, without a vote. */
  private rack(host: number): void {
    const machine = this.machine(host);
    if (!this.isIdle(host) || !machine.powered) return;
    format(machine, this.cluster.config, host, { members: this.voters(), epoch: this.epoch, mustRecover: true });
    machine.enabled = true;
    machine.start();
  }

  cancel(): string {
    return this.voters().length % 2 === 0 ? EVEN : this.ask(cancelChange);
  }

  switchOff(): string {
    if (this.electorates().length > 1) return 'the change is not through';
    const removed = [...this.used].filter((host) => !this.voters().includes(host) && !this.off.has(host));
    for (const host of removed) {
      this.off.add(host);
      this.machine(host).enabled = false;
      this.machine(host).stop('stop');
    }
    return removed.length > 0 ? '' : 'nobody has been removed';
  }

  upgrade(host: number, downUs: Us): string {
    const { releases, plan } = this.cluster;
    if (plan.deployment === undefined) return 'the servers of this plan have no releases';
    return this.restart(host, downUs, () => {
      const installed = releases.toStart;
      releases.toStart = (each) => (each === host ? NEW_RELEASE : installed(each));
    });
  }

  /** Returns the action that lets the replica rejoin, or why it cannot be isolated now. */
  isolate(host: number): (() => void) | string {
    if (!this.answers(host) || this.isolated.has(host)) return 'the server does not answer, or is isolated';
    // Its server may be down when it is to rejoin, or find an isolation in a backup, so the operator keeps looking.
    if (!this.isWatching) this.hooks.repeat(REJOIN_US, () => this.rejoinAll());
    this.isWatching = true;
    this.isolated.add(host);
    this.machine(host).act(() => this.cluster.nodes[host]?.isolate());
    return () => void this.isolated.delete(host);
  }

  private rejoinAll(): Us {
    for (const host of this.cluster.serverHosts) {
      if (this.isolated.has(host) || !this.answers(host) || !this.cluster.observation(host)?.isolated) continue;
      this.machine(host).act(() => this.cluster.nodes[host]?.rejoin());
    }
    return REJOIN_US;
  }

  private answers(host: number): boolean {
    return this.cluster.observation(host) !== null && !this.machine(host).paused;
  }

  backUp(host: number): string {
    if (!this.machine(host).powered) return 'the host is off';
    const source = diskSource(this.machine(host).disk);
    const scan = scanDataDirectory(source, this.cluster.config);
    const { superblock, damage, brokenOp } = scan;
    if (superblock === null || damage.length > 0 || brokenOp >= 0) return 'the copy does not verify';
    // The scan passes over slots that hold nothing of the log. Restored, their damage would be outside the fault budget.
    const isOfJournal = ({ file }: { readonly file: string }): boolean =>
      file === FILE.headers || file === FILE.prepares;
    if (this.cluster.world.ledger.openOf(host).some(isOfJournal)) return 'the journal is damaged';
    const files = new Map<string, Uint8Array>();
    for (const file of ZONES) {
      if (file === FILE.superblock || source.sizeBytes(file) < 0) continue;
      const bytes = source.read(file, 0, source.sizeBytes(file));
      if (bytes === null) return `${file} cannot be read`;
      files.set(file, bytes);
    }
    this.backup = { scan, superblock, files };
    return '';
  }

  restore(host: number, downUs: Us, loseDisk: () => void): string {
    const { backup } = this;
    const { disk } = this.machine(host);
    if (backup === null) return 'there is no backup';
    if (disk.fillBytes > 0) return 'the volume is full';
    return this.restart(host, downUs, () => {
      loseDisk();
      this.put(host, backup, { ...backup.superblock, mustRecover: true, retired: false });
    });
  }

  private put(host: number, { files }: Backup, superblock: SuperblockState): void {
    const { disk } = this.machine(host);
    for (const [file, bytes] of files) {
      disk.createFile(file, bytes.length);
      disk.poke(file, 0, bytes, true);
    }
    writeSuperblock(disk, { ...superblock, replica: host }, { kind: 'lost', reason: 'a new disk' }, 1);
    disk.syncAll();
  }

  fence(): string {
    for (const host of this.cluster.serverHosts) {
      this.machine(host).enabled = false;
      this.machine(host).stop('stop');
    }
    this.fencedUs = this.cluster.world.nowUs;
    return '';
  }

  forceLeader(host: number): string {
    const obstacle = this.obstacle([host]);
    if (obstacle !== '') return obstacle;
    const { disk } = this.machine(host);
    disk.syncAll();
    const scan = scanDataDirectory(diskSource(disk), this.cluster.config);
    if (scan.superblock === null || scan.damage.length > 0) return 'the data directory does not verify';
    const superblock = forcedSuperblock(scan.superblock, scan, this.epoch + 1, [host]);
    const problem = writeSuperblock(disk, superblock, scan.opened, 1);
    if (problem === '') this.beginEpoch([host], scan);
    return problem;
  }

  restoreCluster(): string {
    const { backup } = this;
    if (backup === null) return 'there is no backup';
    const members = votersOfBackup(backup.superblock);
    const obstacle = this.obstacle(members);
    if (obstacle !== '') return obstacle;
    for (const host of members) {
      const { disk } = this.machine(host);
      for (const file of disk.files()) disk.removeFile(file);
      this.put(host, backup, forcedSuperblock(backup.superblock, backup.scan, this.epoch + 1, members));
    }
    this.beginEpoch(members, backup.scan);
    this.cluster.world.mark('cluster-restored', members[0] as number);
    return '';
  }

  /** Why no epoch can begin on these hosts now, or ''. */
  private obstacle(members: readonly number[]): string {
    const { world, serverHosts } = this.cluster;
    if (this.fencedUs < 0 || serverHosts.some((host) => this.machine(host).isUp)) return 'the servers are not fenced';
    if (world.nowUs < this.fencedUs + DRAIN_US) return 'answers may still be on their way';
    if (members.some((host) => !this.machine(host).powered)) return 'a host is off';
    return members.some((host) => this.machine(host).disk.fillBytes > 0) ? 'a volume is full' : '';
  }

  /** Whoever else has run stays off for good. */
  private beginEpoch(members: readonly number[], { chainHead: head, entries }: Scan): void {
    const { cluster } = this;
    for (const host of cluster.serverHosts.filter((each) => !this.isIdle(each))) {
      this.used.add(host);
      this.off.add(host);
    }
    this.open = [];
    this.askedView = 0;
    this.fencedUs = -1;
    cluster.serviceHosts = [...members, ...this.unused(false)];
    const sumAt: ForcedLeader['sumAt'] = (op) => entries.get(op)?.sum ?? null;
    this.hooks.onForced({
      host: members[0] as number,
      members,
      epoch: ++this.epoch,
      newEpoch: true,
      approved: true,
      head,
      sumAt,
    });
    for (const host of members) {
      this.off.delete(host);
      this.machine(host).enabled = true;
      this.machine(host).start();
    }
  }

  private restart(host: number, downUs: Us, meanwhile: () => void): string {
    const machine = this.machine(host);
    if (!machine.isUp || machine.paused) return 'the server does not answer';
    machine.stop('stop');
    meanwhile();
    machine.scheduleStart(downUs);
    return '';
  }

  private ask(command: (primary: Replica) => string): string {
    const primary = this.primary();
    let answer = 'no primary answers';
    if (primary === null || this.machine(primary.replica).paused) return answer;
    this.machine(primary.replica).act(() => {
      primary.assertInvariants();
      const { op } = primary.membership;
      answer = command(primary);
      if (answer === '' && primary.membership.op === op) this.hooks.onIgnored(primary.replica);
    });
    return answer;
  }

  private primary(): Replica | null {
    return this.cluster.nodes[this.cluster.primaryHost()]?.vsr.replica ?? null;
  }

  private machine(host: number): Machine {
    return this.cluster.world.machines[host] as Machine;
  }
}
