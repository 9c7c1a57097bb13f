import { MS } from '../../../sim/time.ts';
import { NOBODY } from '../../raft/entry.ts';
import type { Answer } from '../cluster.ts';
import { nodeName, nodeOf } from '../config.ts';
import type { Replica } from '../server/replica.ts';
import { type Exchange, failure, field, json, NO_ROUTE, raftAddress, roleOf, toLeader } from './exchange.ts';

/** `/cluster/...`; null where the answer comes later. */
export function serveCluster(exchange: Exchange, replica: Replica): Answer | null {
  const { method, path } = exchange.request;
  switch (`${method} ${path}`) {
    case 'GET /cluster/nodes': {
      const nodes = nodesOf(replica);
      return json(200, { nodes, count: nodes.length });
    }
    case 'GET /cluster/leader':
      return json(200, roleOf(exchange));
    case 'POST /cluster/join':
      return replica.raft.leader === null ? toLeader(exchange) : join(exchange, replica);
    case 'POST /cluster/remove':
      return replica.raft.leader === null ? toLeader(exchange) : remove(exchange, replica);
    case 'POST /cluster/leadership/transfer':
      return exchange.context.guards.waives('transfer-endpoint') ? NO_ROUTE : transfer(exchange, replica);
    default:
      return NO_ROUTE;
  }
}

function nodesOf({ raft }: Replica): { id: string; address: string; suffrage: string }[] {
  const { voters, nonVoters } = raft.state.log.membership;
  return [...voters, ...nonVoters].map((host) => ({
    id: nodeName(host),
    address: raftAddress(host),
    suffrage: voters.includes(host) ? 'Voter' : 'Nonvoter',
  }));
}

/** `"voter": false` asks for a server that only follows. */
function join({ request, context, respond }: Exchange, { changes }: Replica): Answer | null {
  const [id, addr] = [field(request, 'node_id'), field(request, 'addr')];
  if (typeof id !== 'string' || typeof addr !== 'string') return failure(400, 'node_id and addr are required');
  const host = nodeOf(addr, context.serverCount);
  const failed = failure(500, 'failed to add node');
  if (host === NOBODY || id !== nodeName(host)) return failed;
  const onlyFollows = field(request, 'voter') === false && !context.guards.waives('catch-up-before-vote');
  changes.ask(host, onlyFollows ? 'non-voter' : 'voter', (isCommitted) =>
    respond(isCommitted ? json(200, { message: 'node added successfully', node_id: id, addr }) : failed),
  );
  return null;
}

/** To remove an id that nobody has is a success, as in HashiCorp Raft (AMB-25). */
function remove({ request, context, respond }: Exchange, { changes }: Replica): Answer | null {
  const id = field(request, 'node_id');
  if (typeof id !== 'string' || id === '') return failure(400, 'node_id is required');
  const host = nodeOf(id, context.serverCount);
  const removed = json(200, { message: 'node removed successfully', node_id: id });
  if (host === NOBODY || id !== nodeName(host)) return removed;
  changes.ask(host, 'none', (isCommitted) => respond(isCommitted ? removed : failure(500, 'failed to remove node')));
  return null;
}

/** To `node_id`, or to the voter whose log is longest. The answer says only that it has begun. */
function transfer(exchange: Exchange, { raft: { leader, state } }: Replica): Answer {
  if (leader === null) return toLeader(exchange);
  const id = field(exchange.request, 'node_id');
  const [nearest = NOBODY] = state.log.membership.voters
    .filter((host) => host !== state.host.id)
    .sort((left, right) => leader.matchOf(right) - leader.matchOf(left));
  const to = typeof id === 'string' ? nodeOf(id, exchange.context.serverCount) : nearest;
  if (!leader.handOver(to)) return failure(500, 'failed to transfer leadership');
  exchange.context.raftObserver.steps?.onHandOver(state, to);
  return json(200, { message: 'leadership transfer started', node_id: nodeName(to) });
}

/** HashiCorp Raft's `Stats()`, in which every value is a string. */
export function raftStats(replica: Replica): object {
  const { host, log, snapshot, contactUs } = replica.raft.state;
  const { state, term, commitIndex, appliedIndex, voters } = replica.status();
  const contact = contactUs < 0 ? 'never' : `${(host.monotonicUs() - contactUs) / MS}ms`;
  const nodes = nodesOf(replica).map(
    ({ id, address, suffrage }) => `{Suffrage:${suffrage} ID:${id} Address:${address}}`,
  );
  return {
    applied_index: `${appliedIndex}`,
    commit_index: `${commitIndex}`,
    fsm_pending: `${commitIndex - appliedIndex}`,
    last_contact: state === 'leader' ? '0' : contact,
    last_log_index: `${log.lastIndex}`,
    last_log_term: `${log.lastTerm}`,
    last_snapshot_index: `${snapshot?.index ?? 0}`,
    last_snapshot_term: `${snapshot?.term ?? 0}`,
    latest_configuration: `[${nodes.join(' ')}]`,
    latest_configuration_index: `${log.membershipIndex}`,
    num_peers: `${voters.includes(host.id) ? voters.length - 1 : 0}`,
    protocol_version: '3',
    state: state[0]!.toUpperCase() + state.slice(1),
    term: `${term}`,
  };
}
