import type { Host } from '../../sim/api.ts';
import type { Us } from '../../sim/time.ts';
import { type Entry, NOBODY, type Payload, type Snapshot } from './entry.ts';
import { RaftLog } from './log.ts';
import type { RaftMessage } from './messages.ts';
import type { Ports, RaftOptions, Recovered, Safeguard } from './ports.ts';

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader' | 'shutdown';

/**
 * What a server has in every role (paper, figure 2). Memory changes at once and storage follows; {@link sendDurably} keeps
 * a message back until storage has caught up, which to its receiver is no more than a slow network.
 */
export class RaftState<Command extends Payload> {
  readonly ports: Ports<Command>;
  readonly host: Host;
  readonly options: RaftOptions;
  readonly diskId: number;
  role: Role = 'follower';
  term: number;
  durableTerm: number;
  votedFor: number;
  log: RaftLog<Command>;
  snapshot: Snapshot | null;
  /** Entries up to here have been handed to the state machine. */
  commitIndex: number;
  leader = NOBODY;
  /** When it last heard from the leader, or gave a vote; -1: never. */
  contactUs: Us = -1;

  constructor(ports: Ports<Command>, { term, votedFor, diskId, snapshot, base, entries }: Recovered<Command>) {
    this.ports = ports;
    this.host = ports.host;
    this.options = ports.options;
    this.diskId = diskId;
    this.log = new RaftLog(snapshot, base, entries);
    this.term = Math.max(term, this.log.lastTerm);
    this.durableTerm = this.term;
    this.votedFor = this.term === term ? votedFor : NOBODY;
    this.snapshot = snapshot;
    this.commitIndex = snapshot?.index ?? 0;
    ports.observer.onStart(this.host.id, this.term, this.log);
  }

  get isChanging(): boolean {
    return this.log.membershipIndex > this.commitIndex;
  }

  waives(safeguard: Safeguard): boolean {
    return this.ports.guards.waives(safeguard);
  }

  setVote(term: number, votedFor: number): void {
    const { storage } = this.ports;
    this.term = term;
    this.votedFor = votedFor;
    storage.saveVote(term, votedFor);
    storage.whenDurable(() => {
      this.durableTerm = term;
    });
  }

  send(to: number, message: RaftMessage): void {
    message.diskId = this.diskId;
    this.ports.observer.onSend(this.host.id, to, message);
    this.host.send(to, message);
  }

  sendDurably(to: number, message: RaftMessage): void {
    this.ports.storage.whenDurable(() => this.send(to, message));
  }

  /** Whatever stands at the first one's index, and behind it, goes. */
  append(entries: readonly Entry<Command>[]): void {
    const { log, host, ports } = this;
    const { index } = entries[0]!;
    if (index <= log.lastIndex) {
      host.reached('log-conflict');
      if (log.membershipIndex >= index && !this.waives('cut-reverts-membership')) {
        host.reached('membership-reverted');
        log.revertMembershipsFrom(index);
      }
      host.log('warn', () => `clearing log suffix: from=${index} to=${log.lastIndex}`);
      ports.observer.onCut(host.id, this.term, entries[0]!);
      log.cutFrom(index);
    }
    for (const entry of entries) {
      log.push(entry);
      ports.observer.onAppend(host.id, log);
    }
    ports.storage.append(entries);
  }

  commitThrough(index: number): void {
    const { observer, machine } = this.ports;
    while (this.commitIndex < index) {
      const entry = this.log.at(++this.commitIndex);
      observer.onCommit(this.host.id, this.term, entry, this.log);
      machine.apply(entry);
    }
  }
}
