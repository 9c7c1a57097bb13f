/**
 * What the nodes that keep their disks must still have when a majority is lost. No answer of the workload has a place in
 * the log, so the commit numbers decide. An acknowledged write is committed on some node. If the highest commit number of
 * all voters was then no higher than the one that a survivor has reached, that survivor has committed the write.
 */
import type { Engine } from '../../engine/engine.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import type { Loss } from '../history/restored-history.ts';
import { REPLACED } from '../members/lost-nodes.ts';
import type { Cluster } from '../run/cluster.ts';
import { seconds } from './approved-loss.ts';

/** Writes between two readings cannot be placed, so the states are read this many times as often as usual. */
const HASTE = 4;
/** A node may answer a write a moment before its state shows the commit. */
const REPORT_US: Us = 50 * MS;
/** Without commit numbers, a node that no fault has hit is taken to lag by less than this. */
const LAG_US: Us = 2 * SECOND;

/** No write that was acknowledged before `atUs` lies beyond `committed`. */
interface Bound {
  readonly atUs: Us;
  readonly committed: number;
}

const namesOf = (nodes: Iterable<Machine>): string => [...nodes].map(({ name }) => name).join(' ');

export class Survivors {
  /** For the operator's shells. They are set at the first step after a machine was replaced. */
  variables: Readonly<Record<string, string>> = {};
  /** A sentence for the result, about what the survivors had to keep. */
  readonly notes: string[] = [];
  private readonly engine: Engine;
  private readonly cluster: Cluster;
  private readonly bounds: Bound[] = [];
  private readonly commits = new Map<Machine, number>();
  /** The hosts of all faults so far, which may have made them lag. */
  private readonly hit = new Set<number>();
  private lostUs: Us | undefined;
  private isRecovering = false;

  constructor(engine: Engine, cluster: Cluster) {
    this.engine = engine;
    this.cluster = cluster;
    engine.nemesis.fireListeners.push(({ kind }, hosts) => {
      for (const host of hosts) this.hit.add(host);
      if (kind !== REPLACED) return;
      if (cluster.states !== undefined) cluster.states.haste = 1;
      this.lostUs = engine.world.nowUs;
    });
  }

  /** To be called often. */
  observe(): void {
    const { states, members } = this.cluster;
    const { world, plan } = this.engine;
    if (states === undefined || this.isRecovering) return;
    for (const node of members.quorumGroup) {
      const commit = states.current.get(node.name)?.commit_number;
      if (commit !== undefined) this.commits.set(node, commit);
    }
    if (!plan.loss?.unreplicated || this.lostUs !== undefined) return;
    states.haste = HASTE;
    if (members.voters.some(({ name }) => states.current.get(name)?.commit_number === undefined)) return;
    const askedUs = Math.min(...members.voters.map(({ name }) => states.askedUs.get(name) ?? world.nowUs));
    this.bounds.push({ atUs: askedUs - REPORT_US, committed: states.committed });
  }

  /** From here on the history is checked without the writes that only the lost nodes had. */
  onStep(): void {
    const { lost, clients, states, members } = this.cluster;
    if (this.lostUs === undefined || this.isRecovering) return;
    this.isRecovering = true;
    const wasHit = ({ id }: Machine): number => Number(this.hit.has(id));
    const ranked = lost.survivors.sort(
      (one, other) => this.commitOf(other) - this.commitOf(one) || wasHit(one) - wasHit(other),
    );
    this.variables = { LOST: namesOf(lost.all), SURVIVOR: namesOf(ranked.slice(0, 1)), SURVIVORS: namesOf(ranked) };
    if (!this.engine.plan.loss?.unreplicated) return;
    // The new cluster may use terms and places in the log again that only the lost nodes knew.
    states?.forgetTerms();
    const [best] = ranked;
    if (best !== undefined && members.serving.some((node) => lost.all.has(node)))
      clients?.giveUp(this.lossBeside(best, this.lostUs));
  }

  private commitOf(node: Machine): number {
    return this.commits.get(node) ?? -1;
  }

  private lossBeside(best: Machine, lostUs: Us): Loss {
    const committed = this.commitOf(best);
    const proven = this.bounds.findLast((bound) => bound.committed <= committed);
    const fromUs = Math.max(0, proven?.atUs ?? this.engine.nemesis.firstFiredUs - LAG_US);
    const writes = this.cluster.clients?.writes ?? [];
    const kept = writes.filter(({ returnUs }) => returnUs !== null && returnUs < fromUs).length;
    const ground =
      proven === undefined
        ? `No commit numbers show what ${best.name} had, so it was taken to have`
        : `${best.name} had committed up to ${committed}, and so had to keep`;
    this.notes.push(
      `${ground} the ${kept} writes that were acknowledged before ${seconds(fromUs)}. ` +
        `The ${writes.length - kept} from then until the loss at ${seconds(lostUs)} were allowed to be gone.`,
    );
    if (kept === 0)
      this.engine.doubt ||= 'no write is known to have reached a survivor, so the recovery had nothing to keep';
    return { fromUs, incidentUs: lostUs, untilUs: lostUs };
  }
}
