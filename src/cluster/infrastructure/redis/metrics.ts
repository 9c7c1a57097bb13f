import type { Machine } from '../../../sim/host/machine.ts';
import { type Sample, sample } from '../runtime/metrics.ts';
import { Redis } from './server.ts';

/** As redis_exporter names them. It runs beside the server, and needs a connection for each scrape. */
export function redisMetrics({ process: server, paused }: Machine): Sample[] {
  if (!(server instanceof Redis) || paused || server.clients.count >= server.clients.limit)
    return [sample('redis_up', 0)];
  const { keyspace, clients } = server;
  return [
    sample('redis_up', 1),
    sample('redis_connected_clients', clients.count),
    sample('redis_config_maxclients', clients.limit),
    sample('redis_rejected_connections_total', clients.rejected),
    sample('redis_memory_used_bytes', keyspace.liveBytes()),
    sample('redis_memory_max_bytes', server.maxMemoryBytes),
    sample('redis_evicted_keys_total', keyspace.removals.evicted),
    sample('redis_connected_slaves', server.replication.replicas),
  ];
}
