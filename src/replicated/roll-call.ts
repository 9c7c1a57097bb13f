/** After the faults, each node must answer a client. A quorum that works would otherwise hide a dead node. */

import type { Machine } from '../sim/host/machine.ts';
import { MS, type Us } from '../sim/time.ts';
import type { Kernel } from '../supervisor/kernel.ts';
import type { ClusterRun } from '../system/run/replication.ts';
import type { NodeStates } from './states.ts';

const FIRST_PAUSE_US = 250 * MS;
/** How client libraries say that they have not reached the node at all. */
const UNREACHED =
  /ECONNREFUSED|EHOSTUNREACH|connection refused|(could not|cannot|failed to) connect|no answer in|time[d ]*out|deadline.exceeded/i;

/** How the latest operation on a node has ended. */
export interface Reply {
  readonly callUs: Us;
  /** '' for a success. */
  readonly error: string;
}

interface Callers {
  readonly replies: ReadonlyMap<Machine, Reply>;
  readonly isIdle: boolean;
  ask(node: Machine): void;
}

/** An exit with 0 is no failure of a service, and by default no restart follows it. */
function hasExited({ process }: Machine): boolean {
  const units = (process as Partial<Kernel> | null)?.units ?? [];
  return units.length > 0 && units.every(({ exitCode }) => exitCode === 0);
}

export class RollCall {
  private readonly run: ClusterRun;
  private readonly clients: Callers;
  private readonly states: NodeStates | undefined;

  constructor(run: ClusterRun, clients: Callers, states: NodeStates | undefined) {
    this.run = run;
    this.clients = clients;
    this.states = states;
  }

  /** Returns the arguments of a finding, unless all nodes answer in time. Mostly they have since `sinceUs`, and none is asked. */
  missing(members: readonly Machine[], sinceUs: Us): Record<string, string> | undefined {
    const { clients, run } = this;
    const { engine, definition } = run;
    const nodes = members.filter(({ name }) => !definition.passive?.includes(name));
    const untilUs = engine.world.nowUs + engine.subject.restUsMax;
    for (let pauseUs = 0; engine.running; pauseUs = 2 * pauseUs + FIRST_PAUSE_US) {
      const missing = this.firstMissing(nodes, sinceUs);
      if (missing === undefined || engine.world.nowUs >= untilUs) return missing;
      engine.advance(Math.min(untilUs, engine.world.nowUs + pauseUs));
      for (const node of nodes) clients.ask(node);
      run.waitFor(() => clients.isIdle, engine.world.nowUs + engine.subject.restUsMax);
    }
    return undefined;
  }

  private firstMissing(nodes: readonly Machine[], sinceUs: Us): Record<string, string> | undefined {
    const errorOf = (node: Machine): string | undefined => {
      const reply = this.clients.replies.get(node);
      return reply !== undefined && reply.callUs >= sinceUs ? reply.error : undefined;
    };
    // Where only the leader serves, a refusal is an answer. Where a follower does too, all must.
    const followersServe = nodes.filter((node) => errorOf(node) === '').length > 1;
    for (const node of nodes) {
      const last = errorOf(node);
      // A client library may have got its answer from another node.
      const pending = this.run.engine.subject.pending([node.id]) || this.lackOf(node, last, followersServe);
      if (pending !== '') return { on: node.name, pending, ...(last && { last }) };
    }
    return undefined;
  }

  private lackOf(node: Machine, error: string | undefined, followersServe: boolean): string {
    const { states } = this;
    if (hasExited(node)) return `${node.name} has exited`;
    if (error === '' || states?.isLearner(node)) return '';
    const isThere = states?.current.has(node.name) || (error !== undefined && !UNREACHED.test(error));
    if (!isThere) return `${node.name} answers no client`;
    return followersServe ? `${node.name} serves no client, although other nodes do` : '';
  }
}
