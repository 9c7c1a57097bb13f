/** The functions and the file calls of a cluster's nodes, as rounds see them. */

import { BROKEN_CONNECTION } from '../../../plan/message-points.ts';
import { isSite, placeOfSite, type Reaction } from '../../../plan/rare-steps.ts';
import type { CallInProgress } from '../../../programs/kernel/call-watcher.ts';
import type { Thread } from '../../../programs/linux/tasks/tasks.ts';
import { CALL_NUMBERS } from '../../../programs/linux/tracing/call-names.ts';
import type { World } from '../../../sim/world.ts';
import type { ProgramFaults } from '../../../system/faults/program-faults.ts';
import { CUT, PAUSE } from '../levels.ts';
import type { Round } from '../round.ts';

export const SHUTDOWN = 'process.terminate';

export interface Pass {
  readonly host: number;
  readonly place: string;
  /** Of a function. */
  readonly thread?: Thread;
  /** Of a site. The call has not begun yet. */
  readonly call?: CallInProgress;
  /** Of a site: whether the node can go on while the call is pending. */
  readonly isInBackground?: boolean;
}

/** Returns whether a fault is to come before the node goes on. */
type OnPass = (pass: Pass) => boolean;

const ofWorlds = new WeakMap<World, ProgramFaults>();

/** To be called if the nodes are programs. Other nodes pass no places. */
export function notePrograms(world: World, faults: ProgramFaults): void {
  ofWorlds.set(world, faults);
}

const SUBMITTING = ['io_submit', 'io_uring_enter'].map((name) => CALL_NUMBERS.get(name));

/** An event loop mostly runs in the first thread of its process. Runtimes with many threads make their calls in the others. */
const blocksMainThread = (thread: Thread | undefined): boolean =>
  thread !== undefined && thread.tid === thread.process.pid && !SUBMITTING.includes(thread.call);

/** Reports the wanted places until the result is called. Only one round at a time may watch. */
export function watchPlaces(round: Round, wanted: string | ((place: string) => boolean), onPass: OnPass): () => void {
  const faults = ofWorlds.get(round.engine.world);
  if (faults === undefined) return () => {};
  const { points, code } = faults;
  const wants = typeof wanted === 'string' ? (place: string) => place === wanted : wanted;
  points.onCall = (call, site) => {
    const place = placeOfSite(site.id);
    if (call.hold === undefined || !round.isNode(call.host) || !wants(place)) return;
    onPass({ host: call.host, place, call, isInBackground: !blocksMainThread(code.threadOf(call)) });
  };
  // Watching the entries slows a JVM down.
  if (typeof wanted !== 'string' || !isSite(wanted))
    code.entries.listen({
      wants,
      enters: (host, place, thread) => round.isNode(host) && onPass({ host, place, thread }),
    });
  return () => {
    points.onCall = undefined;
    code.entries.listen(undefined);
  };
}

const canHold = (kinds: readonly string[]): boolean => kinds.includes('disk.stall') && kinds.includes(CUT);

const allowed = (conditions: Partial<Record<Reaction, boolean>>): Reaction[] =>
  (Object.keys(conditions) as Reaction[]).filter((reaction) => conditions[reaction]);

/** Those that these kinds of faults allow at a function. */
export function reactionsAtFunction(kinds: readonly string[], hasFiles: boolean): Reaction[] {
  // A datagram has no connection that could break, so it is lost as in a partition.
  const canLose = kinds.includes(BROKEN_CONNECTION) && kinds.includes(CUT);
  return allowed({
    'lose-messages': canLose,
    'lose-answers': canLose,
    overtake: kinds.includes(PAUSE),
    hold: hasFiles && canHold(kinds),
    shutdown: kinds.includes(SHUTDOWN),
  });
}

export function reactionsAtCall(kinds: readonly string[], call: CallInProgress): Reaction[] {
  return allowed({
    hold: canHold(kinds),
    'hold-error': canHold(kinds) && kinds.includes(`disk.${call.name}-error`) && call.isOnFile(),
    shutdown: kinds.includes(SHUTDOWN),
  });
}
