/** Builds the hosts of a real run, and checks the lines and the exits of its nodes. */
import { join } from 'node:path';
import { readableLine, withoutColours } from '../../../plan/log-line.ts';
import { type Resolved, resolved } from '../../../system/definition/defaults.ts';
import type { SystemDefinition } from '../../../system/definition/programs.ts';
import { SETUP_HOST } from '../../../system/definition/startup.ts';
import { Ext4 } from '../machine/ext4.ts';
import { Host } from '../machine/host.ts';
import { ModelDisk } from '../machine/model-disk.ts';
import { Network } from '../machine/network.ts';
import type { Ending, HeldCall } from '../machine/program.ts';
import type { RunOrder } from '../outcome.ts';
import type { Schedule } from '../schedule.ts';
import { Clients } from './clients.ts';
import { type HostProgram, programsOn, workloadOf } from './config.ts';
import type { End } from './last-words.ts';
import { type NodeListener, RealNode } from './node.ts';
import type { Notes } from './notes.ts';
import { Requests } from './requests.ts';
import { States } from './states.ts';

interface Placed {
  readonly host: Host;
  readonly programs: readonly HostProgram[];
}

export class Cluster implements NodeListener {
  readonly definition: Resolved<SystemDefinition>;
  readonly notes: Notes;
  readonly network: Network;
  readonly hosts: readonly Placed[];
  readonly nodes: readonly RealNode[];
  readonly clients: Clients;
  readonly requests: Requests;
  readonly states: States;
  /** How long a node may take to start or to answer. A slow boot raises it. */
  patienceMs = 6_000;
  /** From then on the exit of a member is a failure. */
  hasBooted = false;
  /** The nodes that have been given an error of their disk, which is a reason to exit. */
  readonly withDiskError = new Set<RealNode>();
  readonly startListeners: ((node: RealNode) => void)[] = [];
  onCall: (node: RealNode, call: HeldCall) => void = (_, call) => call.go();

  constructor(definition: SystemDefinition, schedule: Schedule, order: RunOrder, notes: Notes) {
    const { scratch, tools } = order;
    const network = new Network(tools, scratch);
    const isNode = (name: string): boolean => Object.hasOwn(definition.services, name);
    this.definition = resolved(definition);
    this.notes = notes;
    this.network = network;
    this.hosts = schedule.hosts.map((scheduled, at) => {
      const { name, address } = scheduled;
      const programs = programsOn(scheduled, definition, schedule, join(order.folder, 'parts'));
      const folder = join(scratch, `disk${at}`);
      const disk = isNode(name) && order.disk === 'ext4' ? new Ext4(folder, tools) : new ModelDisk(folder);
      const [mounts, given] = [programs.flatMap((each) => each.mounts), programs.flatMap((each) => each.given)];
      const tree = {
        mounts,
        given: [...namesFiles(schedule), ...given],
        written: schedule.written,
        hidden: schedule.hidden,
      };
      return { host: new Host({ name, address, disk, network, tools, tree }), programs };
    });
    this.nodes = this.hosts
      .filter(({ host }) => isNode(host.name))
      .map(({ host, programs }, id) => new RealNode(id, host, programs, this));
    this.clients = new Clients(workloadOf(this.definition, schedule, tools.sandbox), schedule, notes);
    this.clients.processOf = (name) => this.nodes.find((node) => node.name === name && node.isRunning)?.life;
    this.requests = new Requests(this.clients.workload, schedule.steps);
    this.states = new States(definition, this.nodes, this.clients, notes);
  }

  /** Makes the disks and the network, and starts the adapters. */
  async install(): Promise<void> {
    await Promise.all(this.hosts.flatMap(({ host }) => [host.install(), host.connect()]));
    for (const { host, programs } of this.hosts)
      if (host.name !== SETUP_HOST && !this.nodes.some((node) => node.host === host))
        this.clients.start(host, programs[0]!);
  }

  /** The nth node to try for a request that any node may get. Every second one is the leader, if that is known. */
  anyNode(nth: number): RealNode {
    const { leaders, asked } = this.states;
    const leader = leaders.find((node) => asked.includes(node));
    if (leader === undefined) return asked[nth % asked.length]!;
    return nth % 2 === 0 ? leader : asked[(nth >> 1) % asked.length]!;
  }

  onStart(node: RealNode): void {
    this.notes.log(node.name, 'starts');
    for (const listener of this.startListeners) listener(node);
  }

  onLine(node: RealNode, line: string): void {
    this.notes.quote(node.name, `prints ${readableLine(line)}`);
    this.states.onLine(node, line);
    const fatal = this.matchOf('fatal', line);
    if (fatal === undefined || this.isHarmless(line)) return;
    const args = { on: node.name, line: readableLine(line) };
    this.notes.fail(
      { property: 'INV-NO-EXCEPTION', site: `fatal-line: ${fatal.source}`, args },
      `${node.name} printed: ${readableLine(line)}`,
    );
  }

  hookOf(node: RealNode): (bytes: Buffer) => void {
    return this.states.hookOf(node);
  }

  onGone(node: RealNode): void {
    this.states.lose(node, 'it is down');
  }

  onFailure(node: RealNode, { error, origin }: End, ending?: Ending): void {
    const { notes } = this;
    const text = `${ending ? `exits with ${ending.signal || ending.code}` : 'has a crash'}: ${error}`;
    const finding = { property: 'INV-NO-EXCEPTION', site: ending ? 'exit' : 'crash', args: { error, ...origin } };
    const isExcused = this.definition.failOnCrash === 'none' || this.isHarmless(error) || this.withDiskError.has(node);
    notes.quote(node.name, text);
    if (ending !== undefined) this.clients.onStop('exit');
    if (this.states.isMember(node) && (notes.isExpected(finding) || (this.hasBooted && !isExcused)))
      notes.fail(finding, `${node.name} ${text}`);
    notes.wake();
  }

  isHarmless(line: string): boolean {
    return this.matchOf('harmless', line) !== undefined;
  }

  private matchOf(list: 'fatal' | 'harmless', line: string): RegExp | undefined {
    const forms = [withoutColours(line), readableLine(line)];
    return this.definition.logLines?.[list]?.find((pattern) => forms.some((form) => form.search(pattern) >= 0));
  }
}

/** All names are looked up in a file. */
function namesFiles({ hosts }: Schedule): [path: string, content: Buffer][] {
  const lines = ['127.0.0.1 localhost', ...hosts.map(({ name, address }) => `${address} ${name}`)];
  return [
    ['/etc/hosts', Buffer.from(`${lines.join('\n')}\n`)],
    ['/etc/nsswitch.conf', Buffer.from('hosts: files\n')],
  ];
}
