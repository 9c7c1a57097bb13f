import { NOBODY } from '../../raft/entry.ts';
import type { Call, Result } from '../observe.ts';
import { commandOf, isExpired, type Write } from '../store/command.ts';
import type { Context } from '../store/context.ts';
import type { Store, WriteStatus } from '../store/store.ts';
import type { Replica } from './replica.ts';

type Respond = (result: Result) => void;

const DONE = { get: 200, put: 201, delete: 204, cas: 200, 'set-ttl': 200 } as const;

export function refusal(code: number): Result {
  return { code, item: undefined, source: 'none' };
}

/** Reads and writes of single keys, on a single node or through Raft. */
export class Keys {
  private readonly context: Context;
  private readonly store: Store;
  private readonly replica: Replica | null;

  constructor(context: Context, store: Store, replica: Replica | null) {
    this.context = context;
    this.store = store;
    this.replica = replica;
  }

  serve(client: number, call: Call, respond: Respond): void {
    const { store, replica } = this;
    const { host, observer, guards } = this.context;
    const leader = replica?.raft.leader;
    if (leader === null && !call.isStale) {
      respond(refusal(replica?.raft.state.leader === NOBODY ? 503 : 307));
      return;
    }
    const number = observer.onCall(client, call);
    const answer: Respond = (result) => {
      observer.onAnswer(host.id, number, call, result, store);
      respond(result);
    };
    if (call.op !== 'get') this.write(call, call.op, answer);
    else if (!leader || call.isStale || guards.waives('reads-confirmed')) this.read(call, answer);
    else {
      this.replica!.read((isConfirmed) => {
        host.reached(isConfirmed ? 'read-confirmed' : 'read-lost-its-leader');
        if (isConfirmed) store.whenApplied(() => this.read(call, answer));
        else answer(refusal(503));
      });
    }
  }

  private read(call: Call, answer: Respond): void {
    const { host, counters, guards } = this.context;
    const { cache, items } = this.store;
    const cached = cache?.get(call.key);
    const item = cached ?? items.get(call.key);
    const source = cached === undefined ? 'memory' : 'cache';
    counters.gets++;
    if (cached === undefined) cache?.set(call.key, item);
    if (item === undefined) answer({ code: 404, item, source });
    else if (!isExpired(item, host.wallUs()) || (cached !== undefined && guards.waives('cache-honours-ttl'))) {
      answer({ code: 200, item, source });
    } else if (call.isStale || guards.waives('expiry-logged')) answer({ code: 404, item: undefined, source });
    else {
      // Logged before it is told: under a clock that is behind this one the key would be back.
      host.reached('key-expired');
      this.write(call, 'expire', answer);
    }
  }

  private write(call: Call, op: Write['op'], answer: Respond): void {
    const { store, replica } = this;
    const { host, guards, slab } = this.context;
    const { key, value, version } = call;
    const ttlUs = call.ttlUs > 0 && replica !== null && guards.waives('ttl-stored') ? 0 : call.ttlUs;
    const command = commandOf({ op, key, value, version, ttlUs, atUs: host.wallUs() }, slab);
    const done = (outcome: WriteStatus): void => {
      const item = store.items.get(key);
      const isRefused = outcome === 'refused' || (op === 'expire' && item === undefined);
      if (outcome === 'failed') host.log('error', () => `Failed to apply ${op.toUpperCase()} command: key=${key}`);
      const code = isRefused ? (op === 'cas' ? 409 : 404) : DONE[call.op];
      answer(outcome === 'failed' ? refusal(500) : { code, item, source: 'log' });
    };
    if (op === 'delete' && guards.waives('reads-applied-only')) {
      store.items.delete(key);
      store.cache?.clear();
    }
    if (replica === null) store.submit(command, 0, done);
    else if (!replica.propose(command, done)) answer(refusal(503));
  }
}
