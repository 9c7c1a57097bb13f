import { builtin, type Loose } from '../loader/files.ts';
import { life, NOWHERE, type Origin, perLife } from '../runtime/life.ts';
import { originHere } from '../runtime/sites.ts';

/** Connects each statement of Prisma's engine with the call, and the user's line, that has caused it. */

/** One request to the engine. */
export interface Call {
  readonly origin: Origin;
  /** The request as JSON. */
  readonly body?: string;
  /** The parameter types of its raw queries, by their SQL. */
  readonly rawTypes?: ReadonlyMap<string, readonly number[]>;
  /** `maxWait` of a transaction. The WebAssembly engine does not apply it to the wait for a connection. */
  readonly waitSeconds?: number;
  /** Ends the transaction that was begun for it. */
  rollBack?: () => void;
}

interface State {
  /** The call for which the engine is working. Null while it acts on a timer of its own. */
  working: Call | null;
  /** The line that made the query which is being started. */
  starting: Origin | undefined;
  /** The lines of the queries that have not reached the engine yet, by their JSON. */
  readonly asked: Map<string, Origin[]>;
}

export const state = perLife((): State => ({ working: null, starting: undefined, asked: new Map() }));

export const originNow = (): Origin => (life.host.isRecording ? originHere() : NOWHERE);

/**
 * Lets the engine work for a call in a turn of its own, as the native engine works apart from the program. All statements
 * that the engine sends in that turn are then this call's.
 */
export function turnOf(call: Call): Promise<void> {
  return new Promise((resolve) =>
    life.host.soon(() => {
      state().working = call;
      resolve();
    }),
  );
}

export function asCalledFrom(call: Call, write: () => void): void {
  const { origin, job } = life;
  life.origin = call.origin;
  life.job = undefined;
  write();
  life.origin = origin;
  life.job = job;
}

/** A timer that, like those of the native engine, keeps no program running. 0 seconds mean never. Returns what cancels it. */
export function inBackground(seconds: number, action: () => void): () => void {
  if (!(seconds > 0)) return () => {};
  const timers = builtin('timers');
  const timer = timers.setTimeout(action, seconds * 1_000).unref();
  return () => timers.clearTimeout(timer);
}

/** Wraps the client's function that makes a query which starts when it is awaited. */
export function lazily(create: Loose): Loose {
  if (!life.host.isRecording) return create;
  const own = state();
  const origin = own.starting ?? originHere();
  const start = (callback: Loose) => (transaction: Loose) => {
    const before = own.starting;
    // The statements of `$transaction([...])` cannot be told apart, so they all have the line of that call.
    own.starting = transaction?.kind === 'batch' ? undefined : origin;
    try {
      return callback(transaction);
    } finally {
      own.starting = before;
    }
  };
  return (callback: Loose, ...rest: unknown[]) => create(start(callback), ...rest);
}

/** The client queues a request for the engine. */
export function asked(request: Loose): Loose {
  if (!life.host.isRecording) return request;
  const { starting, asked: all } = state();
  const key = JSON.stringify(request.protocolQuery);
  all.set(key, [...(all.get(key) ?? []), starting ?? originHere()]);
  return request;
}

/** The line of the first of the queries that reach the engine together. */
export function originOf(queries: readonly unknown[]): Origin {
  if (!life.host.isRecording) return NOWHERE;
  const { asked: all } = state();
  const origins = queries.map((query) => {
    const key = JSON.stringify(query);
    const origin = all.get(key)?.shift();
    if (all.get(key)?.length === 0) all.delete(key);
    return origin;
  });
  return origins[0] ?? originHere();
}
