import { refusing } from '../runtime/errors.ts';
import { type Callback, perLife } from '../runtime/life.ts';

const channels = perLife(() => new Map<unknown, ReturnType<typeof makeChannel>>());
const untraced = (action: Callback, _: unknown, self: unknown, ...args: unknown[]) => action.apply(self, args);

function makeChannel(name: string) {
  const listeners = new Set<Callback>();
  return {
    name,
    get hasSubscribers() {
      return listeners.size > 0;
    },
    subscribe: (listener: Callback) => void listeners.add(listener),
    unsubscribe: (listener: Callback) => listeners.delete(listener),
    publish(message: unknown) {
      for (const listener of [...listeners]) listener(message, name);
    },
  };
}

function channel(name: string) {
  if (!channels().has(name)) channels().set(name, makeChannel(name));
  return channels().get(name)!;
}

/** `node:diagnostics_channel`. Packages may trace, but nobody can listen to that. */
export const diagnostics = {
  channel,
  hasSubscribers: (name: string) => channel(name).hasSubscribers,
  subscribe: (name: string, listener: Callback) => channel(name).subscribe(listener),
  unsubscribe: (name: string, listener: Callback) => channel(name).unsubscribe(listener),
  tracingChannel: (name: string) => ({
    ...Object.fromEntries(
      ['start', 'end', 'asyncStart', 'asyncEnd', 'error'].map((each) => [each, channel(`tracing:${name}:${each}`)]),
    ),
    hasSubscribers: false,
    subscribe: refusing('subscribing to a tracing channel'),
    traceSync: untraced,
    tracePromise: untraced,
  }),
};
