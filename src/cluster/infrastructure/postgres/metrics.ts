import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND } from '../../../sim/time.ts';
import { type Sample, sample } from '../runtime/metrics.ts';
import { Postgres } from './server.ts';

const STATES = ['active', 'idle', 'idle in transaction'] as const;

/** As postgres_exporter names them. It runs beside the server, and so still answers when that is down. */
export function postgresMetrics({ process: server, paused }: Machine): Sample[] {
  if (!(server instanceof Postgres && server.isOpen) || paused) return [sample('pg_up', 0)];
  const { instance, isPrimary } = server;
  const sessions = [...server.sessions.values()];
  const nowUs = instance.nowUs();
  const ageS = (sinceUs = nowUs): number => Math.max(0, nowUs - sinceUs) / SECOND;
  return [
    sample('pg_up', 1),
    sample('pg_settings_max_connections', Number(instance.setting('max_connections'))),
    ...STATES.map((state) =>
      sample('pg_stat_activity_count', sessions.filter((each) => each.state === state).length, ['state', state]),
    ),
    sample(
      'pg_stat_activity_max_tx_duration',
      Math.max(0, ...sessions.map((each) => ageS(each.transaction?.startedUs))),
    ),
    sample('pg_replication_is_replica', Number(!isPrimary)),
    // The age of the last replayed commit, so it also grows while the primary is idle.
    sample('pg_replication_lag_seconds', isPrimary ? 0 : ageS(instance.wal[instance.replayed - 1]?.atUs)),
  ];
}
