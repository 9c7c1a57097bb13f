/** Several nodes in front of one correct store that survives restarts. A test says how each node deviates. */

import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import { defineProtocol, type Host, message, type NodeState, type WorkloadKind } from '../../src/library/firedrill.ts';
import { readBackOf } from '../../src/plan/facts/facts.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { adapter, type Json, LEASE_MS } from './stores.ts';

export const SILENCE = Symbol('no answer');
/** The node hands the request to n1, which answers the client directly. */
export const PASSED_ON = Symbol('passed on');

class Store {
  readonly log: { offset: number; value: string }[] = [];
  readonly keys = new Map<string, string>();
  readonly leases = new Map<string, number>();
  readonly commits = new Map<number | undefined, number>();
  /** The actions so far, such as `remove n3`. */
  readonly actions: string[] = [];
  readonly seen = new Set<number>();

  perform({ op, key, value, from, offset, partition, name }: Json, node: string): unknown {
    if (op === 'append') return this.log.push({ offset: this.log.length, value }) - 1;
    if (op === 'read' || op === 'poll') return this.log.slice(from);
    if (op === 'committed') return this.commits.get(partition) ?? null;
    if (op === 'dump') return { entries: `${this.log.length}`, ...Object.fromEntries(this.keys) };
    if (op === 'get') return Date.now() > (this.leases.get(key) ?? Infinity) ? null : (this.keys.get(key) ?? null);
    if (op === 'put' || op === 'lease') this.keys.set(key, value);
    if (op === 'lease') this.leases.set(key, Date.now() + 2 * LEASE_MS);
    if (op === 'renew' && Date.now() <= this.leases.get(key)!)
      return Boolean(this.leases.set(key, Date.now() + 2 * LEASE_MS));
    if (op === 'delete') this.keys.delete(key);
    if (op === 'commit') this.commits.set(partition, offset);
    if (op === 'action') this.actions.push(`${name} ${node}`);
    return op === 'delete' ? null : false;
  }
}

export interface Moment {
  readonly node: string;
  readonly hasRestarted: boolean;
  readonly upMs: number;
  readonly store: Store;
}

export interface Sketch {
  /** The default is a log. */
  readonly workload?: WorkloadKind;
  readonly size?: number;
  /** Returns undefined for the store's own answer. */
  answer?(input: Json, moment: Moment): unknown;
  /** What differs from the state of a node that follows n1. Without this function there is no state. */
  state?(moment: Moment): NodeState | false;
  /** Whether the node holds an answer back for 100 to 200 ms. */
  isLate?(moment: Moment): boolean;
  readonly more?: object;
}

export function sketched({ workload = { kind: 'log' }, size = 3, answer, state, isLate, more }: Sketch) {
  const hosts = new WeakSet<Host>();
  let store: Store;
  const serviceOf = (node: string) => (host: Host) => {
    const hasRestarted = hosts.has(host);
    if (!hasRestarted) store = new Store();
    hosts.add(host);
    const startMs = performance.now();
    const moment = (): Moment => ({ node, hasRestarted, upMs: performance.now() - startMs, store });
    const held: { sinceMs: number; send(): void }[] = [];
    // A property runs outside the nodes, where the clock is the real one.
    let lastTick = moment();
    // A state is read after each event of its node.
    function tick(): void {
      lastTick = moment();
      while (held.length > 0 && performance.now() - held[0]!.sinceMs >= 100) held.shift()!.send();
      host.setTimer(0, 100_000, 100_000, 0);
    }
    function reply(client: number, body: Json): void {
      const send = (): void => host.send(client, message('answer', body));
      if (isLate?.(moment())) held.push({ sinceMs: performance.now(), send });
      else send();
    }
    function onMessage(from: number, { body: { id, input, client = from } }: Json): void {
      if (client === from && store.seen.has(id)) return;
      store.seen.add(id);
      const own = answer?.(input, moment());
      if (own === SILENCE) return;
      if (own === PASSED_ON) host.send(0, message('request', { id, input, client }));
      else reply(client, { id, output: own === undefined ? store.perform(input, node) : own });
    }
    return { moment, lastTick: () => lastTick, onStart: tick, onTimer: tick, onMessage };
  };
  const names = Array.from({ length: size }, (_, at) => `n${at + 1}`);
  return defineProtocol({
    services: Object.fromEntries(names.map((name) => [name, serviceOf(name)])),
    workload: { ...workload, adapter, timeoutMs: 300 },
    ...(state && {
      state: ({ moment }: Json): NodeState => ({
        role: moment().node === 'n1' ? 'leader' : 'follower',
        ...state(moment()),
      }),
    }),
    faults: [],
    durationMs: 2_000,
    timeoutMs: 20_000,
    ...more,
  });
}

export async function resultOfSketch(sketch: Sketch, seed = 1) {
  return (await runSeed(await systemOf(sketched(sketch)), seed, false)).result;
}

/** A run without faults that has these settings. */
export async function resultWith(sketch: Sketch, settings: Record<string, number>, seed = 1) {
  const system = await systemOf(sketched(sketch));
  return (await runOn(system, { ...system.draw(seed), faults: [], settings }, { recording: false })).result;
}

/** The check that has failed, or who was read back and who was excused. */
export async function endOf(sketch: Sketch, seed = 1): Promise<string> {
  const { findings, facts } = await resultOfSketch(sketch, seed);
  if (findings.length > 0) return findings[0]!.site;
  const readBack = readBackOf({ facts })!;
  const excuses = readBack.excused.map(
    ({ node, item, excuse }) => `${node} ${item === 'watch' ? 'watch ' : ''}${excuse}`,
  );
  return [`${readBack.proved} of ${readBack.members}`, ...excuses].join(', ');
}
