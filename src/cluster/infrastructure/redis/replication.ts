import { SECOND, type Us } from '../../../sim/time.ts';
import { Failure } from '../runtime/failure.ts';
import { method } from '../runtime/packet.ts';
import type { Service } from '../runtime/service.ts';
import { attempt, Signal, sleep, type Task } from '../runtime/tasks.ts';
import type { Effect, Keyspace } from './keyspace.ts';

/** The default of repl-timeout. */
const SILENCE_US: Us = 60 * SECOND;

/** A place in the stream of one life of a master. */
interface Offset {
  readonly life: number;
  readonly count: number;
}

export const SYNC = method<Offset, { readonly offset: Offset; readonly effects: readonly Effect[] }>('redis.sync');

/** Asynchronous. A replica copies whatever a restarted master has, even when that is nothing. */
export class Replication {
  /** Negative on a master. */
  master: number;
  isLinkUp = false;
  private readonly service: Service;
  private readonly keyspace: Keyspace;
  private readonly heardUs = new Map<number, Us>();
  private readonly backlog: Effect[] = [];
  private readonly grew = new Signal();

  constructor(service: Service, keyspace: Keyspace, master: number) {
    this.service = service;
    this.keyspace = keyspace;
    this.master = master;
  }

  get replicas(): number {
    return [...this.heardUs.values()].filter((atUs) => this.service.host.monotonicUs() - atUs < SILENCE_US).length;
  }

  feed(effects: readonly Effect[]): void {
    if (this.heardUs.size > 0) this.backlog.push(...effects);
    this.grew.notify();
  }

  *send({ life, count }: Offset, to: number): Task<{ offset: Offset; effects: Effect[] }> {
    const { service, backlog } = this;
    const { incarnation } = service.host;
    this.heardUs.set(to, service.host.monotonicUs());
    if (life === incarnation) yield* service.until(this.grew, () => backlog.length > count, SILENCE_US / 2);
    const effects = life === incarnation ? backlog.slice(count) : [...this.keyspace.items];
    return { offset: { life: incarnation, count: backlog.length }, effects };
  }

  /** Until it is made a master. */
  *follow(keep: (effects: readonly Effect[]) => Task): Task {
    const { service, keyspace } = this;
    for (let offset = { life: 0, count: 0 }; this.master >= 0;) {
      const answer = yield* attempt(service.call(this.master, SYNC, offset, SILENCE_US));
      this.isLinkUp = !(answer instanceof Failure);
      if (answer instanceof Failure) yield* sleep(SECOND);
      else if (this.master >= 0) {
        const stale = answer.offset.life === offset.life ? [] : [...keyspace.items.keys()];
        const effects = [...stale.map((key): Effect => [key, null]), ...answer.effects];
        for (const effect of effects) keyspace.apply(effect);
        ({ offset } = answer);
        yield* keep(effects);
      }
    }
  }
}
