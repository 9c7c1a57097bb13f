/** Looks in the nodes' metrics for a gauge that tells the leader from the others, so that `boot` can propose a `state`. */
import type { Engine } from '../../engine/engine.ts';
import { clusterOf } from '../../replicated/run/cluster.ts';
import { askForStatus } from '../../replicated/states/status-requests.ts';
import { MS } from '../../sim/time.ts';
import { readExposition } from '../../system/http/exposition.ts';
import type { ProgramsSubject } from '../../system/run/programs-subject.ts';

const PATH = '/metrics';
const POLL_US = 500 * MS;
/** The first election may be some seconds away. */
const POLLS_MAX = 8;
const LEADS = /(^|_)(leader|leading|primary|master)(_|$)/i;
const ROLE = /(role|(raft|node|server)_state)$/i;
/** These may be 1 on the first leader alone, and say nothing about a later one. */
const OF_THE_PAST = /_(total|count|sum|bucket|id|changes|seen|elections?|seconds)$|(^|_)(has|not?|became|become)_/i;

export interface LeaderGauge {
  /** The node that it shows as the leader. */
  readonly node: string;
  /** The key `state` of a definition, as source text. */
  readonly state: string;
}

/** Patterns for the samples by which this page may say that its node leads. */
function patternsIn(page: string): string[] {
  const read = readExposition(page, []);
  return (typeof read === 'string' ? [] : read.samples).flatMap(({ name, labels, value }) => {
    if (OF_THE_PAST.test(name) || !Number.isInteger(value)) return [];
    const role = labels.find(([, text]) => /^(leader|leading|primary|master)$/i.test(text));
    if (role !== undefined) return value === 1 ? `^${name}{.*${role[0]}="${role[1]}".*} 1\\b` : [];
    return (LEADS.test(name) && value === 1) || ROLE.test(name) ? `^${name}({.*})? ${value}\\b` : [];
  });
}

/** `pages` has the metrics of each node. A pattern is proposed, because many servers export such a gauge only when they lead. */
export function leaderGaugeIn(pages: ReadonlyMap<string, string>, port: number): LeaderGauge | undefined {
  const found = [...new Set([...pages.values()].flatMap(patternsIn))].flatMap((pattern) => {
    const nodes = [...pages].filter(([, page]) => new RegExp(pattern, 'm').test(page)).map(([node]) => node);
    return nodes.length === 1 ? { pattern, node: nodes[0]! } : [];
  });
  const [best] = found;
  if (best === undefined || found.some(({ node }) => node !== best.node)) return undefined;
  const read = `({ text }) => ({ role: /${best.pattern}/m.test(text) ? 'leader' : 'follower' })`;
  return { node: best.node, state: `state: { port: ${port}, path: '${PATH}', read: ${read} },` };
}

/** The returned map gets the page of each node that answers. */
function askAll(subject: ProgramsSubject, hosts: readonly number[], port: number): Map<string, string> {
  const pages = new Map<string, string>();
  for (const kernel of hosts.map((id) => subject.installations[id]!.kernel!))
    kernel.machine.act(() => {
      const viaLoopback = kernel.sockets.listeningAddresses.includes(`127.0.0.1:${port}`);
      askForStatus(kernel, { port, path: PATH, read: () => null }, viaLoopback, (answer) => {
        if (typeof answer !== 'string') pages.set(answer.node, answer.text);
      });
      kernel.finishEvent();
    });
  return pages;
}

/** This sends HTTP to ports that may speak another protocol, so nothing of the run may be judged afterwards. */
export function findLeaderGauge(engine: Engine, subject: ProgramsSubject): LeaderGauge | null {
  const cluster = clusterOf(engine.world);
  const hosts = cluster.nodes.map(({ id }) => id).filter((id) => !cluster.isExcused(id));
  const open = hosts.map((id) => subject.installations[id]!.kernel?.sockets.ports ?? []);
  let ports = hosts.length < 2 ? [] : open[0]!.filter((port) => open.every((each) => each.includes(port)));
  let last: LeaderGauge | undefined;
  for (let poll = 0; poll < POLLS_MAX && ports.length > 0 && engine.running; poll++) {
    const pages = new Map(ports.map((port) => [port, askAll(subject, hosts, port)]));
    engine.advance(engine.world.nowUs + POLL_US);
    const hasMetrics = (page: string): boolean => page !== '' && typeof readExposition(page, []) !== 'string';
    ports = ports.filter((port) => [...pages.get(port)!.values()].filter(hasMetrics).length === hosts.length);
    const [gauge] = ports.flatMap((port) => leaderGaugeIn(pages.get(port)!, port) ?? []);
    // A gauge may differ only for a moment.
    if (gauge !== undefined && gauge.state === last?.state && gauge.node === last.node) return gauge;
    last = gauge;
  }
  return null;
}
