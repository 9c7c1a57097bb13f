/** Looks on while a plan runs, and writes down its steps. It changes nothing, so the run keeps its hash. */
import { posix } from 'node:path';
import { type Attempt, isOk } from '../../../engine/histories/workloads/attempt.ts';
import { masked } from '../../../plan/secrets/masking.ts';
import type { FaultEvent, TraceEvent } from '../../../sim/events.ts';
import type { Us } from '../../../sim/time.ts';
import { kindOfFile } from '../../../system/faults/crash-points/sites.ts';
import type { ProgramsSubject } from '../../../system/run/programs-subject.ts';
import type { Link, Step } from '../schedule.ts';
import { NodeListener, type Notes } from './node-listener.ts';

export class Listener implements Notes {
  readonly steps: Step[] = [];
  readonly notPlayed = new Set<string>();
  /** The paths of all file calls, with their folders. */
  readonly written = new Set<string>();
  readonly subject: ProgramsSubject;
  private readonly nodes = new Map<number, NodeListener>();
  private readonly hostNames: ReadonlySet<string>;
  private readonly open = new Map<Attempt, Step & { readonly id: number }>();
  private attemptCount = 0;
  private cutLinks = '';

  /** To be made before the first event. */
  constructor(subject: ProgramsSubject) {
    const { world, servers, installations, faults } = subject;
    this.subject = subject;
    this.hostNames = new Set(servers.length > 1 ? servers.map((host) => world.machines[host]!.name) : []);
    for (const host of servers)
      this.nodes.set(host, new NodeListener(world.machines[host]!, installations[host]!, this));
    const { trace } = world;
    const record = trace.record.bind(trace);
    trace.record = (...fields) => {
      record(...fields);
      this.hear(fields[2], fields[7], fields[6]);
    };
    const visit = faults.calls.visit.bind(faults.calls);
    faults.calls.visit = (call) => {
      this.written.add(call.path).add(posix.dirname(call.path));
      const visits = [this.nodes.get(call.host)?.onCall(world.nowUs, call), visit(call)];
      return (moment) => {
        for (const each of visits) each?.(moment);
      };
    };
  }

  kindOf(path: string): string {
    return kindOfFile(masked(path), this.hostNames);
  }

  private hear(host: number, event: TraceEvent | undefined, text: string): void {
    const { engine, world } = this.subject;
    if (!engine.running) return;
    this.lookAtClients();
    this.lookAtLinks(world.nowUs);
    for (const node of this.nodes.values()) node.look(world.nowUs);
    if (event?.type === 'fault') this.onFault(event);
    if (event !== undefined) this.nodes.get(host)?.hear(world.nowUs, event, text);
  }

  private onFault({ fault: { kind }, hosts }: FaultEvent): void {
    const isOnClient = /^(process|host)\./.test(kind) && hosts.some((host) => !this.nodes.has(host));
    if (isOnClient) this.notPlayed.add(`${kind} on a client`);
    else if (!this.subject.engine.nemesis.kindOf({ kind }).isPlayed) this.notPlayed.add(kind);
  }

  private lookAtClients(): void {
    const { evidence, world } = this.subject;
    for (const [attempt, send] of this.open) {
      if (attempt.returnUs === null) continue;
      this.open.delete(attempt);
      if (!isOk(attempt)) continue;
      Object.assign(send, { isAnswered: true });
      this.steps.push({ atUs: world.nowUs, do: 'answer', id: send.id });
    }
    for (; this.attemptCount < evidence.attempts.length; this.attemptCount++) {
      const attempt = evidence.attempts[this.attemptCount] as Attempt;
      const { node, input } = attempt;
      // A user's own clients name no node.
      if (node === undefined) continue;
      const [id, client] = [this.attemptCount, world.machines[attempt.client]!.name];
      const send = { atUs: world.nowUs, do: 'send', id, client, node, input, isAnswered: false } as const;
      this.steps.push(send);
      this.open.set(attempt, send);
    }
  }

  /** A clogged link holds packets back. On a real one they are dropped, and TCP sends them again. */
  private lookAtLinks(atUs: Us): void {
    const { network, machines } = this.subject.world;
    const links: Link[] = [];
    for (const from of machines)
      for (const to of machines) {
        if (from === to || from.id === network.observer || to.id === network.observer) continue;
        if (network.isCut(from.id, to.id) || network.link(from.id, to.id).clogUntilUs > atUs)
          links.push([from.name, to.name]);
      }
    if (links.join() === this.cutLinks) return;
    this.cutLinks = links.join();
    this.steps.push({ atUs, do: 'cut', links });
  }
}
