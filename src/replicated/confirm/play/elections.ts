/** Follows the elections of a schedule. Nobody can order a real node to win, so this only helps it, and otherwise swaps parts. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from './cluster.ts';
import type { RealNode } from './node.ts';
import { nowMs } from './notes.ts';
import type { Roles } from './roles.ts';

/** A sync that comes so long after a start, while no node leads, is taken for that of a new term. */
const STARTING_MS = 250;
/** The time in which a rival that is woken can vote. */
const VOTE_MS = 250;
const STATES_MS = 50;

export class Elections {
  /** Set from the moment at which a node is helped until its election. */
  help: Promise<void> | undefined;
  private readonly cluster: Cluster;
  private readonly roles: Roles;
  /** The part that leads in the schedule, and the latest real leadership that has been accounted for. */
  private leader: string | undefined;
  private reign = '';

  constructor(cluster: Cluster, roles: Roles) {
    this.cluster = cluster;
    this.roles = roles;
  }

  get hasLeader(): boolean {
    return this.leader !== undefined;
  }

  /** After an election that the simulation did not have, the new leader takes the part of the old one. */
  follow(part = this.leader): void {
    const [only, second] = this.cluster.states.leaders;
    this.leader = part;
    if (part === undefined || only === undefined || second !== undefined || this.reignOf(only) === this.reign) return;
    if (this.roles.give(part, only)) this.reign = this.reignOf(only);
  }

  async awaitWin(part: string): Promise<void> {
    const { states, notes, patienceMs } = this.cluster;
    if (!states.areReadable) return;
    await this.help;
    this.help = undefined;
    states.isInHaste = true;
    const newcomers = (): RealNode[] => states.leaders.filter((node) => this.reignOf(node) !== this.reign);
    // The election that the boot has made may be noted among the steps.
    if (part !== this.leader || newcomers().length > 0 || !states.leaders.includes(this.roles.nodeOf(part)))
      await notes.until(() => newcomers().length > 0 || this.roles.nodeOf(part).isInLoop, patienceMs);
    const winner = [...newcomers(), ...states.leaders].find((node) => this.roles.give(part, node));
    if (winner === undefined) notes.miss(`the election of ${part}`);
    const [present = winner] = winner === undefined ? states.leaders : [];
    this.reign = present === undefined ? '' : this.reignOf(present);
    this.leader = part;
    states.isInHaste = false;
  }

  /**
   * The rivals of a node are paused until it stands for election, and are then woken one by one, the shortest log first.
   * That is only a slow machine, which any such system must survive.
   */
  async favour(part: string, limitMs: number): Promise<void> {
    const { states, notes } = this.cluster;
    const [favourite, beganMs] = [this.roles.nodeOf(part), nowMs()];
    const paused = new Map<RealNode, number>();
    const leads = (): boolean => states.of(favourite)?.role === 'leader';
    const stands = (): boolean =>
      states.of(favourite)?.role === 'candidate' ||
      favourite.syncedMs > Math.max(beganMs, favourite.startedMs) + STARTING_MS;
    states.isInHaste = true;
    await sleep(STATES_MS);
    for (; !leads() && !stands() && nowMs() < beganMs + limitMs; await sleep(5))
      for (const node of states.quorumGroup) {
        const state = states.of(node);
        if (node === favourite || paused.has(node) || node.isPaused || state === undefined || state.role === 'leader')
          continue;
        paused.set(node, state.op_number ?? state.commit_number ?? 0);
        node.setStopped(true);
        notes.log(node.name, `is paused until ${favourite.name} stands for election`);
        notes.add("the rivals of an election's simulated winner were paused");
      }
    for (const [node] of [...paused].sort(([, one], [, other]) => one - other)) {
      node.setStopped(false);
      await notes.until(leads, VOTE_MS);
    }
  }

  private reignOf(node: RealNode): string {
    return `${node.name} ${node.life} ${this.cluster.states.of(node)?.term}`;
  }
}
