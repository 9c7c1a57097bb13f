/**
 * The end of a real run. It makes the checks of src/replicated/checks/table.ts that real processes allow. The loop of the
 * simulation waits by advancing its time, so a simpler one is here.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Attempt, WorkloadInput } from '../../../engine/histories/workloads/attempt.ts';
import { kindOf } from '../../../engine/histories/workloads/kind-table.ts';
import { broken } from '../../../sim/invariant.ts';
import { isOpen, markFinal, type Open } from '../../checks/check.ts';
import type { RealCheck, RealRun } from '../../checks/context.ts';
import { CONVERGENCE } from '../../checks/convergence.ts';
import { DATA } from '../../checks/data.ts';
import { NO_PROGRESS, NOT_HEALTHY, noWrite, PROGRESS } from '../../checks/progress.ts';
import { attemptsOf, type StateCheck } from '../../checks/state-check.ts';
import { CLUSTER_CHECKS, checksAt, isOfStates, isOn } from '../../checks/table.ts';
import type { Cluster } from './cluster.ts';
import type { RealNode } from './node.ts';
import { nowMs } from './notes.ts';
import { asMachine } from './states.ts';

const PAUSE_MS = 200;
/** A node that fails so often in a row, with all faults over, stays down. */
const FAILURES_MAX = 5;

type Attempting = (nth: number) => Promise<Open | undefined> | Open | undefined;

export class LastChecks {
  private readonly cluster: Cluster;
  private readonly real: RealRun;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.real = realRunOf(cluster);
  }

  /** The first check that fails ends them. */
  async run(): Promise<void> {
    const { requests, definition } = this.cluster;
    // A write must not hide a value that is lost.
    const first = [...(requests.overwrites ? [DATA] : []), PROGRESS, CONVERGENCE];
    const others = [...checksAt('end'), ...checksAt('last'), ...CLUSTER_CHECKS];
    for (const check of [...first, ...others.filter((each) => each !== PROGRESS && each !== CONVERGENCE)]) {
      const attempt = isOn(check, definition) ? this.attemptOf(check) : undefined;
      if (attempt !== undefined && !(await this.demand(attempt))) return;
    }
  }

  private attemptOf(check: StateCheck | RealCheck): Attempting | undefined {
    const { states } = this.cluster;
    if (!isOfStates(check)) return check.real?.bind(check, this.real);
    if (!states.areReadable) return undefined;
    const attempts = attemptsOf(check, states, states);
    const open = (): Open | undefined => [...attempts.attempt(attempts.nodes, false).values()].find(isOpen);
    return async (nth) => (open() && check.followsWrites && (await PROGRESS.real?.(this.real, nth))) || open();
  }

  private async demand(check: Attempting): Promise<boolean> {
    const { clients, definition, notes, patienceMs } = this.cluster;
    const { hiddenMs = 0 } = kindOf(clients.workload);
    const endMs = nowMs() + Math.max(definition.timeoutMs, patienceMs) + hiddenMs;
    for (let nth = 0; !notes.isSame; nth++) {
      const isLast = nowMs() >= endMs;
      // A program that starts slowly does not fail as often in this time.
      const down = membersOf(this.cluster).find((node) => node.keepsFailing(isLast ? 2 : FAILURES_MAX));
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
    const { pending = site === NO_PROGRESS.site ? noWrite(last) : `no node returns its data: ${last}` } = args;
    const isOfScenario = notes.expected.site === NOT_HEALTHY.site;
    notes.fail(
      { property: 'INV-RECOVERS', ...(isOfScenario ? { site: NOT_HEALTHY.site, args: { pending } } : { site, args }) },
      pending,
    );
  }

  private staysDown({ name, downtime }: RealNode): void {
    const { lastWords, linesAround: [cause] = [] } = downtime.args;
    const words = cause === undefined ? lastWords : `${lastWords}, beside: ${cause}`;
    this.cluster.notes.fail(downtime, `${name} does not stay up, and has printed: ${words}`);
  }
}

const membersOf = ({ nodes, states }: Cluster): RealNode[] => nodes.filter((node) => states.isMember(node));

function realRunOf(cluster: Cluster): RealRun {
  const { clients, requests, states, notes } = cluster;
  const send = ({ name }: { readonly name: string }, input: WorkloadInput): Promise<Attempt> =>
    clients.send(clients.names[0]!, name, input);
  return {
    clients,
    states,
    expectedSite: notes.expected.site,
    send,
    asked: () => states.asked.filter((node) => states.isMember(node)).map(asMachine),
    down: () => membersOf(cluster).flatMap((node) => (node.isRunning ? [] : asMachine(node))),
    write: (nth) => send(cluster.anyNode(nth), requests.write()),
    repeat: (node, input) => send(node, requests.repeated(input) ?? broken('a write cannot be repeated')),
    isWrite: (input) => requests.isWrite(input),
    async readAll(node) {
      const steps = requests.readAll();
      let next = steps.next();
      while (!next.done) next = steps.next(await send(node, next.value as WorkloadInput));
      return next.value;
    },
  };
}
