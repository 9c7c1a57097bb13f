/** Sends the requests of a schedule. One that was answered in the simulation is repeated until it has a real answer too. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Attempt, isOk, type WorkloadInput } from '../../../engine/histories/workloads/attempt.ts';
import type { StepOf } from '../schedule.ts';
import type { Cluster } from './cluster.ts';
import type { RealNode } from './node.ts';
import { nowMs } from './notes.ts';
import type { Roles } from './roles.ts';

const RETRY_MS = 100;
/** The wait for an answer that matters little, or that a held node may be keeping back. */
const BRIEF_MS = 700;
/** After so many missing answers in a row, the real cluster has gone another way, and waiting only costs time. */
const UNANSWERED_MAX = 2;

interface Operation {
  readonly step: StepOf<'send'>;
  isOver: boolean;
  isOk: boolean;
}

export class Operations {
  private readonly cluster: Cluster;
  private readonly roles: Roles;
  private readonly open = new Map<number, Operation>();
  private unanswered = 0;

  constructor(cluster: Cluster, roles: Roles) {
    this.cluster = cluster;
    this.roles = roles;
  }

  send(step: StepOf<'send'>): void {
    const operation = { step, isOver: false, isOk: false };
    const input = this.cluster.requests.fitted(step.input);
    if (input === undefined) return;
    this.open.set(step.id, operation);
    void this.perform(operation, input).then((attempt) => {
      operation.isOver = true;
      operation.isOk = isOk(attempt);
      if (operation.isOk) this.unanswered = 0;
      this.cluster.notes.wake();
    });
  }

  async awaitAnswer(id: number): Promise<void> {
    const { notes, nodes, patienceMs } = this.cluster;
    const operation = this.open.get(id);
    if (operation === undefined) return;
    const { input, node: part } = operation.step;
    const isHolding = (): boolean => nodes.some(({ isHeld }) => isHeld);
    // A read of a log changes nothing, so it is worth a long wait only while its node starts.
    const limitMs = input.op !== 'read' || this.isStarting(this.roles.nodeOf(part)) ? patienceMs : BRIEF_MS;
    if (this.unanswered < UNANSWERED_MAX) {
      await notes.until(() => operation.isOver || isHolding() || notes.isSame, limitMs);
      if (isHolding()) await notes.until(() => operation.isOver, BRIEF_MS);
    }
    if (!operation.isOk && ++this.unanswered === 1 && !notes.isSame) notes.miss(`the answer to a ${input.op}`);
    operation.isOver = true;
    this.open.delete(id);
  }

  /** Gives the open operations a moment, and repeats none of them afterwards. */
  async end(): Promise<void> {
    const open = [...this.open.values()];
    await this.cluster.notes.until(() => open.every(({ isOver }) => isOver), BRIEF_MS);
    for (const operation of open) operation.isOver = true;
  }

  private isStarting(node: RealNode): boolean {
    return node.isRunning && node.failures === 0 && nowMs() - node.startedMs < this.cluster.patienceMs;
  }

  private async perform(operation: Operation, input: WorkloadInput): Promise<Attempt> {
    const { requests, notes } = this.cluster;
    const { client, node: part, isAnswered } = operation.step;
    let attempt = await this.attempt(client, this.roles.nodeOf(part), input);
    for (let nth = 0; isAnswered && !isOk(attempt); nth++) {
      await sleep(RETRY_MS);
      const again = operation.isOver ? undefined : requests.repeated(input);
      if (again === undefined) break;
      const own = this.roles.nodeOf(part);
      // What a read returns may depend on its node, so that gets the time to start.
      const mayMove =
        requests.isWrite(input) ||
        (['get', 'list', 'read', 'query', 'receive'].includes(input.op) && nth > 1 && !this.isStarting(own));
      notes.add('requests were repeated until they had an answer');
      attempt = await this.attempt(client, mayMove ? this.cluster.anyNode(nth) : own, again);
    }
    return attempt;
  }

  private async attempt(client: string, node: RealNode, input: WorkloadInput): Promise<Attempt> {
    const { clients, requests, states } = this.cluster;
    if (input.op === 'action') {
      const action = { ...input, ...(input.via !== undefined && { via: this.roles.nodeOf(input.via).name }) };
      return states.duringAction(input.name, node, () => clients.send(client, node.name, action));
    }
    const attempt = await clients.send(client, node.name, input);
    requests.onOutcome(attempt);
    return attempt;
  }
}
