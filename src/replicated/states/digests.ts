/** Nodes that have applied the same entries must have the same digest of them, whenever each of them gets there. */

import type { FindingFacts } from '../../plan/finding-facts.ts';
import { quoted } from '../../plan/publishing/knowledge.ts';
import { cut } from '../../report/explain/words.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { World } from '../../sim/world.ts';
import type { NodeState } from '../../system/definition/cluster.ts';

/** As long as SHA-256 in hexadecimal. */
const SHOWN_MAX = 64;
export const LAG_HINT =
  'if a node may apply an entry later than it commits it, report applied_number beside the digest';

export const shownDigest = (digest: string): string => cut(quoted(digest), SHOWN_MAX);

/** Whether a process may only have gone on applying entries that it had already committed. */
export const mayBeApplying = (state: NodeState, before: NodeState): boolean =>
  state.applied_number === undefined && before.digest !== undefined && before.commit_number === state.commit_number;

export class Digests {
  private readonly world: World;
  private readonly onCompared: (node: Machine) => void;
  /** By position: the first report. It outlasts restarts. */
  private readonly first = new Map<number, { readonly name: string; readonly digest: string }>();
  /** By digest: the position at which it was first reported. */
  private readonly positions = new Map<string, number>();
  /** A state may be read after every event, so only its changes are taken. */
  private readonly latest = new Map<Machine, string>();

  constructor(world: World, onCompared: Digests['onCompared']) {
    this.onCompared = onCompared;
    this.world = world;
  }

  clear(): void {
    for (const map of [this.first, this.positions, this.latest]) map.clear();
  }

  /** The position at which a digest was first reported. */
  positionOf(digest: string | number): number | undefined {
    return this.positions.get(String(digest));
  }

  /** The last position up to `limit` at which a new digest was reported, or 0. */
  newestUpTo(limit: number): number {
    return [...this.positions.values()].reduce((newest, each) => (each <= limit ? Math.max(newest, each) : newest), 0);
  }

  /** Returns the arguments of a finding if this state contradicts an earlier one. */
  take(node: Machine, state: NodeState): FindingFacts | undefined {
    const position = state.applied_number ?? state.commit_number;
    // A spare's entries are not those of the cluster, and a node that has just started may report 0 for "not known yet".
    if (state.digest === undefined || position === undefined || position <= 0 || state.role === 'spare')
      return undefined;
    const digest = String(state.digest);
    const isExact = state.applied_number !== undefined;
    if (!this.positions.has(digest)) this.positions.set(digest, position);
    // The digest of another position may only mean that the node has not yet applied all that it has committed.
    // checks/applied.ts gives that a deadline.
    if (!isExact && this.positions.get(digest) !== position) return undefined;
    const report = `the digest ${digest} up to ${position}`;
    if (this.latest.get(node) === report) return undefined;
    this.latest.set(node, report);

    const { trace, nowUs } = this.world;
    if (trace.recording) trace.note(nowUs, node.id, `reports ${report}`, { type: 'digest', position, digest });
    const first = this.first.get(position);
    if (first === undefined) this.first.set(position, { name: node.name, digest });
    else this.onCompared(node);
    if (first === undefined || first.digest === digest) return undefined;
    return {
      position,
      is: shownDigest(digest),
      other: first.name,
      was: shownDigest(first.digest),
      hint: isExact ? undefined : LAG_HINT,
    };
  }
}
