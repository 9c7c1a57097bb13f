import { type Context, constants, createContext, Script } from 'node:vm';
import { POINT_HOOK } from '../loading/points.ts';
import type { Outside } from '../outside.ts';
import type { Guest, HttpKind, Syscalls } from '../syscalls.ts';
import type { Image } from './image.ts';
import { internals, mainGlobal } from './internals.ts';
import { nodeSource } from './node-sources.ts';
import { scriptsOf } from './realm-scripts.ts';
import { sourcesIn } from './realm-sources.ts';

/** A realm's promises are drained whenever a script in it returns. */
const DRAIN = new Script('');
const { runInContext } = Object.getPrototypeOf(Script.prototype);
const SET_POINT_HOOK = new Script(`let ${POINT_HOOK}; (hook) => { ${POINT_HOOK} = hook; }`);
const NO_TIMEOUT = -1;

/** The program that has its turn, and the real process's asynchronous context meanwhile. */
let entered: { readonly guest: Guest; readonly frame: unknown } | undefined;

/** Gives back what a turn has borrowed. A turn that the watchdog has stopped runs no `finally`, so the watchdog's caller does this. */
export function leaveRealm(): void {
  if (entered === undefined) return;
  const { internalBinding, requireBuiltin } = internals();
  entered.guest.stopWatching();
  requireBuiltin('internal/process/promises').listenForRejections();
  internalBinding('async_context_frame').setContinuationPreservedEmbedderData(entered.frame);
  entered = undefined;
}

const idle = new WeakMap<Image, Realm[]>();
/** Realms whose program is no longer run. Node's library in them is loaded and warm. */
const spare: Record<HttpKind, Realm[]> = { node: [], portable: [] };

/**
 * Leaves the idle realms of a program to other programs. That pays in a process that defines hundreds of systems, as our
 * tests do. A realm with kept packages has evaluated them for good, so it stays.
 */
export function releaseRealms(image: Image): void {
  if (image.keep.length === 0) spare[image.http].push(...(idle.get(image)?.splice(0) ?? []));
}

/** A `vm` context with globals, modules and a queue of promises of its own, for one life of one program at a time. */
export class Realm {
  /** Says who hears of the coverage points in the program's own code; nobody for undefined. */
  readonly hearPoints: (hook: ((point: string) => void) | undefined) => void;
  private readonly guest: Guest;
  private readonly context: Context;
  private image: Image;

  static take(image: Image): Realm {
    return idle.get(image)?.pop() ?? spare[image.http].pop()?.turnTo(image) ?? new Realm(image);
  }

  private constructor(image: Image) {
    const context = createContext(constants.DONT_CONTEXTIFY, { microtaskMode: 'afterEvaluate' });
    const { internalBinding, requireBuiltin } = internals();
    for (const name of ['dispose', 'asyncDispose'] as const) context['Symbol'][name] ??= Symbol[name];
    const outside: Outside = {
      global: mainGlobal,
      http: image.http,
      root: new URL('../../..', import.meta.url).href,
      files: sourcesIn(context, image),
      scripts: scriptsOf(image),
      binding: internalBinding,
      require: requireBuiltin,
      source: (id) => nodeSource(context, id),
      // The public method checks its options anew at each call, which costs as much as the rest of it.
      drain: runInContext.bind(DRAIN, context, NO_TIMEOUT, false, false, false),
    };
    this.context = context;
    this.image = image;
    this.hearPoints = SET_POINT_HOOK.runInContext(context);
    this.guest = image.guest.runInContext(context)({}, (name: string) => process.getBuiltinModule(name), outside).guest;
  }

  begin(host: Syscalls): void {
    this.enter(() => this.guest.begin(host));
  }

  /** Runs a callback of the program, then its ticks and promises until it waits again. */
  turn(action: () => void): void {
    this.enter(() => this.guest.takeTurn(action));
  }

  noteWaits(): void {
    this.guest.noteWaits();
  }

  signal(name: string): void {
    this.guest.signal(name);
  }

  /** The life is over. A realm that can be made as new serves another. */
  giveBack(): void {
    this.hearPoints(undefined);
    if (this.guest.end()) idle.set(this.image, [...(idle.get(this.image) ?? []), this]);
  }

  private turnTo(image: Image): this {
    this.image = image;
    this.guest.turnTo(sourcesIn(this.context, image), scriptsOf(image));
    return this;
  }

  /** V8 has one listener for rejections and one asynchronous context for the whole process. The program borrows both. */
  private enter(action: () => void): void {
    const { internalBinding } = internals();
    const frames = internalBinding('async_context_frame');
    entered = { guest: this.guest, frame: frames.getContinuationPreservedEmbedderData() };
    frames.setContinuationPreservedEmbedderData(undefined);
    internalBinding('task_queue').setPromiseRejectCallback(this.guest.onRejection);
    try {
      action();
    } finally {
      leaveRealm();
    }
  }
}
