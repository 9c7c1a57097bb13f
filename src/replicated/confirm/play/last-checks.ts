/**
 * The end of a real run. The checks of states, voters and dumps are those of src/replicated/checks, and so are the words
 * of all findings. Its loop waits by advancing the simulated time, and its check of the data asks the simulated packets
 * who has answered, so those two are here in a simpler form.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Attempt, isOk, type WorkloadInput } from '../../../engine/histories/workloads/attempt.ts';
import { kindOf } from '../../../engine/histories/workloads/kind-table.ts';
import { READY } from '../../../system/definition/cluster.ts';
import {
  type Check,
  isOpen,
  markFinal,
  noWrite,
  type Open,
  REFUSING,
  rejectsWrites,
  stalledWrite,
  UNHEARD,
  unanswered,
  unread,
} from '../../checks/check.ts';
import { judgeDumps, stateCheck } from '../../checks/dumps.ts';
import { votersCheck } from '../../checks/voters.ts';
import { kindOfWrite, ServingPattern } from '../../clients/serving-pattern.ts';
import { ANY_STALL, NO_PROGRESS, OF_WRITES } from '../expected.ts';
import type { Cluster } from './cluster.ts';
import type { RealNode } from './node.ts';
import { nowMs } from './notes.ts';
import { asMachine } from './states.ts';

const PAUSE_MS = 200;
/** A node that fails so often in a row, with all faults over, stays down. */
const FAILURES_MAX = 5;

type Attempting = (nth: number) => Promise<Open | undefined> | Open | undefined;

const openOf = (check: Check): Open | undefined => [...check.attempt(check.nodes, false).values()].find(isOpen);

export class LastChecks {
  private readonly cluster: Cluster;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  /** The first check that fails ends them. */
  async run(): Promise<void> {
    const { clients, requests, states, definition, notes } = this.cluster;
    const [ofStates, ofVoters] = [stateCheck(states, states), votersCheck(states, states)];
    const checks: (Attempting | false)[] = [
      // A write must not hide a value that is lost.
      requests.overwrites && (() => this.read()),
      (nth) => this.write(nth),
      () => openOf(ofStates),
      clients.workload.dump === true && kindOf(clients.workload).readsConsume === true && (() => this.dump()),
      () => this.read(),
      clients.workload.dump === true && (() => this.dump()),
      () => this.downtime(),
      // A follower may hear only with the next write that a change of the members is committed.
      definition.properties?.[READY.voters] !== false &&
        (async (nth) => (ofVoters.isMet!() ? undefined : ((await this.write(nth)) ?? openOf(ofVoters)))),
      OF_WRITES.includes(notes.expected.site) && (() => this.writeThroughEach()),
    ];
    for (const check of checks) if (check && !(await this.demand(check))) return;
  }

  private async demand(check: Attempting): Promise<boolean> {
    const { clients, definition, notes, patienceMs } = this.cluster;
    const { hiddenMs = 0 } = kindOf(clients.workload);
    const endMs = nowMs() + Math.max(definition.timeoutMs, patienceMs) + hiddenMs;
    for (let nth = 0; !notes.isSame; nth++) {
      const isLast = nowMs() >= endMs;
      // A program that starts slowly does not fail as often in this time.
      const down = this.members.find((node) => node.keepsFailing(isLast ? 2 : FAILURES_MAX));
      if (down !== undefined) {
        clients.check();
        this.staysDown(down);
        return false;
      }
      const open = await check(nth);
      if (open === undefined) return clients.check();
      if (isLast) {
        markFinal(open.lacking ?? []);
        if (clients.check()) this.stall(open);
        return false;
      }
      if (open.lacking !== undefined && !clients.check()) return false;
      await sleep(Math.min(5, nth + 1) * PAUSE_MS);
    }
    return false;
  }

  private stall({ site, args }: Open): void {
    const { notes } = this.cluster;
    const last = String(args.last);
    const { pending = site === NO_PROGRESS ? noWrite(last) : `no node returns its data: ${last}` } = args;
    const isOfScenario = notes.expected.site === ANY_STALL;
    notes.fail(
      { property: 'INV-RECOVERS', ...(isOfScenario ? { site: ANY_STALL, args: { pending } } : { site, args }) },
      pending,
    );
  }

  private staysDown({ name, downtime }: RealNode): void {
    const { lastWords, linesAround: [cause] = [] } = downtime.args;
    const words = cause === undefined ? lastWords : `${lastWords}, beside: ${cause}`;
    this.cluster.notes.fail(downtime, `${name} does not stay up, and has printed: ${words}`);
  }

  private get members(): RealNode[] {
    const { nodes, states } = this.cluster;
    return nodes.filter((node) => states.isMember(node));
  }

  private send(node: RealNode, input: WorkloadInput): Promise<Attempt> {
    const { clients } = this.cluster;
    return clients.send(clients.names[0]!, node.name, input);
  }

  private downtime(): Open | undefined {
    const down = this.members.find((node) => !node.isRunning && !this.cluster.states.isPassive(node));
    return down && unanswered(asMachine(down), `${down.name} has exited`);
  }

  private async write(nth: number): Promise<Open | undefined> {
    const { clients, requests } = this.cluster;
    if (isOk(await this.send(this.cluster.anyNode(nth), requests.write()))) return undefined;
    return { site: NO_PROGRESS, args: { last: clients.lastError } };
  }

  /** Repeats the latest write of each kind through each voter. Followers may reject those that they have never served. */
  private async writeThroughEach(): Promise<Open | undefined> {
    const { clients, requests, states } = this.cluster;
    const voters = states.asked.filter((node) => states.isMember(node) && states.isVoter(node));
    const pattern = new ServingPattern([], clients.history);
    const writes = clients.history.filter(({ input }) => requests.isWrite(input) && input.op !== 'fill');
    for (const write of new Map(writes.map((each) => [kindOfWrite(each), each])).values()) {
      const failing: RealNode[] = [];
      for (const node of voters) if (!isOk(await this.send(node, requests.repeated(write.input)!))) failing.push(node);
      const served = voters.length - failing.length;
      if (served === 0) return stalledWrite(write.input, clients.lastError);
      if (failing.length > 0 && (served > 1 || pattern.followersWrite(write)))
        return rejectsWrites(failing[0]!, write.input, clients.lastError);
    }
    return undefined;
  }

  /** Some node must return all data, and none may return less. If several voters serve, all must. */
  private async read(): Promise<Open | undefined> {
    const { clients, states } = this.cluster;
    const asked = states.asked.filter((node) => states.isMember(node));
    const readings = await Promise.all(asked.map((node) => this.readAll(node)));
    const lacking = readings.find((reads) => reads.every(isOk) && !clients.passesAsFinal(reads));
    const serving = asked.filter((_, at) => readings[at]!.every(isOk));
    if (lacking !== undefined || serving.length === 0) return unread(clients.lastError, lacking);
    const silent = asked.find((node) => states.isVoter(node) && !serving.includes(node));
    if (silent === undefined || serving.length === 1) return undefined;
    return unanswered(asMachine(silent), `${silent.name} ${states.of(silent) ? REFUSING : UNHEARD}`);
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
    return judgeDumps(dumps.filter(isOk), due.length, clients);
  }
}
