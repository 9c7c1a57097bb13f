import type { HttpRequest } from '../../platform/host/host-fleet.ts';
import type { Host, Message } from '../../sim/api.ts';
import type { World } from '../../sim/world.ts';
import { NOBODY } from '../raft/entry.ts';
import { RAFT_TAGS_END } from '../raft/messages.ts';
import type { Call } from './observe.ts';

export const HTTP_TAG = { request: RAFT_TAGS_END, reply: RAFT_TAGS_END + 1 } as const;

/** In the place of a status: nothing listens. */
export const REFUSED = 0;
const HEAD_BYTES = 128;

/** `id0` is the life of the sender, `id1` counts its requests. Clients send calls ready parsed, which spares the text. */
export interface Request extends Message {
  readonly asks: Call | HttpRequest;
}

export interface Reply extends Message {
  readonly code: number;
  readonly version: number;
  /** The host that a redirect leads to, if it leads to one that speaks HTTP there. */
  readonly location: number;
}

export function replyTo({ id0, id1 }: Request, code: number, version = 0, location = NOBODY): Reply {
  const digest = (version << 10) | code;
  return { kind: 'reply', tag: HTTP_TAG.reply, id0, id1, digest, sizeBytes: HEAD_BYTES, code, version, location };
}

export function describeHttp(message: Request | Reply): string {
  if ('code' in message)
    return `reply #${message.id1} ${message.code === REFUSED ? 'connection refused' : message.code}`;
  const { asks } = message;
  return `request #${message.id1} ${'op' in asks ? `${asks.op} ${asks.key}` : `${asks.method} ${asks.path}`}`;
}

/**
 * What the hosts' kernels add to the packets of the simulated network for HTTP: a request is delivered at most once, and a
 * host without a process refuses it. Raft gets no such help.
 */
export class Tcp {
  private readonly world: World;
  /** By link: the newest request that was delivered. A sender has given up all before it. */
  private readonly newest = new Map<number, Request>();

  constructor(world: World) {
    this.world = world;
  }

  send(host: Host, to: number, number: number, asks: Request['asks']): void {
    const { machines, network } = this.world;
    const sizeBytes = HEAD_BYTES + ('op' in asks ? asks.value : asks.body).length;
    const id0 = host.incarnation;
    const request = { kind: 'request', tag: HTTP_TAG.request, id0, id1: number, digest: number, sizeBytes, asks };
    const { powered, isUp } = machines[to]!;
    if (powered && !isUp && !network.isCut(host.id, to)) network.send(to, host.id, replyTo(request, REFUSED));
    else host.send(to, request);
  }

  delivers(from: number, to: number, request: Request): boolean {
    const link = from * this.world.machines.length + to;
    const last = this.newest.get(link);
    if (last !== undefined && (request.id0 - last.id0 || request.id1 - last.id1) <= 0) return false;
    this.newest.set(link, request);
    return true;
  }
}
