/** Brings a real cluster up with the config's `setup`, `afterStart` and `ready`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isReadiness, SETUP_HOST, stepsOf } from '../../../system/definition/startup.ts';
import { RealProgram } from '../machine/program.ts';
import type { Schedule } from '../schedule.ts';
import type { Cluster } from './cluster.ts';
import type { HostProgram } from './config.ts';
import type { RealNode } from './node.ts';
import { nowMs, RunProblem } from './notes.ts';

/** A real boot may take much longer than a simulated one, whose processors are never busy. */
const BOOT_MS = 120_000;
const PAUSE_MS = 250;
const ATTEMPT_MS_MAX = 20_000;

/** An error of the config's function is none of ours. */
function holds(ready: () => boolean): boolean {
  try {
    return ready();
  } catch (error) {
    throw new RunProblem(`\`ready\` throws ${error}`);
  }
}

export class Boot {
  private readonly cluster: Cluster;
  private readonly beganMs = nowMs();
  /** The nodes whose `afterStart` has not succeeded since their latest start. */
  private readonly unprepared = new Map<RealNode, number>();
  private lastLine = '';

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  async run(how: Schedule['boot']): Promise<void> {
    const { cluster } = this;
    const { nodes, states, notes } = cluster;
    for (const step of this.stepsOf('afterStart')) cluster.startListeners.push((node) => void this.prepare(step, node));
    for (const node of nodes) node.start();
    states.watch();
    if (how === 'steps') return;
    for (const step of this.stepsOf('setup')) await this.repeat('`setup`', () => this.succeeds(step));
    if (how === 'from-saved-disks') await this.restart();
    else await this.awaitReady();
    await this.repeat('`afterStart`', async () => this.unprepared.size === 0);
    // An adapter's first request is slow, and the first step must not be.
    await Promise.all(
      cluster.clients.names.map((client) => this.repeat(`a read of ${client}`, (nth) => this.reads(client, nth))),
    );
    notes.add('a read from each client before the first step');
    await this.repeat("reading the nodes' states", async () => {
      this.lastLine = states.disagreement(states.due, -1);
      return this.lastLine === '';
    });
    cluster.patienceMs = Math.max(cluster.patienceMs, 2 * (nowMs() - this.beganMs));
    cluster.hasBooted = true;
    notes.log('all', 'the cluster is up');
  }

  /** A simulated run from saved disks begins as after a crash of a cluster that has been set up. */
  private async restart(): Promise<void> {
    const { nodes, notes } = this.cluster;
    await this.awaitReady();
    notes.add('a kill of all nodes before the first step, also in controls, as the simulation began from saved disks');
    await Promise.all(nodes.map((node) => node.kill()));
    await Promise.all(nodes.map(({ host }) => host.disk.syncAll()));
    for (const node of nodes) node.start();
  }

  private async awaitReady(): Promise<void> {
    const { definition, states, nodes } = this.cluster;
    const { ready } = definition;
    const members = nodes.filter((node) => states.isMember(node) && (definition.nodes?.includes(node.name) ?? true));
    for (const step of this.stepsOf('ready'))
      for (const node of members) await this.repeat(`\`ready\` for ${node.name}`, () => this.succeeds(step, node));
    if (!isReadiness(ready) || ready === 'first-write') return;
    const isReady = (node: RealNode): boolean => {
      if (typeof ready === 'function') return holds(() => ready(states.view));
      return 'port' in ready
        ? node.listensOn(ready.port)
        : states.view.logs(node.name).some((line) => line.search(ready.line) >= 0);
    };
    await this.repeat('`ready`', async () => members.every(isReady));
  }

  /** It is no part of the history, because the recorded run had no such read. */
  private async reads(client: string, nth: number): Promise<boolean> {
    const { clients, requests } = this.cluster;
    const { timeoutMs } = clients.workload;
    const result = await clients.perform(client, {
      node: this.cluster.anyNode(nth).name,
      input: requests.read(),
      timeoutMs,
    });
    if ('error' in result) this.lastLine = result.error;
    return result.outcome === 'ok';
  }

  private stepsOf(key: string): HostProgram[] {
    const { hosts, definition } = this.cluster;
    const keys = stepsOf(definition).map(([each]) => each);
    return hosts.find(({ host }) => host.name === SETUP_HOST)?.programs.filter((_, at) => keys[at] === key) ?? [];
  }

  private async prepare(step: HostProgram, node: RealNode): Promise<void> {
    const { life } = node;
    this.unprepared.set(node, life);
    while (node.life === life && !(node.isRunning && (await this.succeeds(step, node)))) await sleep(PAUSE_MS);
    if (node.life === life) this.unprepared.delete(node);
  }

  private async succeeds({ launch }: HostProgram, node?: RealNode): Promise<boolean> {
    const { hosts, notes } = this.cluster;
    const { host } = hosts.find((each) => each.host.name === SETUP_HOST)!;
    const command = host.commandFor({ ...launch, env: { ...launch.env, ...(node && { NODE: node.name }) } }, true);
    const onLine = (line: string): void => {
      this.lastLine = line;
      notes.quote(SETUP_HOST, `prints ${line}`);
    };
    const program = new RealProgram(command, host.disk, { onLine, onCall: (call) => call.go() });
    // A tool may wait for ever on a connection that a fault has broken. The setup meets no fault.
    const timer = setTimeout(() => program.signal('SIGKILL', 'all'), node === undefined ? BOOT_MS : ATTEMPT_MS_MAX);
    return (await program.ended.finally(() => clearTimeout(timer)))?.code === 0;
  }

  private async repeat(what: string, succeeds: (nth: number) => Promise<boolean>): Promise<void> {
    for (let nth = 0; !(await succeeds(nth)); nth++) {
      const down = this.cluster.nodes.find((node) => node.failures > 10 || node.hasFailedForGood);
      if (down !== undefined) throw new RunProblem(`${down.name} does not start, and has printed: ${down.lastLine}`);
      if (nowMs() - this.beganMs > BOOT_MS)
        throw new RunProblem(`${what} has not succeeded after ${BOOT_MS / 1_000} s without faults: ${this.lastLine}`);
      await sleep(PAUSE_MS / 2);
    }
  }
}
