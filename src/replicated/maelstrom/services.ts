import { isDeepStrictEqual } from 'node:util';
import { type Stream, stream } from '../../sim/random.ts';
import type { Body } from './wire.ts';

interface Version {
  /** The number of the write among all writes. */
  readonly time: number;
  readonly value: unknown;
}

const failure = (code: number, text: string): Body => ({ type: 'error', code, text });

/** The stores and the timestamp oracle that Maelstrom offers to nodes. As there, no fault hits them. */
export class MaelstromServices {
  private readonly draw: Stream;
  private readonly versions = new Map<string, Version[]>();
  /** By host: the latest time of `seq-kv` that it has seen. */
  private readonly seen = new Map<number, number>();
  private time = 0;

  constructor(seed: number) {
    this.draw = stream(seed, 'maelstrom');
  }

  answer(host: number, service: string, body: Body): Body {
    const { type } = body;
    if (!(service === 'lin-tso' ? ['ts'] : ['read', 'write', 'cas']).includes(type))
      return failure(10, `${service} does not support ${type}`);
    if (type === 'ts') return { type: 'ts_ok', ts: this.time++ };
    const key = JSON.stringify([service, body['key']]);
    const versions = this.versions.get(key) ?? [];
    const time = this.viewOf(host, service, type);
    const found = versions.findLast((version) => version.time <= time);
    const creates = type === 'write' || (type === 'cas' && body['create_if_not_exists'] === true);
    if (found === undefined && !creates) return failure(20, 'the key does not exist');
    if (type === 'read') return { type: 'read_ok', value: found!.value };
    if (type === 'cas' && found !== undefined && !isDeepStrictEqual(found.value, body['from']))
      return failure(22, 'the key has another value');
    versions.push({ time: ++this.time, value: body[type === 'cas' ? 'to' : 'value'] });
    this.versions.set(key, versions);
    if (service === 'seq-kv') this.seen.set(host, this.time);
    return { type: `${type}_ok` };
  }

  /** The time whose state a request sees. `seq-kv` never goes back for one node, and `lww-kv` may. */
  private viewOf(host: number, service: string, type: string): number {
    const { time, draw, seen } = this;
    if (service === 'lin-kv') return time;
    if (service === 'lww-kv') return time - draw.pick([0, 0, draw.int(0, 8)]);
    seen.set(host, type === 'read' ? draw.int(seen.get(host) ?? 0, time) : time);
    return seen.get(host)!;
  }
}
