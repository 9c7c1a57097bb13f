import type { HttpRequest } from '../../../platform/host/host-fleet.ts';
import type { Us } from '../../../sim/time.ts';
import { NOBODY } from '../../raft/entry.ts';
import type { Answer, Served } from '../cluster.ts';
import type { Call, Result } from '../observe.ts';
import { RateLimit } from '../server/access.ts';
import { Keys, refusal } from '../server/keys.ts';
import type { Replica } from '../server/replica.ts';
import type { Context } from '../store/context.ts';
import type { Store } from '../store/store.ts';
import { type Request, replyTo } from '../wire.ts';
import { failure } from './exchange.ts';
import { route } from './routes.ts';

const METHOD = { get: 'GET', put: 'PUT', delete: 'DELETE', cas: 'POST', 'set-ttl': 'PUT' } as const;

/** Where a server's requests are counted, and what it says of them. */
export interface Meter {
  readonly onServed: ((host: number, served: Served) => void) | null;
  metrics(host: number): string;
}

/** The open HTTP port. */
export class Listener {
  private readonly context: Context;
  private readonly store: Store;
  private readonly replica: Replica | null;
  private readonly meter: Meter;
  private readonly keys: Keys;
  private readonly limit: RateLimit;

  constructor(context: Context, store: Store, replica: Replica | null, meter: Meter) {
    this.context = context;
    this.store = store;
    this.replica = replica;
    this.meter = meter;
    this.keys = new Keys(context, store, replica);
    this.limit = new RateLimit(context);
  }

  /** From the network. Clients are taken to hold a valid token. */
  onRequest(from: number, request: Request): void {
    const { asks } = request;
    if (!('op' in asks)) {
      this.serve(from, asks, ({ code }) => this.reply(from, request, code, 0));
      return;
    }
    const beganUs = this.context.host.monotonicUs();
    const done = (result: Result): void => {
      this.reply(from, request, result.code, result.item?.version ?? 0);
      if (this.meter.onServed === null) return;
      const { op, key, value } = asks;
      const asked = { method: METHOD[op], path: `/keys/${key}${op === 'cas' ? '/cas' : ''}`, body: value };
      this.count(
        asked,
        { code: result.code, body: op === 'get' ? (result.item?.value ?? '') : '' },
        beganUs,
        asks,
        result,
      );
    };
    if (this.limit.admits(from)) this.keys.serve(from, asks, done);
    else done(refusal(429));
  }

  serve(from: number, request: HttpRequest, done: (answer: Answer) => void): void {
    const { context, store, replica } = this;
    const beganUs = context.host.monotonicUs();
    let about: [Call?, Result?] = [];
    const respond = (answer: Answer): void => {
      this.count(request, answer, beganUs, ...about);
      done(answer);
    };
    const call = (asked: Call, answered: (result: Result) => void): void =>
      this.keys.serve(from, asked, (result) => {
        about = [asked, result];
        answered(result);
      });
    const metrics = (): string => this.meter.metrics(context.host.id);
    if (this.limit.admits(from)) route({ context, store, replica, request, call, metrics, respond });
    else respond(failure(429, 'rate limit exceeded'));
  }

  private reply(to: number, request: Request, code: number, version: number): void {
    const { host, guards } = this.context;
    const location = code === 307 && !guards.waives('redirect-to-http') ? this.replica!.raft.state.leader : NOBODY;
    host.send(to, replyTo(request, code, version, location));
  }

  private count(
    { method, path, body }: Pick<HttpRequest, 'method' | 'path' | 'body'>,
    answer: Pick<Answer, 'code' | 'body'>,
    beganUs: Us,
    call?: Call,
    result?: Result,
  ): void {
    const { host } = this.context;
    this.meter.onServed?.(host.id, {
      method,
      path,
      code: answer.code,
      operation: call === undefined || call.op === 'set-ttl' ? '' : call.op,
      isCacheHit: result?.source === 'cache',
      tookUs: host.monotonicUs() - beganUs,
      requestBytes: body.length,
      responseBytes: answer.body.length,
    });
  }
}
