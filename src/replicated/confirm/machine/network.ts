/**
 * The network of a run. This process is in a namespace of its own, which is the router. Each host has a further one,
 * with a single link to the router. No link leads anywhere else.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Tools } from '../outcome.ts';
import { runTool } from './commands.ts';

/** This range is reserved for tests of networks, so no config will give it to a host. */
const ROUTER = '198.18.0.1';
/** The shortest command that prints a line. That line shows that the commands before it are done. */
const MARKER = 'link show lo';

export class Network {
  private readonly tools: Tools;
  private readonly folder: string;
  /** It stays, because starting a process would delay each cut. */
  private readonly ip: ChildProcessWithoutNullStreams;
  private readonly waiting: { resolve(): void; reject(error: Error): void }[] = [];
  /** By address. */
  private readonly hosts = new Map<string, { readonly link: string; readonly namespace: string }>();
  /** Each rule has a priority of its own. Linux would take a rule for all addresses to mean any rule for one of them. */
  private readonly rules = new Map<string, number>();
  private linkCount = 0;

  constructor(tools: Tools, folder: string) {
    this.tools = tools;
    this.folder = folder;
    this.ip = spawn(tools.ip, ['-oneline', '-force', '-batch', '-']);
    createInterface(this.ip.stdout).on('line', () => this.waiting.shift()?.resolve());
    createInterface(this.ip.stderr).on('line', (line) => this.waiting[0]?.reject(new Error(`ip has failed: ${line}`)));
  }

  /** The file that stands for the namespace of a host. */
  namespaceOf(address: string): string {
    return this.hosts.get(address)!.namespace;
  }

  /** Gives a host a new namespace. After a power loss, the connections of its former one must not say goodbye. */
  async connect(address: string): Promise<void> {
    const link = `host${++this.linkCount}`;
    const namespace = join(this.folder, link);
    const former = this.hosts.get(address);
    const inside = [
      'link set lo up',
      `link add eth0 type veth peer name ${link} netns 1`,
      `address add ${address}/32 dev eth0`,
      'link set eth0 up',
      `route add default via ${ROUTER} dev eth0 onlink`,
    ];
    await runTool(this.tools.sandbox, ['network', namespace, this.tools.ip, '-batch', '-'], `${inside.join('\n')}\n`);
    await this.order([
      ...(former ? [`link set ${former.link} down`] : []),
      'link set lo up',
      `address add ${ROUTER}/32 dev ${link}`,
      `link set ${link} up`,
      `route replace ${address} dev ${link}`,
    ]);
    this.hosts.set(address, { link, namespace });
  }

  /** From now on the router silently drops the packets between these addresses, and no others. */
  cut(pairs: readonly (readonly [from: string, to: string])[]): Promise<void> {
    const wanted = new Set(pairs.map(([from, to]) => `from ${from} to ${to} blackhole`));
    const commands: string[] = [];
    for (const rule of wanted) {
      if (this.rules.has(rule)) continue;
      const used = new Set(this.rules.values());
      let priority = 1;
      while (used.has(priority)) priority++;
      this.rules.set(rule, priority);
      commands.push(`rule add priority ${priority} ${rule}`);
    }
    for (const [rule, priority] of this.rules) {
      if (wanted.has(rule)) continue;
      this.rules.delete(rule);
      commands.push(`rule delete priority ${priority}`);
    }
    return this.order(commands);
  }

  private order(commands: readonly string[]): Promise<void> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ resolve, reject });
      this.ip.stdin.write(`${[...commands, MARKER].join('\n')}\n`);
    });
  }
}
