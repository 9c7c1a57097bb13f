import type { WorkloadPlan } from '../../plan/plan.ts';
import type { Host, Message, Process } from '../../sim/api.ts';
import { chance, DOMAIN, mix4, scale } from '../../sim/mix.ts';
import type { Us } from '../../sim/time.ts';
import { NOBODY } from '../raft/entry.ts';
import type { Load } from './cluster.ts';
import type { Call } from './observe.ts';
import type { Reply, Tcp } from './wire.ts';

const TIMER = { next: 0, timeout: 1 } as const;
const DRAW = { key: 0, hot: 1, read: 2, kind: 3, size: 4, server: 5 } as const;

/** What the clients of a run share. */
export interface Clientele {
  readonly seed: number;
  readonly workload: WorkloadPlan;
  readonly load: Load;
  readonly tcp: Tcp;
  /** By host, where a fault sets a client's pause. */
  readonly paceUs: Map<number, Us>;
  /** One string for each key, which maps then compare by identity. */
  readonly keys: string[];
  isActive: boolean;
  /** The addresses that they are given. */
  servers(): readonly number[];
  onInvoke(): void;
  onReturn(host: number): void;
  onUnknown(host: number): void;
  /** A write has ended, which was first sent to that server. */
  onWrite(server: number, isAnswered: boolean): void;
}

/**
 * One request at a time. RaftKV has no sessions, so a request that failed is never repeated (AMB-65): the client turns to
 * another server with a new one.
 */
export class Client implements Process {
  /** Number of the operation in flight; 0: none. */
  request = 0;
  acknowledged = 0;
  /** It goes on until one put is acknowledged. */
  isProbing = false;
  private readonly host: Host;
  private readonly all: Clientele;
  private begun = 0;
  private sent = 0;
  private call: Call | null = null;
  private isRedirected = false;
  private server = 0;
  /** Where the operation in flight was sent first. */
  private asked = 0;
  private readonly versions = new Map<string, number>();

  constructor(host: Host, all: Clientele) {
    this.host = host;
    this.all = all;
  }

  probe(): void {
    this.isProbing = true;
    if (this.call === null) this.begin();
  }

  onStart(): void {
    this.pause(0);
  }

  onTimer(timer: number): void {
    const { isActive, workload } = this.all;
    const hasMore = workload.operationsMax === 0 || this.acknowledged < workload.operationsMax;
    if (timer === TIMER.timeout) this.fail(true);
    else if (this.call === null && (this.isProbing || (isActive && hasMore))) this.begin();
  }

  onMessage(_from: number, message: Message): void {
    const { id0, id1, code, version, location } = message as Reply;
    const { call, host, all } = this;
    if (call === null || id0 !== host.incarnation || id1 !== this.sent) return;
    if (location !== NOBODY && !this.isRedirected) {
      this.isRedirected = true;
      this.server = location;
      this.send(location, call);
    } else if ((code >= 200 && code < 300) || code === 404 || code === 409) {
      if (all.load.casPercent > 0) this.versions.set(call.key, version);
      if (call.op === 'put') this.isProbing = false;
      this.acknowledged++;
      all.onReturn(host.id);
      if (call.op !== 'get') all.onWrite(this.asked, true);
      this.pause(0);
    } else this.fail(code === 500);
  }

  onDisk(): void {}

  private draw(purpose: number): number {
    return mix4(this.all.seed, DOMAIN.clientOperation, this.host.id, this.host.incarnation, this.begun, purpose);
  }

  private begin(): void {
    const { load } = this.all;
    this.request = ++this.begun;
    this.isRedirected = false;
    this.call = this.drawCall();
    this.all.onInvoke();
    this.asked = this.call.isStale || load.followsLeader === 0 ? this.anyServer() : this.server;
    this.send(this.asked, this.call);
  }

  private drawCall(): Call {
    const { host, begun, isProbing } = this;
    const { load, workload } = this.all;
    const key = this.drawKey();
    const percent = isProbing ? 100 : scale(this.draw(DRAW.kind), 0, 99);
    if (!isProbing && chance(this.draw(DRAW.read), load.readPer65536)) {
      return { op: 'get', key, value: '', version: 0, ttlUs: 0, isStale: percent < load.stalePercent };
    }
    if (percent < load.deletePercent) return { op: 'delete', key, value: '', version: 0, ttlUs: 0, isStale: false };
    const sizeBytes = scale(this.draw(DRAW.size), workload.bodyBytesMin, workload.bodyBytesMax);
    const value = `v${host.id}-${host.incarnation}-${begun}`.padEnd(sizeBytes, '.');
    const rest = percent - load.deletePercent - load.casPercent;
    if (rest < 0) return { op: 'cas', key, value, version: this.versions.get(key) ?? 0, ttlUs: 0, isStale: false };
    return { op: 'put', key, value, version: 0, ttlUs: rest < load.ttlPercent ? load.ttlUs : 0, isStale: false };
  }

  private drawKey(): string {
    const { host, begun } = this;
    const { keyPattern, keyCount } = this.all.load;
    if (keyPattern === 'fresh') return `k${host.id}-${host.incarnation}-${begun}`;
    if (keyPattern === 'cyclic') return `k${begun % keyCount}`;
    const isHot = keyPattern === 'hot' && scale(this.draw(DRAW.hot), 0, 9) > 0;
    const number = scale(this.draw(DRAW.key), 0, Math.ceil(keyCount / (isHot ? 10 : 1)) - 1);
    this.all.keys[number] ??= `k${number}`;
    return this.all.keys[number];
  }

  private anyServer(): number {
    const servers = this.all.servers();
    return servers[scale(this.draw(DRAW.server), 0, servers.length - 1)]!;
  }

  private send(to: number, call: Call): void {
    const { tcp, workload } = this.all;
    tcp.send(this.host, to, ++this.sent, call);
    this.host.setTimer(TIMER.timeout, workload.retryUs, workload.retryUs, 0);
  }

  private fail(isUnknown: boolean): void {
    if (isUnknown) this.all.onUnknown(this.host.id);
    if (this.call!.op !== 'get') this.all.onWrite(this.asked, false);
    if (!this.call!.isStale) this.server = this.anyServer();
    this.pause(this.all.workload.retryUs >> 1);
  }

  private pause(atLeastUs: Us): void {
    const { host, all } = this;
    const fixedUs = this.isProbing ? 0 : (all.paceUs.get(host.id) ?? -1);
    const minUs = Math.max(atLeastUs, fixedUs < 0 ? all.load.thinkUsMin : fixedUs);
    this.call = null;
    this.request = 0;
    host.cancelTimer(TIMER.timeout);
    host.setTimer(TIMER.next, minUs, Math.max(minUs, fixedUs < 0 ? all.load.thinkUsMax : fixedUs), this.begun);
  }
}
