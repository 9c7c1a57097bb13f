import type { KimberliteCluster } from '../cluster.ts';

/** The first step towards rest that these voters have not taken: different bugs stop at different ones. */
export function stuckAt(cluster: KimberliteCluster, core: readonly number[]): string {
  if (core.some((host) => cluster.observation(host) === null)) return 'server-down';
  const replicas = core.flatMap((host) => cluster.nodes[host]?.vsr.replica ?? []);
  const primary = cluster.nodes[cluster.primaryHost()]?.vsr.replica;
  if (primary === undefined) {
    if (replicas.filter(({ mustRecover }) => !mustRecover).length * 2 <= core.length) return 'too-few-votes';
    if (replicas.some(({ viewChange }) => viewChange.chosen)) return 'log-not-fetched';
    return replicas.some(({ view, logView }) => view > logView + 2) ? 'no-log-chosen' : 'no-view';
  }
  if (primary.commitMax < primary.op) return 'no-commit';
  if (replicas.some(({ mustRecover }) => mustRecover)) return 'vote-not-regained';
  if (replicas.some(({ status, view }) => status !== 'normal' || view !== primary.view)) return 'view-not-joined';
  if (replicas.some(({ commit, repair }) => repair.dirty || commit < primary.commitMax)) return 'no-repair';
  if (replicas.some(({ settled }) => !settled)) return 'not-settled';
  if (primary.membership.phase !== 'stable') return 'change-not-ended';
  return cluster.clients.some((client) => client !== null && !client.idle) ? 'no-answer' : 'no-calm';
}
