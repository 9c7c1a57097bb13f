/**
 * Plays the steps of a schedule in their order. It is never faster than the simulation, unless a node is held, and it waits
 * for each answer, election and aimed call. Each wait postpones all that follows.
 */
import { MS, SECOND } from '../../../sim/time.ts';
import { isDisturbance, type Schedule, type Step, type StepOf } from '../schedule.ts';
import { Aims } from './aims.ts';
import type { Cluster } from './cluster.ts';
import { Elections } from './elections.ts';
import { Losses } from './losses.ts';
import type { RealNode } from './node.ts';
import { nowMs } from './notes.ts';
import { Operations } from './operations.ts';
import { Roles } from './roles.ts';

/** Stops that are so close in the simulation come together, and an answer that is so close behind a fault was already on its way. */
const [TOGETHER_US, UNDER_WAY_US] = [MS, 2 * MS];
/** A node that is held so long before its stop has come to its call early, and the requests until then are left out. */
const EARLY_US = 100 * MS;
const ELECTION_AHEAD_US = 3 * SECOND;
const ELECTION_MS = 1_500;

export class Player {
  private readonly cluster: Cluster;
  private readonly steps: readonly Step[];
  private readonly roles: Roles;
  private readonly elections: Elections;
  private readonly operations: Operations;
  private readonly aims: Aims;
  private readonly losses = new Losses();
  private readonly isControl: boolean;
  private readonly firstLeader: string | undefined;
  /** The requests whose answers say that a leader was at work. */
  private readonly needingLeader = new Set<number>();
  /** From the schedule's times to those of this process. */
  private shiftMs = 0;

  constructor(cluster: Cluster, { steps, leader }: Schedule, isControl: boolean) {
    this.cluster = cluster;
    this.steps = isControl ? steps.filter((step) => !isDisturbance(step) && step.do !== 'elect') : steps;
    this.isControl = isControl;
    this.firstLeader = leader;
    this.roles = new Roles(cluster);
    this.elections = new Elections(cluster, this.roles);
    this.operations = new Operations(cluster, this.roles);
    this.aims = new Aims(cluster, this.roles, this.steps);
    for (const step of steps)
      if (step.do === 'send' && !['read', 'dump', 'watch', 'poll', 'unwatch'].includes(step.input.op))
        this.needingLeader.add(step.id);
  }

  /** `beganUs` is the time of the schedule that has come now. */
  async play(beganUs: number): Promise<void> {
    const { steps, aims } = this;
    const { notes } = this.cluster;
    this.shiftMs = nowMs() - beganUs / MS;
    this.elections.follow(this.firstLeader);
    aims.arm();
    for (; aims.position < steps.length && !notes.isSame && !this.isDownAsExpected(); aims.position++) {
      const step = steps[aims.position]!;
      this.prepareElection(step);
      if (step.do !== 'stop') aims.arm();
      const held = await this.awaitTime(step);
      const isEarly = held !== undefined && (aims.nextStopOf(held)?.atUs ?? 0) - step.atUs > EARLY_US;
      if (step.do === 'stop' || step.do === 'cut' || step.do === 'pause') await this.awaitAnswersUnderWay(step);
      if (step.do === 'send' && isEarly && step.input.op !== 'action') notes.miss('requests, while a node was held');
      else await this.perform(step);
      if (held !== undefined || this.leftMs(step) < -1) this.shiftMs = nowMs() - step.atUs / MS;
    }
    aims.position = steps.length;
    await this.operations.end();
  }

  /** Ends all faults that are still in force. */
  async heal(): Promise<void> {
    const { nodes, notes, states } = this.cluster;
    notes.log('all', `the ${this.isControl ? 'requests' : 'faults'} are over`);
    this.cluster.onCall = (_, call) => call.go();
    await this.elections.help;
    states.isInHaste = false;
    for (const node of nodes) {
      if (node.isHeld || node.isInLoop) await this.endLife(node);
      node.hasPower = true;
      node.isPaused = false;
      node.failures = 0;
      node.stall(false);
      node.setStopped(false);
    }
    await this.roles.cut([]);
    for (const node of nodes) node.start();
  }

  /** Lets a node start afresh, with no fault and no pause. One that runs in a control is left alone. */
  private async endLife(node: RealNode): Promise<void> {
    const { notes } = this.cluster;
    if (node.isRunning) {
      if (this.isControl) return;
      notes.log(node.name, 'is killed');
      notes.add(`a kill after the last step, of a node that ${node.isHeld ? 'was still held' : 'had kept failing'}`);
    }
    await node.kill();
  }

  /** The last checks then show whether that node also stays down without faults. */
  private isDownAsExpected(): boolean {
    const { nodes, notes } = this.cluster;
    const isDown = nodes.some((node) => node.isInLoop && notes.isExpected(node.downtime));
    if (isDown) notes.miss('the last steps, because a node already failed at each start');
    return isDown;
  }

  private leftMs({ atUs }: Step): number {
    return atUs / MS + this.shiftMs - nowMs();
  }

  private async awaitTime(step: Step): Promise<RealNode | undefined> {
    const { nodes, notes } = this.cluster;
    const held = (): RealNode | undefined => nodes.find(({ isHeld }) => isHeld);
    if (this.leftMs(step) > 1) await notes.until(() => held() !== undefined, this.leftMs(step));
    return held();
  }

  /** The steps from the present one on, as long as they satisfy a condition. */
  private coming(holds: (step: Step) => boolean): Step[] {
    const { steps, aims } = this;
    let end = aims.position;
    while (end < steps.length && holds(steps[end]!)) end++;
    return steps.slice(aims.position, end);
  }

  /** Helps the winner of an election to which nothing leads from here but requests that need no leader, or that fail. */
  private prepareElection(step: Step): void {
    const { elections, steps, aims } = this;
    if (!elections.hasLeader || elections.help !== undefined || !this.cluster.states.areReadable) return;
    const isNear = ({ atUs }: Step): boolean => atUs - step.atUs < ELECTION_AHEAD_US;
    const idle = this.coming(
      (each) => isNear(each) && (each.do === 'send' || (each.do === 'answer' && !this.needingLeader.has(each.id))),
    );
    const next = steps[aims.position + idle.length];
    const sinceUs = steps[aims.position - 1]?.atUs ?? step.atUs;
    if (next?.do === 'elect' && isNear(next))
      elections.help = elections.favour(next.node, (next.atUs - sinceUs) / MS + ELECTION_MS);
    else if (this.isControl || !this.coming(isNear).some((each) => each.do === 'elect')) elections.follow();
  }

  private async awaitAnswersUnderWay({ atUs }: Step): Promise<void> {
    for (const step of this.coming((each) => each.atUs - atUs < UNDER_WAY_US))
      if (step.do === 'answer') await this.operations.awaitAnswer(step.id);
  }

  private async perform(step: Step): Promise<void> {
    const { notes } = this.cluster;
    switch (step.do) {
      case 'send':
        return this.operations.send(step);
      case 'answer':
        // Nobody answers while the rivals of a candidate are paused.
        return this.elections.help === undefined ? this.operations.awaitAnswer(step.id) : undefined;
      case 'elect':
        return this.elections.awaitWin(step.node);
      case 'cut':
        notes.log('network', `the cut links are now ${step.links.map((link) => link.join('>')).join(' ') || 'none'}`);
        return this.roles.cut(step.links);
      case 'fail':
        return this.aims.reach(step);
      case 'stop':
        return this.stopTogether(step);
      default:
        return this.performOn(this.roles.nodeOf(step.node), step);
    }
  }

  private async performOn(node: RealNode, step: Step): Promise<void> {
    if (step.do !== 'start') this.cluster.notes.log(node.name, step.do === 'signal' ? `gets ${step.signal}` : step.do);
    if (step.do === 'signal' || step.do === 'wipe') this.cluster.clients.onStop('restart');
    if (step.do === 'signal') node.signal(step.signal);
    if (step.do === 'pause' || step.do === 'resume') {
      node.isPaused = step.do === 'pause';
      node.setStopped(node.isPaused);
    }
    if (step.do === 'stall' || step.do === 'unstall') node.stall(step.do === 'stall');
    if (step.do === 'power-on') {
      node.hasPower = true;
      await this.roles.cut();
    }
    if (step.do === 'wipe') {
      const { states, notes, patienceMs } = this.cluster;
      // The leader's list shows a removal only at the next reading of its state.
      if (!(await notes.until(() => states.mayBeWiped(node), patienceMs)))
        return notes.miss('the wipe of a node, whose real removal was not certain');
      await node.kill();
      await node.host.install();
    }
    if (step.do === 'start' || step.do === 'wipe') node.start();
  }

  private async stopTogether(first: Step): Promise<void> {
    const { roles, aims } = this;
    const group = this.coming(
      (step) => (step.do === 'stop' || step.do === 'power-on') && step.atUs - first.atUs < TOGETHER_US,
    );
    const stops = group.filter((step): step is StepOf<'stop'> => step.do === 'stop');
    for (const step of stops) await aims.reach(step);
    for (const { node: part, loss } of stops) {
      roles.nodeOf(part).freeze();
      if (loss !== undefined) roles.nodeOf(part).hasPower = false;
    }
    // A host without power must not close its connections.
    await roles.cut();
    await Promise.all(
      [...new Map(stops.map((step) => [step.node, step])).values()].map((step) => this.stop(step, stops)),
    );
    for (const step of group) if (step.do === 'power-on') await this.performOn(roles.nodeOf(step.node), step);
    aims.position += group.length - 1;
    aims.arm();
  }

  private async stop(step: StepOf<'stop'>, together: readonly StepOf<'stop'>[]): Promise<void> {
    const node = this.roles.nodeOf(step.node);
    const loss = this.losses.of(node.name, step, together);
    const { host } = node;
    this.cluster.notes.log(
      node.name,
      loss ? `loses power, and of its unsynced changes keeps ${loss.keeps}` : 'is killed',
    );
    this.cluster.clients.onStop(loss === undefined ? 'restart' : 'power-loss');
    if (loss === undefined) return node.kill();
    await host.disk.losePower({
      keeps: loss.keeps,
      losesContents: (path) => loss.files.includes(this.aims.kindOf(path)),
    });
    this.cluster.notes.hasPowerLoss = true;
    await node.kill();
    await Promise.all([host.disk.recover(), host.connect()]);
  }
}
