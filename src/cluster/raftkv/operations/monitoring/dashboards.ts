type Panels = readonly (readonly [title: string, promql: string])[];

const rate = (selector: string): string => `sum(rate(${selector}[5m]))`;
const HITS = 'kvstore_storage_operations_total{operation="get",status="cache_hit"}';
const GETS = 'kvstore_storage_operations_total{operation="get"}';

/** The panels that the runbook promises. The binary's own files show a constant in the place of the cache (AMB-44). */
function dashboards(showsCache: boolean): (readonly [name: string, panels: Panels])[] {
  const times = 'sum by (le) (rate(kvstore_http_request_duration_seconds_bucket[5m]))';
  const overview: Panels = [
    ['Operations per second', rate('kvstore_http_requests_total')],
    ...[50, 95, 99].map((rank) => [`Latency P${rank}`, `histogram_quantile(0.${rank}, ${times})`] as const),
    ['Errors', 'sum(kvstore_http_requests_total{status=~"5..|Service Unavailable|Internal Server Error"})'],
    ['Key count', 'max(kvstore_storage_keys_total)'],
    ['Cache hit rate', showsCache ? `${rate(HITS)} / ${rate(GETS)}` : 'vector(0)'],
  ];
  const storage: Panels = [
    ['WAL segments', 'raftkv_wal_segments_total'],
    ['WAL disk MB', 'raftkv_wal_size_bytes / 1024 / 1024'],
    ['Snapshot creation rate', rate('raftkv_snapshot_creation_duration_seconds_count')],
    ['Compaction', rate('raftkv_wal_entries_compacted_total')],
    ['Cache hits', showsCache ? rate(HITS) : 'vector(0)'],
  ];
  const cluster: Panels = [
    ['Leader status', 'sum(raftkv_raft_is_leader)'],
    ['Node states', 'raftkv_raft_is_leader'],
    ['Raft log entries', 'raftkv_raft_log_entries_total'],
    ['Membership', 'count(up{job="raftkv"})'],
  ];
  return [
    ['overview', overview],
    ['storage', storage],
    ['cluster', cluster],
  ];
}

/** The three files, by name, in Grafana's form. */
export function dashboardFiles(showsCache: boolean): (readonly [string, string])[] {
  return dashboards(showsCache).map(([name, rows]) => {
    const panels = rows.map(([title, expr]) => ({ title, targets: [{ expr }] }));
    return [`${name}.json`, JSON.stringify({ uid: `raftkv-${name}`, title: name, panels })];
  });
}
