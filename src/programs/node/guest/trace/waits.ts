import { outside } from '../outside.ts';
import { type Job, life, perLife } from '../runtime/life.ts';
import { framesOf, siteOf } from '../runtime/sites.ts';
import { unanswered } from './streams.ts';

/** What a program that hangs is waiting for. Nothing here runs unless the run is recorded. */

interface Pending extends Job {
  readonly beganUs: number;
  /** It was made by `await` or `then`, so something waits here for another promise. */
  readonly isDerived: boolean;
  /** That other promise, if it was pending then. */
  readonly awaited: (Job & { readonly beganUs: number }) | undefined;
}

/** A program that leaks promises must not make its recording grow without end. The oldest are forgotten. */
const PENDING_MAX = 20_000;
const RESUMED_MAX = 2_000;
const SHOWN = 3;
/** An endless loop of promises must not keep all its stacks. */
const DEPTH_MAX = 256;

const pending = perLife(() => new Map<object, Pending>());
/** The `await`s and `then`s that have gone on, by the time at which the promise that they waited for was made. */
const resumed = perLife(() => new Map<number, Pending[]>());
const capture = Error.captureStackTrace;

const HOOKS = {
  init(promise: object, parent: object | undefined): void {
    if (life === undefined) return;
    const all = pending();
    const cause = (life.job?.depth ?? 0) < DEPTH_MAX ? life.job : undefined;
    const depth = (cause?.depth ?? 0) + 1;
    const awaited = parent && all.get(parent);
    const entry = { beganUs: life.host.loopUs(), isDerived: parent !== undefined, awaited, cause, depth };
    capture(entry);
    all.set(promise, entry);
    if (all.size > PENDING_MAX) all.delete(all.keys().next().value as object);
  },
  before(promise: object): void {
    if (life === undefined) return;
    const entry = (life.job = pending().get(promise));
    if (entry?.awaited === undefined) return;
    const [all, { beganUs }] = [resumed(), entry.awaited];
    if (!all.has(beganUs)) all.set(beganUs, []);
    if (all.get(beganUs)!.length < RESUMED_MAX) all.get(beganUs)!.push(entry);
    if (all.size > RESUMED_MAX) all.delete(all.keys().next().value as number);
  },
  after(): void {
    if (life !== undefined) life.job = undefined;
  },
  settled(promise: object): void {
    if (life !== undefined) pending().delete(promise);
  },
};

let stopHooks: (() => void) | undefined;

/** Hooks on promises are the real process's, so they are on only for a turn of the program. */
export function watchWaits(isOn: boolean): void {
  stopHooks?.();
  stopHooks = isOn && life.host.followsPromises ? outside.require('v8').promiseHooks.createHook(HOOKS) : undefined;
}

interface Wait {
  /** The line of the program's own code, and the same with the line of the library that it called. */
  readonly line: string;
  readonly site: string;
  readonly what: string;
  readonly beganUs: number;
  /** What says most comes first: a call into a library, then an `await`, then a promise that was merely made. */
  readonly rank: 0 | 1 | 2;
}

const isOwn = (site: string): boolean => site !== '' && !site.includes('node_modules/');

function waitOf(entry: Job & Partial<Pending> & { readonly beganUs: number }): Wait[] {
  const frames = framesOf(entry).filter((frame) => !frame.isAsync());
  const at = frames.findIndex((frame) => isOwn(siteOf([frame])));
  if (at < 0) return [];
  const { beganUs, isDerived } = entry;
  const line = siteOf(frames.slice(at, at + 1));
  const called = frames[at - 1];
  const name = called?.getFunctionName() ?? called?.getMethodName() ?? 'Promise';
  if (/^(Promise|then|catch|finally)$/.test(name)) {
    // A package may make a promise while it is loaded, only to see how promises work. The program does not wait for that.
    if (!isDerived && siteOf(frames.slice(0, at)).includes('node_modules/')) return [];
    return [{ line, site: line, what: 'a promise', beganUs, rank: isDerived ? 1 : 2 }];
  }
  const type = called?.getTypeName() ?? 'Object';
  const owner = /^(Object|Function|Module)$/.test(type) || name.includes('.') ? '' : `${type}.`;
  return [{ line, site: siteOf(frames.slice(at - 1)), what: `${owner}${name}()`, beganUs, rank: 0 }];
}

/** Whether the program's own code waits, or has waited, in `entry` for the result of a call. */
function awaitsCall(entry: Pending, call: Wait): boolean {
  if (entry.awaited?.beganUs !== call.beganUs || waitOf(entry)[0]?.rank !== 1) return false;
  return waitOf(entry.awaited)[0]?.line === call.line;
}

/** A library may leave promises pending inside a call that has returned its result. The program does not wait for those. */
function hasFinished(wait: Wait, waiting: ReadonlyMap<number | undefined, readonly Pending[]>): boolean {
  const isIn = (entries: readonly Pending[] = []): boolean => entries.some((entry) => awaitsCall(entry, wait));
  return wait.rank === 0 && isIn(resumed().get(wait.beganUs)) && !isIn(waiting.get(wait.beganUs));
}

/** One wait for each line of the program, with the number of times that it is waited for there. The likeliest comes first. */
function waitsByLine(): (Wait & { readonly count: number })[] {
  const waiting = Map.groupBy(pending().values(), ({ awaited }) => awaited?.beganUs);
  const all = [...pending().values()]
    .flatMap(waitOf)
    .filter((wait) => !hasFinished(wait, waiting))
    .sort((one, other) => one.rank - other.rank);
  const awaited = all.filter(({ rank }) => rank < 2);
  const lines = [...Map.groupBy(awaited.length > 0 ? awaited : all, ({ line }) => line).values()].map((same) => {
    const first = same[0] as Wait;
    // One call makes several promises, all in the same turn.
    return {
      ...first,
      count: new Set(same.filter(({ what }) => what === first.what).map(({ beganUs }) => beganUs)).size,
    };
  });
  // Of calls, the oldest is the one that is stuck. Of `await`s, the newest is the innermost.
  const age = (one: Wait, other: Wait): number => (one.beganUs - other.beganUs) * (one.rank === 0 ? 1 : -1);
  return lines.sort((one, other) => one.rank - other.rank || age(one, other));
}

function describeHandles(): string[] {
  const texts = [...life.handles].flatMap((handle) => {
    if (!handle.isHolding) return [];
    const { type, site: made, peer } = handle.description;
    const what = peer ? `a connection to ${peer}` : (HANDLES.find(([pattern]) => pattern.test(type))?.[1] ?? type);
    const site = made.split(' via ')[0]?.replace('node_modules/', '');
    return [site === '' ? what : `${what} (${site})`];
  });
  return [...Map.groupBy(texts, (text) => text)].map(([text, { length }]) =>
    length === 1 ? text : `${length} times ${text}`,
  );
}

const HANDLES: readonly (readonly [type: RegExp, words: string])[] = [
  [/TCP|PIPE/, 'a listening server'],
  [/UDP/, 'a UDP socket'],
  [/FSEVENT|STATWATCHER/, 'a file watcher'],
  [/MESSAGEPORT/, 'a message port'],
];

/** Writes into the trace what the program waits for, what it has sent without an answer, and what keeps it running. */
export function noteWaits(timerCount: number): void {
  const { host } = life;
  if (!host.isRecording) return;
  const nowUs = host.loopUs();
  const waits = waitsByLine();
  for (const { site, what, beganUs, count } of waits.slice(0, SHOWN)) {
    const us = nowUs - beganUs;
    const calls = count > 1 ? `${what} (${count} calls)` : what;
    host.note(`has waited ${us} us for ${calls}`, site, { type: 'pending-call', us, what: calls });
  }
  const nearUs = waits[0]?.beganUs ?? nowUs;
  const sent = [...unanswered().values()].sort(
    (one, other) => Math.abs(one.atUs - nearUs) - Math.abs(other.atUs - nearUs),
  );
  for (const { text, site, atUs } of sent.slice(0, 1)) {
    const us = nowUs - atUs;
    host.note(`has had no answer for ${us} us to ${text}`, site, { type: 'pending-answer', us, quoted: text });
  }
  const open = [...describeHandles(), ...(timerCount > 0 ? [`${timerCount} timer${timerCount === 1 ? '' : 's'}`] : [])];
  const what = open.length === 0 ? 'nothing: no socket or timer is left' : open.join(', ');
  host.note(`is kept running by ${what}`, '', { type: 'open-handles', what });
}
