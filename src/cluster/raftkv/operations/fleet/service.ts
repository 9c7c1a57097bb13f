import type { HostTree } from '../../../../engine/reach.ts';
import type { RunPlan } from '../../../../plan/plan.ts';
import { restartLines, UnitFile } from '../../../../platform/host/unit-file.ts';
import type { Machine } from '../../../../sim/host/machine.ts';
import type { Cluster, Installation } from '../../cluster.ts';
import type { Config } from '../../config.ts';
import { configText, readConfig } from '../../config-file.ts';
import { DATA_DIRECTORY } from '../../layout.ts';
import { settingOf } from '../settings.ts';
import { NEEDS, startProblem } from './limits.ts';

const USER = 'raftkv';
const BINARY = '/usr/local/bin/kvstore';
const CONFIG_FILE = '/etc/raftkv/config.yaml';
const EFFECTIVE = [
  'Environment',
  'EnvironmentFile',
  'MemoryHigh',
  'MemoryMax',
  'CPUQuota',
  'LimitNOFILE',
  'LimitNPROC',
] as const;
/** The runbook's quota, at which a snapshot takes the time that a plan says. */
const CPU_PERCENT = 200;
const [READ, WRITE] = [4, 2] as const;

/** What stands for a release's executable. */
function binaryText(release: string, walVersion: number): string {
  return `kvstore ${release} wal=${walVersion}\n`;
}

function scaled(config: Config, by: (count: number) => number): Config {
  const { snapshotEvery, compactionMargin, cacheSizeMax } = config;
  return {
    ...config,
    snapshotEvery: by(snapshotEvery),
    compactionMargin: by(compactionMargin),
    cacheSizeMax: by(cacheSizeMax),
  };
}

/** RaftKV as it is installed on a host: binary, unit, configuration and data directory, and what a start makes of them. */
export class Service {
  /** Of the process that was started last. */
  release = '';
  /** One that panics as it starts. */
  brokenRelease = '';
  /** Its limits of memory act on a running process, too. */
  readonly unit: UnitFile;
  /** That others hold open, each with a file descriptor. */
  idleConnections = 0;
  private filesMax = Infinity;
  private readonly cluster: Cluster;
  private readonly installation: Installation;
  private readonly tree: HostTree;
  private readonly machine: Machine;
  private readonly plan: RunPlan;
  /** Most starts find what the last one found, and parsing costs more than all else in them. */
  private parsed: { readonly source: string; readonly config: Config | string } | null = null;

  constructor(cluster: Cluster, machine: Machine, tree: HostTree, plan: RunPlan) {
    this.cluster = cluster;
    this.installation = cluster.installations[machine.id]!;
    this.machine = machine;
    this.tree = tree;
    this.plan = plan;
    const lines = [`User=${USER}`, `ExecStart=${BINARY} --config ${CONFIG_FILE}`, ...restartLines(plan.cluster)];
    this.unit = new UnitFile(machine, 'raftkv', lines, EFFECTIVE);
  }

  /** A spare host has the unit, an empty data directory, and the binary in root's home. */
  install(isSpare: boolean): void {
    const { tree } = this;
    const { config, walVersion } = this.installation;
    tree.mountDisk(DATA_DIRECTORY, this.machine.disk, USER);
    tree.write(isSpare ? '/root/kvstore' : BINARY, binaryText('v1.0.0', walVersion), 0o755);
    tree.write('/root/kvstore-v1.1.0', binaryText('v1.1.0', walVersion), 0o755);
    const written = scaled(config, (count) => count * settingOf(this.plan, 'scale'));
    if (!isSpare) this.parsed = { source: configText(written), config: written };
    tree.write(CONFIG_FILE, this.parsed?.source ?? '');
    this.unit.install(tree);
    tree.write('/etc/systemd/journald.conf', '[Journal]\n');
  }

  /** Without a free file descriptor a connection waits in the backlog, until its client gives up. */
  accepts(): boolean {
    if (NEEDS.files + this.idleConnections < this.filesMax) return true;
    this.machine.log('error', () => 'http: Accept error: accept4: too many open files');
    return false;
  }

  /** What the server makes of a file, or the line with which it gives up. */
  configOf(text: string, inherited: ReadonlyMap<string, string>): Config | string {
    const environment = new Map(inherited);
    const secret = environment.get('RAFTKV_JWT_SECRET');
    if (secret !== undefined && !this.cluster.guards.waives('secret-as-documented')) {
      environment.set('RAFTKV_AUTH__JWT_SECRET', secret);
    }
    const source = `${text}${[...environment].join()}`;
    if (this.parsed?.source !== source)
      this.parsed = { source, config: readConfig(text, environment, this.installation.config) };
    return this.parsed.config;
  }

  launch(inherited: ReadonlyMap<string, string>): Config | string {
    const { tree, installation } = this;
    const [, release, walVersion] = /^kvstore (\S+) wal=(\d+)/.exec(tree.read(BINARY) ?? '') ?? [];
    if (release === undefined) return `Failed at step EXEC spawning ${BINARY}`;
    const problem = startProblem(this.unit.settings);
    if (problem !== '') return problem;
    this.filesMax = this.unit.settings.LimitNOFILE;
    this.release = release;
    installation.walVersion = Number(walVersion);
    this.machine.log('info', () => `Starting RaftKV version ${release}`);
    if (release === this.brokenRelease)
      return 'panic: runtime error: invalid memory address or nil pointer dereference';
    const config =
      this.denial(CONFIG_FILE, READ) ||
      this.configOf(tree.read(CONFIG_FILE) ?? '', new Map([...inherited, ...this.unit.environment()]));
    if (typeof config === 'string') return `Failed to load configuration: ${config}`;
    const denial = this.denial(DATA_DIRECTORY, WRITE);
    return denial === '' ? this.effective(config) : `Failed to create store: ${denial}`;
  }

  private effective(written: Config): Config {
    const { guards } = this.cluster;
    const first = this.installation.config;
    const config = { ...scaled(written, (count) => Math.ceil(count / settingOf(this.plan, 'scale'))) };
    config.snapshotCopyUs = Math.floor(
      (config.snapshotCopyUs * CPU_PERCENT) / Math.min(this.unit.settings.CPUQuota, CPU_PERCENT),
    );
    if (config.cacheSizeMax > first.cacheSizeMax && guards.waives('cache-size-read'))
      config.cacheSizeMax = first.cacheSizeMax;
    if (config.bootstrap < first.bootstrap && guards.waives('bootstrap-read')) config.bootstrap = 1;
    return config;
  }

  /** Why the service's user cannot use a path and all below it; '' when it can. */
  private denial(top: string, right: number): string {
    const entries = this.tree.walk(top);
    if (entries.length === 0) return `open ${top}: no such file or directory`;
    const denied = entries.find(({ mode, owner }) => ((owner === USER ? mode >> 6 : mode) & right) === 0);
    return denied === undefined ? '' : `open ${denied.path}: permission denied`;
  }
}
