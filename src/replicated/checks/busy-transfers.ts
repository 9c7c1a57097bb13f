/**
 * A leader that goes on taking writes during a transfer leaves its successor with an outdated log, and so deposes itself
 * in vain. That needs a write within a few milliseconds, so this check makes its own transfers while all clients write.
 */
import { leaveNote } from '../../engine/narrator.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { stream } from '../../sim/random.ts';
import type { Us } from '../../sim/time.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { Client } from '../clients/client.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { Steps } from '../workloads/script.ts';
import { ActionTries } from './action-tries.ts';
import type { Failure } from './check.ts';
import type { CheckedCluster, ClusterCheck, Monitor } from './context.ts';
import { hintOf } from './switches.ts';

/** It costs several elections, so most runs make it only with two voters. The successor then needs the old leader's own vote. */
const RUNS_ONE_IN = 3;
const MISSES = 3;
/** So many transfers in a row that take effect end the check. Each miss asks for as many more. */
const HITS = 3;
/** An action that only lets the leader step down would hardly elect so many random followers in a row. */
const HITS_AT_REST = 12;
/** Each client sends so many further writes after the answer, which may come before the transfer is done. */
const LATE_WRITES = 3;

const FAILS_UNDER_WRITES: Failure = {
  site: 'transfers work under writes',
  words: `the action {action} succeeded ${MISSES} times while clients wrote, but another node was elected, although it worked ${HITS_AT_REST} times without writes`,
  switch: 'properties',
  ignoresLag: true,
};

export const BUSY_TRANSFERS: ClusterCheck = {
  meaning:
    'A transfer that always takes effect in an idle cluster does not keep electing another node while clients write.',
  failures: [FAILS_UNDER_WRITES],
  monitor(run, cluster) {
    const { world } = run.engine;
    const { clients } = cluster;
    const tries = ActionTries.of(run, cluster);
    if (!tries?.transfers.length || !clients?.workload.burstMax) return undefined;
    checksIn(world).leftOut('recovery', FAILS_UNDER_WRITES.site, 'no run had an occasion');
    return new BusyTransfers(run, cluster, tries, clients);
  },
};

/** With `void`, the action has failed or was followed by no election, which is the matter of other checks. */
type Outcome = 'hit' | 'miss' | 'void';

class BusyTransfers implements Monitor {
  private readonly run: ClusterRun;
  private readonly cluster: CheckedCluster;
  private readonly tries: ActionTries;
  private readonly clients: WorkloadClients;
  private readonly winners: number[] = [];
  private isDone = false;

  constructor(run: ClusterRun, cluster: CheckedCluster, tries: ActionTries, clients: WorkloadClients) {
    this.run = run;
    this.cluster = cluster;
    this.tries = tries;
    this.clients = clients;
  }

  onElection(host: number): void {
    this.winners.push(host);
  }

  onServing(isHit: () => boolean): void {
    const { engine } = this.run;
    const { operator, transfers } = this.tries;
    const name = operator.calls.findLast((each) => transfers.includes(each.name) && each.hasSucceeded)?.name;
    if (name === undefined || this.isDone || !this.tries.isPossible || this.successors.length === 0) return;
    const isChosen = stream(engine.plan.seed, FAILS_UNDER_WRITES.site).chance(1, RUNS_ONE_IN);
    if (!isChosen && this.cluster.members.voters.length > 2) return;
    this.isDone = true;
    leaveNote(engine.world, 'phase', `repeats the action ${name} while all clients write`);
    const fromUs = engine.world.nowUs;
    if (this.keepsMissing(name, isHit) && this.worksAtRest(name, isHit)) this.report(name, fromUs);
    this.cluster.demands.rest();
  }

  private get followers(): Machine[] {
    const { members, states } = this.cluster;
    if (members.electorates.length > 1) return [];
    return members.voters.filter((node) => node.id !== states?.leader && !members.isPassive(node));
  }

  /** A node that has never led may be one that must not. */
  private get successors(): Machine[] {
    return this.followers.filter(({ id }) => this.winners.includes(id));
  }

  private keepsMissing(name: string, isHit: () => boolean): boolean {
    for (let [hits, misses] = [0, 0]; misses < MISSES;) {
      const outcome = this.transfer(name, this.successors[0], true, isHit);
      if (outcome === 'void') return false;
      checksIn(this.run.engine.world).compared('recovery', FAILS_UNDER_WRITES.site, { operation: name });
      [hits, misses] = outcome === 'hit' ? [hits + 1, misses] : [0, misses + 1];
      if (hits === HITS * (1 + misses)) return false;
    }
    return true;
  }

  private worksAtRest(name: string, isHit: () => boolean): boolean {
    const draw = stream(this.run.engine.plan.seed, 'transfers at rest');
    for (let hits = 0; hits < HITS_AT_REST; hits++) {
      const [node] = draw.shuffle(this.followers);
      if (this.transfer(name, node, false, isHit) !== 'hit') return false;
    }
    return true;
  }

  /** Leaves all members with the same log. */
  private transfer(name: string, node: Machine | undefined, isBusy: boolean, isHit: () => boolean): Outcome {
    const { engine } = this.run;
    const { demands, states } = this.cluster;
    const isOpen = (): boolean => engine.running && !isHit();
    demands.rest();
    const leader = engine.world.machines[states?.leader ?? -1];
    if (leader === undefined || node === undefined || !isOpen()) return 'void';
    const elections = this.winners.length;
    const stopWrites = isBusy ? this.beginWrites(leader, isHit) : undefined;
    const hasSucceeded = this.tries.call(name, node, isHit)?.hasSucceeded === true;
    stopWrites?.();
    if (hasSucceeded) demands.wait(() => isHit() || this.winners.length > elections, engine.recoveries.usualUs);
    const winners = this.winners.slice(elections);
    if (isOpen()) this.cluster.catchUp(isHit);
    if (!hasSucceeded || winners.length === 0 || !isOpen()) return 'void';
    return winners.includes(node.id) ? 'hit' : 'miss';
  }

  /** The clients begin with the next action. The result ends their writes. */
  private beginWrites(leader: Machine, isHit: () => boolean): () => void {
    const { active, script, workload } = this.clients;
    const asked = this.cluster.members.asked.includes(leader) ? leader : undefined;
    const { calls } = this.tries.operator;
    const before = calls.length;
    let [ready, left] = [0, workload.burstMax];
    function* keepWriting(client: Client): Steps {
      ready++;
      while (calls.length === before && left > 0) yield 1;
      while (left-- > 0) {
        client.node = asked ?? client.node;
        yield* script.write(client.draw);
      }
    }
    for (const client of active) client.tasks.push(keepWriting(client));
    this.cluster.demands.wait(() => isHit() || ready === active.length, this.run.engine.recoveries.usualUs);
    return () => {
      left = calls.length === before ? 0 : Math.min(left, LATE_WRITES * active.length);
    };
  }

  private report(name: string, fromUs: Us): void {
    const on = this.tries.operator.calls.at(-1)?.node.name;
    const waitedUs = this.run.engine.world.nowUs - fromUs;
    this.cluster.demands.stall(FAILS_UNDER_WRITES.site, { on, action: name, waitedUs, ...hintOf(FAILS_UNDER_WRITES) });
  }
}
