/** Keeps runs that stand at the end of a shared boot, and finishes each plan in a copy of one. */
import type { Engine } from '../../engine/engine.ts';
import { begin, type RunOptions, resumeSystem } from '../../engine/run.ts';
import { sharedBootOf } from '../../engine/shared-boot.ts';
import type { System } from '../../engine/system.ts';
import { withShortcut } from '../../engine/systems/run-to-end.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { ServerRecording } from '../../servers/server.ts';
import { Decisions } from '../../sim/decisions.ts';
import type { Us } from '../../sim/time.ts';
import type { ProgramsSubject } from '../programs/subject.ts';
import { collectGarbage } from '../run/garbage.ts';
import type { WorkedOutcome } from '../run/system.ts';
import type { PlacedServer } from '../servers/run.ts';
import { canCopy, copies, inCopy } from './copy.ts';
import { Gain } from './gain.ts';

/** Each snapshot holds the heap of its services. A system with several journeys has a boot for each. */
const KEPT_MAX = 4;
/** A copy that fails costs its run twice. When that happens this often, and more often than not, no more are made. */
const FAILURES_MAX = 3;
/** A longer boot gets no snapshot. */
const BOOT_EVENTS_MAX = 1_000_000;
/** So many boots without a snapshot are remembered. */
const SEEN_MAX = 64;

interface Snapshot {
  readonly engine: Engine;
  readonly subject: ProgramsSubject;
  readonly recordings: readonly ServerRecording[];
  readonly gain: Gain;
}

/**
 * The system whose plans with a shared boot run in copies, where this process and all the servers allow it. With `always`,
 * they also do if that turns out to be slower.
 */
export function withSnapshots(system: System, servers: readonly PlacedServer[], always: boolean): System {
  const snapshots = new Snapshots(servers, always);
  return withShortcut(system, (...args) => snapshots.run(...args));
}

class Snapshots {
  private readonly servers: readonly PlacedServer[];
  /** The most recently used is the last. Null for a boot that fails, and so leaves nothing to go on from. */
  private readonly kept = new Map<string, Snapshot | null>();
  private readonly seen = new Set<string>();
  /** The boots that are cheaper than their copies. */
  private readonly cheap = new Set<string>();
  private readonly always: boolean;

  constructor(servers: readonly PlacedServer[], always: boolean) {
    this.servers = servers;
    this.always = always;
  }

  /** Undefined where the plan must run from its start. That run then reports whatever has gone wrong in a copy. */
  run(system: System, plan: RunPlan, options: RunOptions): WorkedOutcome | undefined {
    const bootUs = sharedBootOf(plan)?.untilUs;
    if (bootUs === undefined || !mayResume(plan, options, bootUs) || !this.isUsable()) return undefined;
    const snapshot = this.snapshotFor(system, plan, bootUs);
    // The plan's limits would have ended the run within the boot.
    if (snapshot === null || snapshot.engine.world.events >= (options.untilEvent ?? plan.limits.eventsMax))
      return undefined;
    const before = process.cpuUsage();
    const said = inCopy(() => finish(snapshot, plan, options));
    if (said === undefined) {
      copies.failed++;
      for (const recording of snapshot.recordings) recording.recover();
      for (const key of this.kept.keys()) this.drop(key);
      return undefined;
    }
    copies.finished++;
    snapshot.gain.add((said.kernelUs + process.cpuUsage(before).system) / 1_000);
    for (const hash of said.hashes) options.pauses?.hear?.(hash);
    return { ...said.outcome, result: { ...said.outcome.result, plan } };
  }

  private isUsable(): boolean {
    const failsTooOften = copies.failed >= FAILURES_MAX && copies.failed > copies.finished;
    return !failsTooOften && this.servers.every(({ server }) => server.record !== undefined) && canCopy();
  }

  private snapshotFor(system: System, plan: RunPlan, bootUs: Us): Snapshot | null {
    const { decisions: _, ...rest } = plan;
    const limits = { ...plan.limits, eventsMax: BOOT_EVENTS_MAX, virtualUsMax: bootUs };
    // Everything of the plan that the boot might read stays in, and so in the key.
    const boot = { ...rest, seed: 0, faults: [], faultPhaseUs: 0, rarities: false, limits };
    const key = JSON.stringify(boot);
    if (!this.always && this.kept.get(key)?.gain.isLoss) {
      this.cheap.add(key);
      this.drop(key);
    }
    if (this.cheap.has(key)) return null;
    // Shrinking tries many boots only once, and a snapshot pays from its second use on.
    if (!this.kept.has(key) && !this.seen.has(key)) {
      if (this.seen.add(key).size > SEEN_MAX) this.seen.delete(this.seen.values().next().value!);
      return null;
    }
    const snapshot = this.kept.has(key) ? (this.kept.get(key) as Snapshot | null) : this.take(system, boot, bootUs);
    this.kept.delete(key);
    this.kept.set(key, snapshot);
    if (this.kept.size > KEPT_MAX) this.drop(this.kept.keys().next().value!);
    return snapshot;
  }

  private take(system: System, boot: RunPlan, bootUs: Us): Snapshot | null {
    const engine = begin(system, boot, { recording: false }, new Decisions(null));
    const subject = engine.subject as ProgramsSubject;
    const recordings = this.servers.map(({ server }) => server.record!());
    const before = process.cpuUsage();
    let hasBooted = false;
    try {
      subject.start();
      hasBooted = subject.watched(() => engine.advance(bootUs), false) && engine.findings.length === 0;
    } catch {
      // The run from the start meets the same error, and names its own seed in it.
    }
    const gain = new Gain(process.cpuUsage(before).user / 1_000);
    for (const recording of recordings) recording.end();
    if (!hasBooted) subject.haltPrograms();
    // Otherwise each copy would move all that the boot has made out of the young generation.
    else collectGarbage();
    return hasBooted ? { engine, subject, recordings, gain } : null;
  }

  private drop(key: string): void {
    this.kept.get(key)?.subject.haltPrograms();
    this.kept.delete(key);
  }
}

/** Whoever watches a run would watch in the copy, and learn nothing. A recorded run stays apart as a check on the copies. */
function mayResume(plan: RunPlan, { recording, observer, pauses }: RunOptions, bootUs: Us): boolean {
  const isWatched = recording || observer !== undefined;
  const mayPause = pauses === undefined || (pauses.hear !== undefined && pauses.atUs.every((atUs) => atUs >= bootUs));
  return (
    !isWatched && mayPause && plan.alerts === null && plan.trial === undefined && plan.limits.virtualUsMax >= bootUs
  );
}

/** In the copy. */
function finish({ engine, subject, recordings }: Snapshot, plan: RunPlan, options: RunOptions) {
  for (const recording of recordings) recording.restore();
  const hashes: string[] = [];
  const pauses = options.pauses && { ...options.pauses, hear: (hash: string) => void hashes.push(hash) };
  const run = resumeSystem(engine, plan, { ...options, ...(pauses && { pauses }) });
  if (subject.judging !== undefined) throw new Error('a copy has no event loop, so it cannot wait for atEnd');
  for (const recording of recordings) recording.release();
  const { fromUs, untilUs } = subject.baseline;
  return { outcome: { ...run.outcome(), worked: { fromUs, untilUs } }, hashes, kernelUs: process.cpuUsage().system };
}
