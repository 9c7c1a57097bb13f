/**
 * Lets faults hit the same file calls as in the simulation. At their simulated times they would nearly always miss.
 * A node that has come to the call of a stop is held there until the schedule has come to that stop.
 */

import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { withDigests } from '../../../plan/name-digest.ts';
import { HOME } from '../../../programs/kernel/calls.ts';
import { SECOND } from '../../../sim/time.ts';
import { wholeKindOfFile } from '../../../system/faults/crash-points/file-kind.ts';
import type { HeldCall } from '../machine/program.ts';
import { type Aim, aimOf, callName, isFault, type Step, type StepOf } from '../schedule.ts';
import type { Cluster } from './cluster.ts';
import type { RealNode } from './node.ts';
import { nowMs } from './notes.ts';
import type { Roles } from './roles.ts';

const SOON_MS = 300;
const WRITE_MS = 500;
const WRITE_PAUSE_MS = 40;
/** A node that has made no call for so long has finished its update. One that is never idle is stopped after the second time. */
const [IDLE_MS, UPDATE_MS] = [80, 1_000];
const UNSYNCED_MAX = 200;
/** Calls that find no room with a shorter time between them have met the same shortage. */
const SHORTAGE_GAP_US = 2 * SECOND;

type AimedStep = StepOf<'stop' | 'fail'>;

interface Armed {
  readonly aim: Aim;
  /** The calls that have matched so far, or for a value the writes that have had it. */
  count: number;
  /** When its step is due, the next matching call is taken. If it is late, so is one that follows any other call. */
  urgency: 'early' | 'due' | 'late';
  /** Nobody waits for it after this time. */
  readonly endMs?: number;
}

const findsNoRoom = (step: Step): step is StepOf<'fail'> => step.do === 'fail' && step.result === 'ENOSPC';

/** What a node has done in its present life. */
interface Life {
  /** The last call. The simulation of a Linux program does not count the opening of an existing file, so the call before that stays. */
  previous: readonly string[];
  previousMs: number;
  readonly calls: Set<string>;
  mayOnlyWrite: boolean;
  /** By file: the recorded values that have been written since its last sync. */
  readonly unsynced: Map<string, string[]>;
}

const newLife = (): Life => ({
  previous: [''],
  previousMs: 0,
  calls: new Set(),
  mayOnlyWrite: false,
  unsynced: new Map(),
});

export class Aims {
  /** The index of the step that is being played. */
  position = 0;
  private readonly cluster: Cluster;
  private readonly roles: Roles;
  private readonly steps: readonly Step[];
  /** It has the digests of the names that the schedule leaves out. */
  private readonly stepsText: string;
  private readonly stops: readonly (readonly [index: number, step: StepOf<'stop'>])[];
  private readonly hostNames: ReadonlySet<string>;
  private readonly waiting: AimedStep[];
  private readonly armed = new Map<AimedStep, Armed>();
  /** The steps whose calls are being made, and after which their nodes will be held. */
  private readonly underWay = new Set<AimedStep>();
  /** The calls that have been awaited in vain. */
  private readonly missed = new Set<string>();
  private readonly fullDisks: StepOf<'fail'>[] = [];
  private readonly lives = new Map<RealNode, Life>();
  /** The calls of a boot that has been awaited are not in `lives`. */
  private readonly bootedMs: number;

  constructor(cluster: Cluster, roles: Roles, steps: readonly Step[]) {
    const names = cluster.nodes.map(({ name }) => name);
    this.cluster = cluster;
    this.roles = roles;
    this.steps = steps;
    this.stepsText = JSON.stringify(steps);
    this.bootedMs = cluster.hasBooted ? nowMs() : 0;
    this.stops = steps.flatMap((step, at) => (step.do === 'stop' ? [[at, step] as const] : []));
    this.hostNames = new Set(names.length > 1 ? names : []);
    this.waiting = steps.filter((step): step is AimedStep => aimOf(step) !== undefined);
    cluster.startListeners.push((node) => this.lives.delete(node));
    cluster.onCall = (node, call) => this.onCall(node, call);
  }

  kindOf(path: string): string {
    if (path.endsWith(' (deleted)')) return 'a deleted file';
    // The simulation ends the path of a folder with a slash, which makes a difference only for this one.
    const kind = wholeKindOfFile(path === HOME ? `${HOME}/` : path, this.hostNames);
    return withDigests(kind, (_, digest) => this.stepsText.includes(digest));
  }

  nextStopOf(node: RealNode): StepOf<'stop'> | undefined {
    return this.stops.find(([at, step]) => at >= this.position && this.roles.nodeOf(step.node) === node)?.[1];
  }

  /** To be called before the step at `position` is played, because that step may cause the call. */
  arm(position = this.position, part?: string): void {
    for (const step of this.waiting.filter(({ aim, node }) => aim!.fromStep <= position && node === (part ?? node))) {
      this.waiting.splice(this.waiting.indexOf(step), 1);
      this.armed.set(step, { aim: step.aim!, count: 0, urgency: 'early' });
    }
  }

  /** Waits until a node has come to the moment of a step. */
  async reach(step: AimedStep): Promise<void> {
    const node = this.roles.nodeOf(step.node);
    if (step.do === 'stop' && step.aim === undefined) return this.awaitLostChange(node, step.loss?.lastCall);
    await this.awaitCall(step);
    if (findsNoRoom(step)) this.armShortage(step);
    if (this.underWay.delete(step)) await this.cluster.notes.until(() => node.isHeld, this.cluster.patienceMs);
  }

  /**
   * Full disks refuse their calls in any order. Some of those are background work that a real node does at another time,
   * so all share one wait, and none keeps the others back.
   */
  private armShortage(first: StepOf<'fail'>): void {
    const endMs = nowMs() + this.cluster.patienceMs;
    let { untilUs } = first;
    for (const step of this.steps.slice(this.steps.indexOf(first) + 1).filter(isFault)) {
      if (!findsNoRoom(step) || step.atUs - untilUs > SHORTAGE_GAP_US) return;
      const isWaiting = this.waiting.includes(step);
      if (isWaiting) this.waiting.splice(this.waiting.indexOf(step), 1);
      if (isWaiting || this.armed.has(step))
        this.armed.set(step, { aim: step.aim, count: 0, endMs, ...this.armed.get(step), urgency: 'late' });
      untilUs = Math.max(untilUs, step.untilUs);
    }
  }

  /** A real start is slower than a simulated one, and a power loss cannot take a change that the node has not made yet. */
  private async awaitLostChange(node: RealNode, call: string | undefined): Promise<void> {
    const { notes, patienceMs } = this.cluster;
    const life = (): Life | undefined => this.lives.get(node);
    const isOver = (): boolean => life()?.calls.has(call!) || !node.isRunning || node.isHeld || node.isPaused;
    const leftMs = node.startedMs + patienceMs - nowMs();
    if (call === undefined || isOver() || leftMs <= 0 || node.startedMs < this.bootedMs) return;
    notes.add(`a power loss waited for the ${call}`);
    if (!(await notes.until(isOver, leftMs))) return notes.miss(`the ${call} before a power loss`);
    await notes.until(() => nowMs() - (life()?.previousMs ?? 0) > IDLE_MS, UPDATE_MS);
  }

  /** A call that is late may need a longer log, so further writes go on meanwhile. */
  private async awaitCall(step: AimedStep): Promise<void> {
    const { clients, requests, notes, patienceMs } = this.cluster;
    const [armed, node] = [this.armed.get(step), this.roles.nodeOf(step.node)];
    const isOver = (): boolean => !this.armed.has(step) || node.isHeld || !node.isStarted || node.isInLoop;
    if (armed === undefined) return;
    // Linux writes unsynced data back after about 30 seconds, so further waits for one call must not add up to that.
    const allowedMs = this.missed.has(armed.aim.call) ? patienceMs / 3 : patienceMs;
    const { aim, endMs = nowMs() + allowedMs } = armed;
    if (armed.urgency === 'early') armed.urgency = 'due';
    await notes.until(isOver, SOON_MS);
    for (let nth = 0; !isOver() && nowMs() < endMs; nth++) {
      let isAnswered = false;
      if (nowMs() > endMs - patienceMs / 3) armed.urgency = 'late';
      notes.add('further writes, until a node came to the call of a fault');
      const write = requests.write('value' in aim.by ? aim.by.value : undefined);
      void clients.send(clients.names[0]!, this.cluster.anyNode(nth).name, write).then(async () => {
        isAnswered = await sleep(WRITE_PAUSE_MS, true);
      });
      await notes.until(() => isOver() || isAnswered, WRITE_MS);
    }
    if (!this.armed.delete(step) || node.isHeld) return;
    this.missed.add(aim.call);
    notes.miss(`the moment ${aim.moment} the ${aim.call} on ${step.node}`);
  }

  private onCall(node: RealNode, call: HeldCall): void {
    const life = this.lives.get(node) ?? newLife();
    const [name, previous] = [callName(call.call, this.kindOf(call.path)), life.previous];
    const values = call.values.map((value) => this.cluster.requests.originalOf(value));
    const isOn = ({ node: part }: AimedStep): boolean => this.roles.nodeOf(part) === node;
    this.lives.set(node, life);
    // A file that is already there can be opened on a full disk.
    const needsRoom = call.call !== 'open' || !existsSync(node.host.disk.folder + call.path);
    life.previous = needsRoom ? [name] : [...new Set([...previous, name])];
    life.previousMs = nowMs();
    life.calls.add(name);
    if (call.call === 'fsync') node.syncedMs = nowMs();
    if (node.isHeld) return;
    const atUs = this.steps[this.position]?.atUs ?? Infinity;
    const isFull =
      needsRoom && this.fullDisks.some((step) => isOn(step) && step.aim.call === name && step.untilUs >= atUs);
    const mayHit = (step: AimedStep): boolean => !isFull && isOn(step) && (needsRoom || !findsNoRoom(step));
    const [hit] = [...this.armed].find(([step, armed]) => mayHit(step) && isHit(armed, name, previous, values)) ?? [];
    if (hit !== undefined) this.armed.delete(hit);
    if (isFull || hit?.do === 'fail') node.failures = 0;
    if (isFull) call.fail('ENOSPC');
    else if (hit?.do === 'fail') this.fail(node, call, hit);
    else if (hit?.aim?.moment === 'before') this.hold(node, `before the ${name}`);
    else if (hit?.aim?.moment === 'after') {
      this.underWay.add(hit);
      call.goAndHold(() => this.hold(node, `after the ${name}`));
    } else {
      this.pass(node, life, call, values);
      life.mayOnlyWrite ||= hit !== undefined;
    }
    if (hit !== undefined) this.cluster.notes.wake();
  }

  /** Lets a call happen, unless the simulated node was stopped before it came so far. */
  private pass(node: RealNode, life: Life, call: HeldCall, values: readonly string[]): void {
    const unsynced = [...(life.unsynced.get(call.path) ?? []), ...values].slice(-UNSYNCED_MAX);
    const isSync = call.call === 'fsync';
    if (life.mayOnlyWrite && call.call !== 'write') this.hold(node, `before its next ${call.call}`);
    else if (isSync && this.nextStopOf(node)?.unsynced.some((value) => unsynced.includes(value)))
      this.hold(node, 'before a sync that the simulated node did not make');
    else if (values.length > 0 && this.nextStopOf(node)?.unwritten?.some((value) => values.includes(value)))
      this.hold(node, 'before a write that the simulated node did not make');
    else {
      life.unsynced.set(call.path, isSync ? [] : unsynced);
      if (isSync) node.whenDiskWorks(call.go);
      else call.go();
    }
  }

  private hold(node: RealNode, when: string): void {
    const { notes } = this.cluster;
    node.isHeld = true;
    notes.log(node.name, `is held ${when}`);
    notes.add(`a node was held ${when}, until it was stopped`);
    notes.wake();
  }

  private fail(node: RealNode, call: HeldCall, step: StepOf<'fail'>): void {
    const { notes, withDiskError } = this.cluster;
    const { result, aim } = step;
    withDiskError.add(node);
    // The node may be ahead of the schedule, and its next fault may hit what it does about this error.
    this.arm(this.steps.indexOf(step), step.node);
    notes.log(node.name, `gets ${typeof result === 'number' ? 'a short write' : result} at the ${aim.call}`);
    notes.add('errors of the disk were return values of calls, and the disk itself worked');
    if (result === 'ENOSPC') this.fullDisks.push(step);
    if (typeof result === 'string') call.fail(result);
    else if (!call.shorten(result)) {
      notes.miss(`a short ${aim.call} on ${step.node}`);
      call.go();
    }
  }
}

function isHit(armed: Armed, name: string, previous: readonly string[], values: readonly string[]): boolean {
  const { call, by } = armed.aim;
  if ('value' in by) {
    if (name === by.write && values.includes(by.value)) armed.count++;
    return armed.count > 0 && name === call;
  }
  if (name !== call || (!previous.includes(by.previous) && armed.urgency !== 'late')) return false;
  return ++armed.count >= by.nth || armed.urgency !== 'early';
}
