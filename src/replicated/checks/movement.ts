/** Every rule holds for a position that stands still, so it would turn its rules off in silence. */
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { READY } from '../../system/definition/cluster.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import { shownDigest } from '../states/digests.ts';
import { hasMoved, matchName, type Position, positionsOf } from '../states/positions.ts';
import { NOT_APPLIED } from './applied.ts';
import type { ClusterCheck, Monitor } from './context.ts';
import { LastStates } from './last-states.ts';
import { NO_PROGRESS } from './progress.ts';

/** The time in which a position follows a write without a further one, in most systems. */
const FOLLOW_US: Us = SECOND;
const MOVES = 'positions move';

export const MOVEMENT: ClusterCheck = {
  meaning: 'At the end, each position that a member reports has moved with the acknowledged writes.',
  failures: [{ site: MOVES, switch: 'properties' }],
  monitor: (run, cluster) => cluster.states && new Movement(run, cluster, cluster.states),
};

interface Held {
  readonly node: Machine;
  readonly name: string;
  readonly value: Position[1];
}

class Movement extends LastStates implements Monitor {
  /**
   * A position may follow a write late, or only with the next ones. So one that has not followed the last write gets
   * further writes. If it still stands, either the node or its report is wrong, and the run cannot tell which.
   */
  onLastStates(): void {
    const { engine, definition } = this.run;
    const { clients, demands } = this.cluster;
    const sinceUs = clients?.writes.at(-1)?.callUs;
    if (clients === undefined || sinceUs === undefined || this.cluster.mayBeUnavailable) return;
    if (definition.groups !== undefined) {
      checksIn(engine.world).leftOut('rule', MOVES, 'the writes of a system with groups may go to other logs');
      return;
    }
    for (const { node } of this.positions(clients)) this.states.invariants.compared(node, MOVES);
    const unmoved = (): Held[] =>
      this.positions(clients).filter(
        ({ node, name }) => !this.states.positions.hasMovedSince(node.name, name, sinceUs),
      );
    if (demands.wait(() => unmoved().length === 0, Math.min(FOLLOW_US, engine.subject.restUsMax))) return;
    const [suspects, written] = [unmoved(), clients.writes.length];
    const standing = (): Held | undefined =>
      this.positions(clients).find(({ node, name, value }) =>
        suspects.some((was) => was.node === node && was.name === name && !hasMoved(was.value, value)),
      );
    clients.isWorking = true;
    const still = demands.wait(() => standing() === undefined) ? undefined : standing();
    demands.rest();
    if (still === undefined || !engine.running) return;
    if (clients.writes.length === written) demands.write(NO_PROGRESS.site);
    const how =
      still.name === 'log_terms' && still.value === 0 ? 'stay empty' : `stays at ${shownDigest(String(still.value))}`;
    const remedy = `report it whenever it changes, or set properties: { '${MOVES}': false }`;
    engine.doubt ||= `the ${still.name} of ${still.node.name} ${how} while writes are acknowledged, so its rules check nothing; ${remedy}`;
  }

  /** Those that every acknowledged write must move. The data of a lock comes back to what it was. */
  private positions({ workload }: WorkloadClients): Held[] {
    const { reports, states } = this;
    const { members } = this.cluster;
    const voters = reports.flatMap(({ node }) => (members.voters.includes(node) ? node.name : []));
    const exempt = [
      ...(states.invariants.isOn(NOT_APPLIED.site) ? [] : ['applied_number', 'digest']),
      ...(states.invariants.isOn(READY.digest) && kindOf(workload).hasData ? [] : ['digest']),
    ];
    return reports.flatMap((report) =>
      positionsOf(report, voters)
        .filter(([name]) => !exempt.includes(name) && name !== matchName(report.node.name))
        .map(([name, value]) => ({ node: report.node, name, value })),
    );
  }
}
