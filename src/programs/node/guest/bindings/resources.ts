import type { Internal } from '../../outside.ts';
import { binding, required } from '../library/library.ts';
import { outside } from '../outside.ts';
import { type Callback, life, NOWHERE, type Opened, type Origin, perRealm } from '../runtime/life.ts';
import { loop } from '../runtime/loop.ts';
import { originHere } from '../runtime/sites.ts';

const { getContinuationPreservedEmbedderData: contextFrame, setContinuationPreservedEmbedderData: setContextFrame } =
  outside.binding('async_context_frame');

const hooks = perRealm(() => required('internal/async_hooks'));

/** Node's `AsyncWrap`: a callback sees the stores of `AsyncLocalStorage` that were there when its resource was made. */
export class Resource {
  [member: string | symbol]: Internal;
  readonly #type: string;
  #id = 0;
  #trigger = 0;
  #frame: unknown;
  /** The program's line that made it, while a run is recorded. */
  #origin = NOWHERE;

  constructor(type: string) {
    this.#type = type;
    this.asyncReset(this);
  }

  static siteOf(resource: Resource): string {
    return resource.#origin.site;
  }

  /** Whether this is the very origin that the resource passes on to its callbacks. */
  static hasOrigin(resource: Resource, origin: Origin): boolean {
    return origin === resource.#origin;
  }

  /** Calls the function that Node's library has put on a resource under `name`. */
  static call(resource: Resource, name: string | Callback, ...args: unknown[]): Internal {
    const { emitBefore, emitAfter } = hooks();
    const [id, frame, origin] = [resource.#id, contextFrame(), life.origin];
    setContextFrame(resource.#frame);
    life.origin = resource.#origin;
    emitBefore(id, resource.#trigger, resource);
    const result = (typeof name === 'string' ? resource[name] : name)?.apply(resource, args);
    emitAfter(id);
    life.origin = origin;
    setContextFrame(frame);
    return result;
  }

  asyncReset(resource: object): void {
    const { newAsyncId, getDefaultTriggerAsyncId, emitInit } = hooks();
    this.#id = newAsyncId();
    this.#trigger = getDefaultTriggerAsyncId();
    this.#frame = contextFrame();
    this.#origin = life.host.isRecording ? originHere() : NOWHERE;
    emitInit(this.#id, this.#type, this.#trigger, resource);
  }

  getAsyncId(): number {
    return this.#id;
  }

  getProviderType(): string {
    return this.#type;
  }
}

/** The class of a kind of request, such as a write or a lookup. */
export function requestClass(type: string): new () => Resource {
  return class extends Resource {
    constructor() {
      super(type);
    }
  };
}

/** Ends a request that has kept the program running. */
export function complete(request: Resource, ...args: unknown[]): void {
  life.holds--;
  Resource.call(request, 'oncomplete', ...args);
  hooks().emitDestroy(request.getAsyncId());
}

/** The object that a program knows a handle by, such as its socket. */
export function ownerOf(handle: Resource): Internal {
  return handle[binding('symbols').owner_symbol] ?? handle;
}

/** libuv's handle: it keeps the program running while it is both active and referenced. */
export class Handle extends Resource implements Opened {
  #isActive = false;
  #hasRef = true;
  #isClosed = false;

  constructor(type: string) {
    super(type);
    life.handles.add(this);
  }

  get isHolding(): boolean {
    return this.#isActive && this.#hasRef;
  }

  get description(): Opened['description'] {
    return { type: this.getProviderType(), site: Resource.siteOf(this), peer: this['peer'] ?? '' };
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  setActive(isActive: boolean): void {
    this.#change(isActive && !this.#isClosed, this.#hasRef);
  }

  ref(): void {
    if (!this.#isClosed) this.#change(this.#isActive, true);
  }

  unref(): void {
    this.#change(this.#isActive, false);
  }

  hasRef(): boolean {
    return this.#hasRef && !this.#isClosed;
  }

  close(callback?: Callback): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.setActive(false);
    this.release();
    loop.closing.push(() => {
      life.handles.delete(this);
      if (typeof callback === 'function') Resource.call(this, callback);
      hooks().emitDestroy(this.getAsyncId());
    });
  }

  /** Gives back what the handle holds of its host. */
  protected release(): void {}

  #change(isActive: boolean, hasRef: boolean): void {
    life.holds += Number(isActive && hasRef) - Number(this.isHolding);
    this.#isActive = isActive;
    this.#hasRef = hasRef;
  }
}

/** Work for the thread pool, which keeps the program running until it is done. */
export function inPool(costUs: number, done: () => void): void {
  life.holds++;
  life.host.inPool(Math.ceil(costUs), () => {
    life.holds--;
    done();
  });
}
