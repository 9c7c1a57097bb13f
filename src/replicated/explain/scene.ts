import { type Chain, type Link, linkTo, RANK } from '../../engine/chain.ts';
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import type { EventOf, Placed } from '../../engine/recorded-events.ts';
import { addressOf, isRebuff } from '../../programs/kernel/packet.ts';
import { eventsOf } from '../../report/explain/events-of.ts';
import { listText } from '../../report/explain/words.ts';
import type { TraceEvent } from '../../sim/events.ts';
import { RECORD } from '../../sim/trace.ts';
import { POD_ADDRESSES } from '../../system/planner/pod-plans.ts';

/** What one rule adds to a chain. */
export type Part = Pick<Chain, 'facts' | 'links'>;

export class Scene {
  readonly run: FailedRun;
  readonly moments: readonly Moment[];
  readonly nodes: readonly number[];
  private readonly found = new Map<string, unknown>();

  constructor(run: FailedRun, moments: readonly Moment[]) {
    this.run = run;
    this.moments = moments;
    this.nodes = [...Array(run.plan.cluster.replicaCount).keys()];
  }

  all<Type extends TraceEvent['type']>(...types: Type[]): readonly Placed<EventOf<Type>>[] {
    const key = types.join();
    if (!this.found.has(key)) this.found.set(key, eventsOf(this.run, ...types));
    return this.found.get(key) as Placed<EventOf<Type>>[];
  }

  /** The events of a host between two times, both included. */
  on<Type extends TraceEvent['type']>(
    host: number,
    fromUs: number,
    toUs: number,
    ...types: Type[]
  ): Placed<EventOf<Type>>[] {
    return this.all(...types).filter((each) => each.host === host && each.atUs >= fromUs && each.atUs <= toUs);
  }

  names(...hosts: readonly number[]): string {
    return listText(hosts.map(this.run.nameOf));
  }

  hostOf(name: unknown): number | undefined {
    return this.nodes.find((host) => this.run.nameOf(host) === name);
  }

  /** What a node has last reported, unless it has stopped since. */
  stateOf(host: number, atUs: number): EventOf<'state'> | undefined {
    const last = this.on(host, 0, atUs, 'state', 'stop').at(-1)?.event;
    return last?.type === 'state' ? last : undefined;
  }

  /** The winner of the last election that was noted by then. */
  leaderAt(atUs: number): number | undefined {
    return this.all('election').findLast((each) => each.atUs <= atUs)?.host;
  }

  /** By the last list of the newest leader, or else by what firedrill knew at the last election. */
  votersAt(atUs: number): readonly number[] {
    const states = this.on(this.leaderAt(atUs) ?? -1, 0, atUs, 'state');
    const listed = states.findLast(({ event }) => event.role === 'leader')?.event.voters;
    if (listed?.length) return listed.flatMap((name) => this.hostOf(name) ?? []);
    return this.all('election').findLast((each) => each.atUs <= atUs)?.event.voters ?? this.nodes;
  }

  /** What a Linux program has sent to any of these hosts, on its own connections and on theirs. */
  messages(from: number, to: readonly number[], fromUs: number, toUs: number): Placed<EventOf<'send' | 'answer'>>[] {
    const addresses = to.map(addressOf);
    return this.on(from, fromUs, toUs, 'send', 'answer').filter(({ event }) => addresses.includes(event.address));
  }

  /** Messages are not recorded for Node programs, and their receivers are not known where hosts have addresses of their own. */
  get seesMessages(): boolean {
    const areKept = (this.run.plan.settings?.[POD_ADDRESSES] ?? 'kept') === 'kept';
    return areKept && this.nodes.some((node) => this.messages(node, this.nodes, 0, Infinity).length > 0);
  }

  /** The last message of any node to a client while its operation was under way. */
  answerTo(client: number, callUs: number, returnUs: number): Placed<TraceEvent> | undefined {
    const all = this.nodes.flatMap((node) => this.messages(node, [client], callUs, returnUs));
    return all.sort((one, other) => one.place - other.place).at(-1);
  }

  /** The other nodes of which any packet has reached this one. A reset comes from a host, even if its node is down. */
  heardBy(host: number, fromUs: number, toUs: number): number[] {
    const senders = new Set<number>();
    for (const { kind, host: to, a: from, b: tag, atUs } of this.run.records)
      if (kind === RECORD.deliver && to === host && atUs >= fromUs && atUs <= toUs && !isRebuff(tag)) senders.add(from);
    return this.nodes.filter((node) => node !== host && senders.has(node));
  }

  /** Nodes that agree through an outside host never send each other a packet. */
  get havePeersTalked(): boolean {
    return this.nodes.some((node) => this.heardBy(node, 0, Infinity).length > 0);
  }

  /** The files that a node has mapped for writing. What it stores there is in no recorded write, so nothing can be said to be unwritten. */
  mappedBy(host: number, untilUs = Infinity): string[] {
    return [...new Set(this.on(host, 0, untilUs, 'mapping').map(({ event }) => event.file))];
  }

  linkOf(event: Placed<object>, text: string, rank: number): Link {
    return linkTo(event, text, rank);
  }

  /** For what follows from the other events of its instant. It comes after them. */
  linkAfter(event: Placed<object>, text: string, rank: number): Link {
    return linkTo({ ...event, place: this.run.records.length }, text, rank);
  }

  /** What the check itself finds. It names no node. */
  checkLink(text: string): Link {
    const { finding } = this.run;
    return this.linkAfter({ atUs: finding.atUs, place: -1, host: -1, event: finding }, text, RANK.symptom);
  }
}
