// Three real nodes of ZooKeeper for zookeeper.mjs. They have the settings of its sample configuration.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import client from '../../../test/fixtures/linux/zookeeper/adapter.mjs';
import { start, until } from './processes.mjs';

const IDS = [1, 2, 3];
const JAVA = ['java', '-XX:TieredStopAtLevel=1', '-XX:CompileThresholdScaling=10', '-XX:+UseSerialGC'];
const addressOf = (id) => `127.0.70.${id}`;
const request = (id) => ({ node: addressOf(id), signal: AbortSignal.timeout(20_000) });

export class Cluster {
  nodes = {};
  acknowledged = [];
  sent = 0;
  moreSettings = [];

  constructor(folder, classPath) {
    this.folder = folder;
    this.classPath = classPath;
  }

  folderOf(id) {
    return `${this.folder}/${id}`;
  }

  fileOf(id, name) {
    return `${this.folderOf(id)}/version-2/${name}`;
  }

  launch(id) {
    const folder = this.folderOf(id);
    const settings = [
      ...['tickTime=2000', 'initLimit=10', 'syncLimit=5', 'admin.enableServer=false', `dataDir=${folder}`],
      ...['clientPort=2181', `clientPortAddress=${addressOf(id)}`],
      ...IDS.map((each) => `server.${each}=${addressOf(each)}:2888:3888`),
      ...this.moreSettings,
    ];
    if (this.nodes[id] === undefined) {
      mkdirSync(folder, { recursive: true });
      writeFileSync(`${folder}/myid`, `${id}\n`, { flush: true });
      writeFileSync(`${folder}.cfg`, settings.join('\n'));
    }
    const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
    this.nodes[id] = start([...JAVA, '-cp', this.classPath, main, `${folder}.cfg`]);
  }

  /** Returns when each of these nodes serves or has exited. */
  async start(...ids) {
    for (const id of ids) this.launch(id);
    for (const id of ids) await this.prints(id, / - broadcast/);
  }

  /** Node 2 leads. */
  async boot() {
    await this.start(1, 2);
    await this.start(3);
  }

  async stop(...ids) {
    for (const id of ids) await this.nodes[id].stop('SIGTERM');
  }

  /** Does what `zkCleanup.sh -n 3` and the automatic purge do. */
  async purge(id) {
    const main = 'org.apache.zookeeper.server.PurgeTxnLog';
    const tool = start([...JAVA, '-cp', this.classPath, main, this.folderOf(id), '-n', '3']);
    await until('the purge', () => tool.hasEnded);
  }

  /** Makes a voter an observer, or removes it, as `reconfig` in `zkCli.sh` does. */
  async takeVote(id, removes) {
    const observer = `server.${id}=${addressOf(id)}:2888:3888:observer;${addressOf(id)}:2181`;
    const change = removes ? ['-remove', `${id}`] : ['-add', observer];
    const main = 'org.apache.zookeeper.ZooKeeperMain';
    const tool = start([...JAVA, '-cp', this.classPath, main, '-server', addressOf(2), 'reconfig', ...change]);
    await until('the change of members', () => tool.hasEnded);
    if (!tool.log.includes('Committed new configuration')) throw new Error(tool.log.slice(-500));
  }

  prints(id, pattern) {
    return until(`node ${id} to print ${pattern}`, () => this.nodes[id].hasEnded || pattern.test(this.nodes[id].log));
  }

  /** Each write opens a session first, which is a transaction too. */
  add(count, id = 2, padding = '') {
    const one = (value) => client.add({ ...request(id), value }).then(() => this.acknowledged.push(value));
    return Promise.allSettled(Array.from({ length: count }, () => one(`v${++this.sent}${padding}`)));
  }

  /** The client calls `sync` first, so the node has caught up with its leader. */
  list(id) {
    return until(`node ${id} to serve`, () => client.list(request(id)), 1_000);
  }

  /** Tampers with one kind of system call on one file, as strace's option `inject` describes it. */
  async tamper(id, call, file, how) {
    const filter = ['-P', this.fileOf(id, file), '-e', `trace=${call}`, '-e', `inject=${call}:${how}`];
    const tracer = start(['strace', '-f', ...filter, '-p', `${this.nodes[id].pid}`]);
    await until('strace', () => tracer.log.includes('attached'));
    return tracer;
  }

  /** Stands for a slow network: the leader's threads for its peers get what they have read only after this time. */
  async delayAnswers(leader, ms) {
    const tasks = `/proc/${this.nodes[leader].pid}/task`;
    const isForPeer = (id) => readFileSync(`${tasks}/${id}/comm`, 'utf8').startsWith('LearnerHandler');
    const threads = readdirSync(tasks).filter(isForPeer);
    const tracer = start(['strace', '-e', 'trace=read', '-e', `inject=read:delay_exit=${ms}ms`, '-p', threads.join()]);
    await until('strace', () => tracer.log.includes('attached'));
    return tracer;
  }

  async verdict() {
    const down = IDS.find((id) => this.nodes[id].hasEnded);
    if (down !== undefined) {
      await this.start(down);
      const { hasEnded, log } = this.nodes[down];
      const cause = /(?:Unable to load database on disk|exiting abnormally)\n(.*)/.exec(log)?.[1];
      if (!hasEnded || cause === undefined || cause.includes('BindException'))
        throw new Error(`node ${down} has exited, but not because of its files`);
      const running = IDS.filter((id) => !this.nodes[id].hasEnded).length;
      return [true, `${running} nodes run, and node ${down} does not start: ${cause}`];
    }
    const lists = await Promise.all(IDS.map((id) => this.list(id)));
    const lacking = lists.map((values) => this.acknowledged.filter((value) => !values.includes(value)).length);
    const seen = `the nodes lack ${lacking.join(', ')} of ${this.acknowledged.length} acknowledged writes`;
    return [lacking.some(Boolean), seen];
  }
}
