/** The common metrics of redis_exporter, from INFO of the real server. */
import type { Sample } from '../../../platform/host/metrics-text.ts';
import type { Steps } from '../../../platform/host/tool.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { Us } from '../../../sim/time.ts';
import { sampleOf } from '../../../system/http/exposition.ts';
import { RedisClient } from '../redis/client.ts';
import { machineAt, type Service, type Site } from '../site.ts';

/** Fields of INFO, each with the exporter's name for it where that differs. */
const FIELDS: ReadonlyMap<string, string> = new Map(
  `uptime_in_seconds connected_clients blocked_clients maxclients=max_clients used_memory=memory_used_bytes
  used_memory_peak=memory_used_peak_bytes used_memory_dataset=memory_used_dataset_bytes maxmemory=memory_max_bytes
  used_memory_overhead=memory_used_overhead_bytes loading=loading_dump_file rdb_changes_since_last_save
  rdb_last_save_time=rdb_last_save_timestamp_seconds rdb_bgsave_in_progress rdb_last_bgsave_status aof_enabled
  aof_rewrite_in_progress aof_last_write_status aof_last_bgrewrite_status connected_slaves master_repl_offset
  total_connections_received=connections_received_total total_commands_processed=commands_processed_total
  rejected_connections=rejected_connections_total expired_keys=expired_keys_total evicted_keys=evicted_keys_total
  keyspace_hits=keyspace_hits_total keyspace_misses=keyspace_misses_total total_net_input_bytes=net_input_bytes_total
  total_net_output_bytes=net_output_bytes_total pubsub_channels pubsub_patterns total_error_replies
  master_link_status=master_link_up master_last_io_seconds_ago`
    .split(/\s+/)
    .map((entry) => [entry.split('=')[0]!, `redis_${entry.split('=').at(-1)}`]),
);

/** Fields such as `db0:keys=3,expires=1`: the label that their name gives, and the metric of each part. */
const GROUPS: readonly (readonly [field: RegExp, label: string, parts: Readonly<Record<string, string>>])[] = [
  [/^(db\d+)$/, 'db', { keys: 'redis_db_keys', expires: 'redis_db_keys_expiring' }],
  [/^errorstat_(.*)/, 'err', { count: 'redis_errors_total' }],
  [
    /^cmdstat_(.*)/,
    'cmd',
    {
      calls: 'redis_commands_total',
      rejected_calls: 'redis_commands_rejected_calls_total',
      failed_calls: 'redis_commands_failed_calls_total',
    },
  ],
];

/** Settings that the exporter reads with CONFIG GET. INFO has the same values. */
const SETTINGS = ['maxmemory', 'maxclients'];

/** Redis' default, which the exporter assumes where it may not ask. */
const DATABASES = 16;

export const REDIS_METRICS: readonly string[] = [
  'redis_up',
  'redis_instance_info',
  ...FIELDS.values(),
  ...SETTINGS.map((name) => `redis_config_${name}`),
  ...GROUPS.flatMap(([, , parts]) => Object.values(parts)),
];

function samplesOfField(field: string, text: string): Sample[] {
  const value = /^(ok|up)$/.test(text) ? 1 : Number(text) || 0;
  const plain = [FIELDS.get(field), SETTINGS.includes(field) ? `redis_config_${field}` : undefined];
  const grouped = GROUPS.flatMap(([pattern, label, parts]) => {
    const name = pattern.exec(field)?.[1];
    if (name === undefined) return [];
    const given = new URLSearchParams(text.replaceAll(',', '&'));
    return Object.entries(parts).map(([part, metric]) => sampleOf(metric, Number(given.get(part)), { [label]: name }));
  });
  return [...plain.flatMap((name) => (name === undefined ? [] : [sampleOf(name, value)])), ...grouped];
}

export function* redisSamples(site: Site, service: Service, machine: Machine, endUs: Us): Steps<Sample[]> {
  const client = yield* RedisClient.open(site, machineAt(site, site.monitor), machine, service.port, endUs);
  if (typeof client === 'string') return [sampleOf('redis_up', 0)];
  try {
    if (service.password !== '') yield* client.ask(['AUTH', service.password], endUs);
    const sections = 'server clients memory persistence stats replication commandstats errorstats keyspace';
    const info = yield* client.ask(['INFO', ...sections.split(' ')], endUs);
    if (typeof info !== 'string') return [sampleOf('redis_up', 0)];
    const fields = new Map(
      [...info.matchAll(/^([^#:\r\n]+):([^\r]*)/gm)].map(([, name = '', text = '']) => [name, text]),
    );
    // INFO leaves an empty database out, and the exporter gives it zeros.
    const setting = yield* client.ask(['CONFIG', 'GET', 'databases'], endUs);
    const databases = (Array.isArray(setting) && Number(setting[1])) || DATABASES;
    for (let at = 0; at < databases; at++) if (!fields.has(`db${at}`)) fields.set(`db${at}`, 'keys=0,expires=0');
    const about = ['role', 'redis_version', 'redis_mode', 'tcp_port', 'maxmemory_policy'].map((name) => [
      name,
      fields.get(name) ?? '',
    ]);
    return [
      sampleOf('redis_up', 1),
      sampleOf('redis_instance_info', 1, Object.fromEntries(about)),
      ...[...fields].flatMap(([field, text]) => samplesOfField(field, text)),
    ];
  } finally {
    client.close();
  }
}
