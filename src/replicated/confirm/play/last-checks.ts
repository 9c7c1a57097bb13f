/**
 * The end of a real run. It makes the main checks of src/replicated/ending in their order, under their names, and with the
 * same time for each. Those cannot be used as they are, because they wait by advancing the simulated time.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Attempt, isOk, type WorkloadInput } from '../../../engine/histories/workloads/attempt.ts';
import { difference } from '../../../engine/histories/workloads/replicas.ts';
import { markFinal } from '../../ending/check.ts';
import { STALLS } from '../expected.ts';
import type { Cluster } from './cluster.ts';
import type { RealNode } from './node.ts';
import { nowMs } from './notes.ts';

const PAUSE_MS = 200;
/** A node that fails so often in a row, with all faults over, stays down. */
const FAILURES_MAX = 5;

/** A check that has not passed yet. If its time runs out, `lacking` become final, so that the checker can name the loss. */
interface Open {
  readonly site: string;
  readonly text: string;
  readonly lacking?: readonly Attempt[];
}

export class LastChecks {
  private readonly cluster: Cluster;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  /** The first check that fails ends them. */
  async run(): Promise<void> {
    const { clients, states } = this.cluster;
    let committed: number | undefined;
    const converge = async (): Promise<Open | undefined> => {
      if (states.disagreement(-1) === '')
        committed ??= Math.max(...states.quorumGroup.map((node) => states.of(node)?.commit_number ?? -1));
      const text = states.disagreement(committed ?? -1);
      return text === '' ? undefined : { site: STALLS.converge, text };
    };
    const checks = [
      // The one key of a register must be read before a write hides its value.
      ...(clients.workload.kind === 'register' ? [() => this.read()] : []),
      (nth: number) => this.write(nth),
      converge,
      () => this.read(),
      ...(clients.workload.dump ? [() => this.dump()] : []),
      async () => this.downtime(),
    ];
    for (const check of checks) if (!(await this.demand(check))) return;
  }

  private async demand(check: (nth: number) => Promise<Open | undefined>): Promise<boolean> {
    const { clients, definition, notes, patienceMs } = this.cluster;
    const endMs = nowMs() + Math.max(definition.timeoutMs, patienceMs);
    for (let nth = 0; !notes.isSame; nth++) {
      const isLast = nowMs() >= endMs;
      const down = this.members.find(({ failures, hasFailedForGood }) => failures >= FAILURES_MAX || hasFailedForGood);
      const open = down === undefined ? await check(nth) : this.downtimeOf(down);
      if (open === undefined) return clients.check();
      if (isLast || down !== undefined) {
        markFinal(open.lacking ?? []);
        if (clients.check() || down !== undefined) notes.fail(open.site, open.text);
        return false;
      }
      if (open.lacking !== undefined && !clients.check()) return false;
      await sleep(Math.min(5, nth + 1) * PAUSE_MS);
    }
    return false;
  }

  private get members(): RealNode[] {
    const { nodes, states } = this.cluster;
    return nodes.filter((node) => states.isMember(node));
  }

  private send(node: RealNode, input: WorkloadInput): Promise<Attempt> {
    const { clients } = this.cluster;
    return clients.send(clients.names[0]!, node.name, input);
  }

  private downtimeOf({ name, lastLine }: RealNode): Open {
    return { site: STALLS.down, text: `${name} does not stay up, and has printed: ${lastLine}` };
  }

  private downtime(): Open | undefined {
    const down = this.members.find((node) => !node.isRunning && !this.cluster.states.isPassive(node));
    return down && { site: STALLS.member, text: `${down.name} is down` };
  }

  private async write(nth: number): Promise<Open | undefined> {
    const { clients, requests } = this.cluster;
    if (isOk(await this.send(this.cluster.anyNode(nth), requests.write()))) return undefined;
    return { site: STALLS.write, text: `no write has succeeded; the last error was that of ${clients.lastError}` };
  }

  /** Some node must return all data, and none may return less. If several voters serve, all must. */
  private async read(): Promise<Open | undefined> {
    const { clients, states } = this.cluster;
    const asked = states.asked.filter((node) => states.isMember(node));
    const readings = await Promise.all(asked.map((node) => this.readAll(node)));
    const lacking = readings.find((reads) => reads.every(isOk) && !clients.passesAsFinal(reads));
    if (lacking !== undefined) return { site: STALLS.read, text: 'a node lacks data', lacking };
    const serving = asked.filter((_, at) => readings[at]!.every(isOk));
    if (serving.length === 0) return { site: STALLS.read, text: `no node returns its data: ${clients.lastError}` };
    const silent = asked.find((node) => states.isVoter(node) && !serving.includes(node));
    if (silent === undefined || serving.length === 1) return undefined;
    return { site: STALLS.member, text: `${silent.name} serves no client, although other nodes do` };
  }

  private async readAll(node: RealNode): Promise<Attempt[]> {
    const steps = this.cluster.requests.readAll();
    let next = steps.next();
    while (!next.done) next = steps.next(await this.send(node, next.value as WorkloadInput));
    return next.value;
  }

  private async dump(): Promise<Open | undefined> {
    const { clients, states } = this.cluster;
    const due = states.asked.filter((node) => states.isMember(node) && !states.isPassive(node));
    const dumps = await Promise.all(due.map((node) => this.send(node, { op: 'dump' })));
    if (!dumps.every(isOk)) return { site: STALLS.read, text: `a node returns no dump: ${clients.lastError}` };
    if (dumps.some((each) => difference(dumps[0]!, each) !== null))
      return { site: STALLS.read, text: 'the dumps differ', lacking: dumps };
    markFinal(dumps);
    return undefined;
  }
}
