import { SECOND } from '../../../sim/time.ts';
import type { Answer } from '../cluster.ts';
import { DATA_DIRECTORY } from '../layout.ts';
import { isAuthorized, tokenFor } from '../server/access.ts';
import { raftStats, serveCluster } from './cluster-routes.ts';
import { type Exchange, failure, field, json, NO_ROUTE, plain, roleOf } from './exchange.ts';
import { listKeys, serveKey } from './key-routes.ts';

/** What needs no token. */
const PUBLIC = /^\/(|health|ready|metrics|auth\/login|cluster\/nodes|cluster\/leader)$/;

/** RaftKV's HTTP API, of a single node and of a cluster's member. */
export function route(exchange: Exchange): void {
  const { context, request, respond } = exchange;
  const [, key, part = ''] = /^\/keys\/([^/]+)(?:\/(version|cas|ttl))?$/.exec(request.path) ?? [];
  if (!PUBLIC.test(request.path) && !isAuthorized(context, request)) respond(failure(401, 'unauthorized'));
  else if (key !== undefined) serveKey(exchange, key, part);
  else {
    const answer = answerOf(exchange);
    if (answer !== null) respond(answer);
  }
}

/** null where it comes later. */
function answerOf(exchange: Exchange): Answer | null {
  const { request, replica } = exchange;
  const role = roleOf(exchange);
  switch (`${request.method} ${request.path}`) {
    case 'GET /':
      return json(200, { service: 'RaftKV', version: '1.0.0', mode: replica === null ? 'single' : 'cluster' });
    case 'GET /health':
      return json(200, { status: 'healthy', ...role });
    case 'GET /ready':
      return role.leader === '' && !exchange.context.guards.waives('ready-needs-leader')
        ? failure(503, 'no leader elected')
        : json(200, { status: 'ready', ...role });
    case 'GET /metrics':
      return plain(200, exchange.metrics());
    case 'GET /stats':
      return json(200, stats(exchange));
    case 'GET /keys':
      return listKeys(exchange);
    case 'POST /auth/login':
      return login(exchange);
    case 'POST /admin/snapshot':
      snapshot(exchange);
      return null;
    default:
      return replica === null ? NO_ROUTE : serveCluster(exchange, replica);
  }
}

function stats({ context, store, replica }: Exchange): object {
  const { gets, puts, deletes, cacheHits: hits, cacheMisses: misses, cacheEvictions: evictions } = context.counters;
  const counts = { gets, puts, deletes, key_count: store.items.size };
  const cache = { hits, misses, hit_rate: (hits * 100) / (hits + misses), size: store.cache?.size, evictions };
  return {
    ...(replica === null ? counts : { store: counts, raft: raftStats(replica) }),
    ...(hits + misses > 0 && { cache }),
  };
}

function login({ context, request, replica }: Exchange): Answer {
  const { config, guards } = context;
  if (config.authEnabled === 0 || (replica !== null && guards.waives('cluster-checks-token'))) return NO_ROUTE;
  if (field(request, 'username') !== 'admin' || field(request, 'password') !== 'admin') {
    return failure(401, 'invalid credentials');
  }
  return json(200, { token: tokenFor(context), expires_in: config.tokenExpiryUs / SECOND });
}

/** In a cluster Raft's snapshot first, then the store's, which the binary leaves out (AMB-03). */
function snapshot({ context: { guards }, store, replica, respond }: Exchange): void {
  const failed = failure(500, 'failed to create snapshot');
  const message = 'snapshot created successfully';
  const folder = guards.has('snapshots-in-folder') ? `${DATA_DIRECTORY}/` : '';
  const ofStore = (): void => {
    const waits = !guards.waives('snapshot-call-waits');
    if (!waits) respond(json(200, { message }));
    store.snapshot((file) => waits && respond(file === '' ? failed : json(200, { snapshot: folder + file, message })));
  };
  if (replica === null) ofStore();
  replica?.snapshot((isTaken) => {
    if (!isTaken) respond(failed);
    else if (guards.waives('snapshot-call-trims-wal')) respond(json(200, { message }));
    else ofStore();
  });
}
