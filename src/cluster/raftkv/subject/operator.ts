import type { Engine } from '../../../engine/engine.ts';
import type { Maintenance } from '../../../faults/surface.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { Us } from '../../../sim/time.ts';
import { diskIdOf } from '../../raft/entry.ts';
import type { Cluster } from '../cluster.ts';
import { nodeName } from '../config.ts';
import { raftAddress } from '../http/exchange.ts';
import { isSnapshot } from '../layout.ts';
import { decodeImage } from '../store/image.ts';
import { snapshotFolder } from '../store/recovery.ts';
import type { Servers } from './servers.ts';

/** The operator of random plans, who has no shell. Each step returns '', or why it cannot be taken now. */
export class RandomOperator implements Maintenance {
  private readonly engine: Engine;
  private readonly cluster: Cluster;
  private readonly servers: Servers;
  private hasChanged = false;
  /** The voters when the last change was over, and the hosts whose vote has been given or taken since. */
  private settled: readonly number[] = [];
  private readonly changing = new Set<number>();
  /** Hosts that were emptied, and have not been asked to join since. */
  private readonly wiped = new Set<number>();
  /** A voter that was emptied without being removed, with the data directory that its vote still belongs to. */
  private emptied: { readonly host: number; readonly diskId: number } | null = null;

  constructor(engine: Engine, cluster: Cluster, servers: Servers) {
    this.engine = engine;
    this.cluster = cluster;
    this.servers = servers;
  }

  voters(): readonly number[] {
    return this.cluster.status(this.servers.leader())?.raft?.voters ?? this.servers.members;
  }

  electorates(): readonly (readonly number[])[] {
    return this.isSettled() ? [this.servers.members] : [this.servers.members, this.voters()];
  }

  /** Raft changes one server at a time, and a leader may be lost at any step: each mixture of old and new can come. */
  electoratesToCome(): readonly (readonly number[])[] {
    if (this.isSettled()) return [];
    // Until the emptied voter has a vote again, the cluster may need every one of its servers.
    if (this.hasEmptiedVoter()) return this.settled.map((host) => [host]);
    let sets = [this.settled.filter((host) => !this.changing.has(host))];
    for (const host of this.changing) sets = sets.flatMap((set) => [set, [...set, host]]);
    return sets;
  }

  unused(): readonly number[] {
    const neverRun = this.servers.hosts.filter((host) => this.machine(host).incarnation === 0);
    return [...this.wiped, ...neverRun.filter((host) => this.machine(host).powered)];
  }

  /** Asks the leader for all at once, and does not ask again. */
  change(wanted: readonly number[]): string {
    const [leader, voters] = [this.servers.leader(), this.voters()];
    const obstacle = this.obstacle(wanted.length);
    if (obstacle !== '') return obstacle;
    const coming = wanted.filter((each) => !voters.includes(each));
    const going = voters.filter((each) => !wanted.includes(each));
    this.begin([...coming, ...going]);
    for (const host of coming) {
      this.wiped.delete(host);
      this.machine(host).enabled = true;
      this.machine(host).start();
      this.post(leader, '/cluster/join', { node_id: nodeName(host), addr: raftAddress(host) });
    }
    for (const host of going) this.post(leader, '/cluster/remove', { node_id: nodeName(host) });
    return '';
  }

  /** Gives a non-voter its vote if there is one, and else takes the vote of this host, which goes on following. */
  switchVote(target: number): string {
    const leader = this.servers.leader();
    const [nonVoter] = this.cluster.status(leader)?.raft?.nonVoters ?? [];
    const [host, voter] = [nonVoter ?? target, nonVoter !== undefined];
    const obstacle = this.obstacle(this.voters().length + (voter ? 1 : -1));
    if (obstacle !== '') return obstacle;
    if (!voter && !this.voters().includes(host)) return 'it has no vote';
    this.begin([host]);
    return this.post(leader, '/cluster/join', { node_id: nodeName(host), addr: raftAddress(host), voter });
  }

  /** As the runbook does before a rejoin: a server whose removal is through is stopped, emptied and started again. */
  wipe(target: number): string {
    const { servers, cluster } = this;
    if (!this.isSettled()) return 'the change is not through';
    const raft = cluster.status(servers.leader())?.raft;
    if (!raft) return 'no leader answers';
    // A leader that was deposed and has not noticed it knows nothing of those who have joined since.
    const lists = [raft.voters, raft.nonVoters, servers.members, servers.membership?.nonVoters ?? []];
    const isOut = (each: number): boolean => lists.every((list) => !list.includes(each));
    const removed = servers.hosts.filter((each) => isOut(each) && !this.wiped.has(each) && this.answers(each));
    const host = removed.includes(target) ? target : removed[0];
    if (host === undefined || !this.hasChanged) return 'no server that was removed answers';
    this.wiped.add(host);
    return this.empty(host);
  }

  /** As after a disk has failed: a voter comes back empty, and the leader has to notice that by itself. */
  wipeVoter(host: number): string {
    const { members, membership } = this.servers;
    // Raft itself promises nothing once a voter has lost its log. Only the ids of data directories make that safe.
    if (!this.cluster.guards.has('vote-belongs-to-disk')) return 'a voter has to be removed before it is emptied';
    if (!this.isSettled()) return 'the change is not through';
    if (!members.includes(host) || membership === null) return 'it has no vote';
    const obstacle = this.obstacle(members.length - 1);
    if (obstacle !== '') return obstacle;
    if (!members.every((each) => this.answers(each))) return 'a voter does not answer';
    this.begin([host]);
    this.emptied = { host, diskId: diskIdOf(membership, host) };
    return this.empty(host);
  }

  private empty(host: number): string {
    const [machine, installation] = [this.machine(host), this.cluster.installations[host]!];
    machine.stop('stop');
    for (const file of machine.disk.files()) machine.disk.removeFile(file);
    machine.disk.syncAll();
    installation.config = { ...installation.config, bootstrap: 0 };
    this.cluster.declareEmptied(host);
    machine.start();
    return '';
  }

  private hasEmptiedVoter(): boolean {
    const { emptied } = this;
    const { membership } = this.servers;
    if (emptied === null || membership === null) return false;
    return membership.voters.includes(emptied.host) && diskIdOf(membership, emptied.host) === emptied.diskId;
  }

  private obstacle(votersLeft: number): string {
    const { servers } = this;
    if (servers.isForming || !this.answers(servers.leader())) return 'no leader answers';
    if (servers.hosts.some((host) => servers.at(host)?.joiner?.isJoining)) return 'a server is joining';
    if (this.hasEmptiedVoter()) return 'a voter has been emptied';
    return votersLeft < 2 ? 'too few voters would be left' : '';
  }

  /** Nobody joins by itself from now on (AMB-25). */
  private begin(hosts: readonly number[]): void {
    if (this.isSettled()) this.settled = this.servers.members;
    for (const host of hosts) this.changing.add(host);
    this.hasChanged = true;
    for (const each of this.cluster.installations) each.config = { ...each.config, joinAddr: '' };
  }

  /** A change that nobody has committed can come back with any election, until the newest leader has committed an entry. */
  private isSettled(): boolean {
    const { servers, changing } = this;
    const replica = changing.size === 0 || this.hasEmptiedVoter() ? null : servers.at(servers.leader())?.replica;
    if (replica?.raft.leader?.isEstablished === true && replica.changes.isIdle) {
      const { isChanging, term } = replica.raft.state;
      if (!isChanging && term === servers.newestLedTerm) changing.clear();
    }
    return changing.size === 0;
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
    cluster.world.network.tape?.clear();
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
