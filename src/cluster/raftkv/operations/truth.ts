/** The state of the cluster as it is, whatever its metrics and endpoints say. */
import type { Cluster, Status } from '../cluster.ts';
import { CONFIG_DEFAULT, nodeName } from '../config.ts';
import { isSegment } from '../layout.ts';

/** A follower hears of a commit with the next message, so it is always a little behind. */
const LAG_MAX = 4;

/** The leader of the highest term, or the single node; -1 for none. */
export function leaderOf(cluster: Cluster): number {
  return cluster.surface.primaryHost();
}

/** Why a member does not count towards a quorum; '' when it does. */
export function ailmentOf(cluster: Cluster, host: number): string {
  const status = cluster.status(host);
  if (status?.isListening !== true || cluster.world.machines[host]?.paused) return `${nodeName(host)} is down`;
  if (status.raft === null) return '';
  const leader = leaderOf(cluster);
  if (leader < 0 || status.raft.leader !== leader) return `${nodeName(host)} has no leader`;
  const lag = (cluster.status(leader)?.raft?.commitIndex ?? 0) - status.raft.appliedIndex;
  return lag > LAG_MAX ? `${nodeName(host)} is ${lag} entries behind` : '';
}

export function healthyMembers(cluster: Cluster): number[] {
  return cluster.members.filter((host) => ailmentOf(cluster, host) === '');
}

/** A segment of a plan stands for one of the product's 64 MiB. */
export function walOf(cluster: Cluster, host: number): { readonly segments: number; readonly bytes: number } {
  const { disk } = cluster.world.machines[host]!;
  const files = disk.files().filter(isSegment);
  const stored = files.reduce((sum, file) => sum + disk.fileSizeBytes(file), 0);
  const scale = CONFIG_DEFAULT.segmentBytes / cluster.installations[host]!.config.segmentBytes;
  return { segments: files.length, bytes: Math.floor(stored * scale) };
}

/** The entries that a plan's Raft keeps behind a snapshot stand for the product's 10,240. */
export function raftEntriesOf({ raft, config }: Status): number {
  return Math.floor(((raft?.logEntries ?? 0) * CONFIG_DEFAULT.trailingLogs) / Math.max(1, config.trailingLogs));
}
