import type { Engine } from '../../../engine/engine.ts';
import type { Maintenance } from '../../../faults/surface.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { Us } from '../../../sim/time.ts';
import type { Cluster } from '../cluster.ts';
import { nodeName } from '../config.ts';
import { raftAddress } from '../http/exchange.ts';
import { isSnapshot } from '../layout.ts';
import { decodeImage } from '../store/image.ts';
import { snapshotFolder } from '../store/recovery.ts';
import type { Servers } from './servers.ts';

/** The operator of drawn plans, who has no shell. Each step returns '', or why it cannot be taken now. */
export class DrawnOperator implements Maintenance {
  private readonly engine: Engine;
  private readonly cluster: Cluster;
  private readonly servers: Servers;
  private hasChanged = false;

  constructor(engine: Engine, cluster: Cluster, servers: Servers) {
    this.engine = engine;
    this.cluster = cluster;
    this.servers = servers;
  }

  voters(): readonly number[] {
    return this.cluster.status(this.servers.leader())?.raft?.voters ?? this.servers.members;
  }

  /** A change that nobody has committed can come back with any election, until the newest term has committed an entry. */
  electorates(): readonly (readonly number[])[] {
    const { servers } = this;
    if (!this.hasChanged) return [servers.members];
    const replica = servers.at(servers.leader())?.replica;
    const isOver =
      replica?.raft.leader?.isEstablished === true &&
      replica.changes.isIdle &&
      !replica.raft.state.isChanging &&
      servers.members.every((host) => servers.at(host)?.replica?.raft.state.term === replica.raft.state.term);
    return isOver ? [servers.members] : [servers.members, this.voters()];
  }

  unused(): readonly number[] {
    return this.servers.hosts.filter((host) => this.machine(host).incarnation === 0);
  }

  /** Asks the leader for all at once, and does not ask again. Nobody joins by itself from now on (AMB-25). */
  change(wanted: readonly number[]): string {
    const { servers, cluster } = this;
    const [leader, voters] = [servers.leader(), this.voters()];
    if (servers.isForming || !this.answers(leader)) return 'no leader answers';
    if (servers.hosts.some((host) => servers.at(host)?.joiner?.isJoining)) return 'a server is joining';
    if (wanted.length < 2) return 'too few voters would be left';
    this.hasChanged = true;
    for (const installation of cluster.installations) installation.config = { ...installation.config, joinAddr: '' };
    for (const host of wanted.filter((each) => !voters.includes(each))) {
      this.machine(host).enabled = true;
      this.machine(host).start();
      this.post(leader, '/cluster/join', { node_id: nodeName(host), addr: raftAddress(host) });
    }
    for (const host of voters.filter((each) => !wanted.includes(each))) {
      this.post(leader, '/cluster/remove', { node_id: nodeName(host) });
    }
    return '';
  }

  /** All releases behave alike here, so it is a clean restart. */
  upgrade(host: number, downUs: Us): string {
    if (!this.machine(host).isUp) return 'no process runs there';
    this.machine(host).stop('stop');
    this.machine(host).scheduleStart(downUs);
    return '';
  }

  backUp(host: number): string {
    return this.post(host, '/admin/snapshot', {});
  }

  transfer(to: number): string {
    return this.post(this.servers.leader(), '/cluster/leadership/transfer', { node_id: nodeName(to) });
  }

  /** The runbook's restore: all stop, only the snapshots of the stores stay, and the cluster is founded anew on node1's. */
  restoreAll(downUs: Us): string {
    const { cluster, servers, engine } = this;
    const machines = servers.founders.map((host) => this.machine(host));
    const isKept = (file: string): boolean => isSnapshot(snapshotFolder(cluster.guards), file);
    const { disk } = this.machine(0);
    const newest = disk.files().findLast(isKept) ?? '';
    const backup = decodeImage(disk.peekCached(newest, 0, disk.fileSizeBytes(newest)));
    if (backup === null) return 'there is no snapshot to go back to';
    if (this.hasChanged || servers.isForming || machines.some(({ isUp }) => !isUp)) return 'the cluster is not whole';
    for (const machine of machines) {
      machine.stop('stop');
      for (const file of machine.disk.files()) if (!isKept(file)) machine.disk.removeFile(file);
      machine.disk.syncAll();
    }
    cluster.declareRestore(Math.max(0, cluster.positionOf(backup.items)));
    servers.isForming = true;
    engine.appoint(engine.world.nowUs + downUs, () => servers.form([]));
    return '';
  }

  cancel(): string {
    return 'RaftKV has no command that gives a change up';
  }

  switchOff(): string {
    return 'servers that were removed keep running here, to see whether they disturb';
  }

  restore(): string {
    return 'one member must not go back alone (AMB-06): use operator.restore-all';
  }

  private machine(host: number): Machine {
    return this.cluster.world.machines[host]!;
  }

  private answers(host: number): boolean {
    return this.cluster.status(host)?.isListening === true && !this.machine(host).paused;
  }

  private post(host: number, path: string, body: object): string {
    const request = { method: 'POST', path, query: '', headers: [], body: JSON.stringify(body) };
    return this.answers(host) && this.cluster.request(host, host, request, () => {}) ? '' : 'nobody answers';
  }
}
