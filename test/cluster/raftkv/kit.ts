import type { Answer, Cluster } from '../../../src/cluster/raftkv/cluster.ts';
import type { SETTINGS } from '../../../src/cluster/raftkv/settings.ts';
import { systemOf } from '../../../src/cluster/registry/registry.ts';
import { blankPlan } from '../../../src/engine/blank-plan.ts';
import type { Engine } from '../../../src/engine/engine.ts';
import { begin } from '../../../src/engine/run.ts';
import type { Machine } from '../../../src/sim/host/machine.ts';
import { isolateOne } from '../../../src/sim/network/partition.ts';
import { MS, SECOND } from '../../../src/sim/time.ts';

export interface Setup {
  readonly servers?: number;
  readonly spares?: number;
  readonly guardsOff?: string[];
  readonly settings?: Partial<typeof SETTINGS>;
}

/** A formed RaftKV without clients, which a test speaks HTTP to. */
export class Bench {
  readonly engine: Engine;
  readonly cluster: Cluster;

  constructor({ servers = 1, spares = 0, guardsOff = [], settings = {} }: Setup = {}) {
    const cluster = { replicaCount: servers + spares, clientCount: 0, ...(spares > 0 && { spares }) };
    // As in a scenario, files are changed by hand here, so the checkers that need to know of every damage are off.
    const plan = {
      ...blankPlan('raftkv', 1, { ...cluster, restart: 'no' }),
      guardsOff,
      settings,
      variant: 'safe' as const,
    };
    this.engine = begin(systemOf('raftkv'), plan, { recording: true, recordOnly: true }, null);
    this.cluster = this.engine.subject as Cluster;
    this.cluster.start();
    this.wait(3);
  }

  get failed(): string[] {
    return [...new Set(this.engine.findings.map(({ property }) => property))];
  }

  get leader(): number {
    return this.cluster.surface.primaryHost();
  }

  machine(host = 0): Machine {
    return this.cluster.world.machines[host]!;
  }

  wait(seconds: number): void {
    this.engine.advance(this.engine.world.nowUs + seconds * SECOND);
  }

  /** `line` such as `PUT /keys/a?ttl=1s`. Code 0: no answer. */
  http(line: string, body: string | object = '', host = this.leader, headers: string[] = []): Answer {
    const [method = '', path = '', query = ''] = line.split(/[ ?]/);
    const request = { method, path, query, headers, body: typeof body === 'string' ? body : JSON.stringify(body) };
    const answers: Answer[] = [];
    if (this.cluster.request(host, host, request, (answer) => answers.push(answer))) {
      this.engine.advanceUntil(() => answers.length > 0, MS, this.engine.world.nowUs + 20 * SECOND);
    }
    return answers[0] ?? { code: 0, body: '', contentType: '', headers: [] };
  }

  json(line: string, body: string | object = '', host = this.leader) {
    return JSON.parse(this.http(line, body, host).body);
  }

  /** Returns how many were acknowledged. */
  fill(prefix: string, count: number): number {
    const codes = Array.from({ length: count }, (_, nth) => this.http(`PUT /keys/${prefix}${nth}`, 'value').code);
    return codes.filter((code) => code === 201).length;
  }

  /** -1 while the server is down. */
  keys(host = 0): number {
    return this.cluster.status(host)?.items.size ?? -1;
  }

  restart(host = 0, meanwhile: (disk: Machine['disk']) => void = () => {}): void {
    this.machine(host).stop('stop');
    meanwhile(this.machine(host).disk);
    this.machine(host).start();
    this.wait(1);
  }

  /** Returns what ends it. */
  isolate(host: number): () => void {
    const { network } = this.cluster.world;
    const others = this.cluster.servers.filter((other) => other !== host);
    network.cut('test', isolateOne(host, others, 'both'));
    return () => network.heal('test');
  }

  lastLine(host = 0): string {
    return this.machine(host).journal.at(-1)?.text ?? '';
  }
}
