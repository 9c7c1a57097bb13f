/** A user's system as its on-call team meets it: a platform, Prometheus, and shells with tools. */

import { type IncidentLog, type Operations, reachOf } from '../../engine/operations.ts';
import type { HostTree, ProgramFiles, Reach } from '../../engine/reach.ts';
import type { OperatorCommand } from '../../platform/host/command.ts';
import { PEOPLE } from '../../platform/host/people.ts';
import { HOST_TOOLS } from '../../platform/host/tools/table.ts';
import { ASKED, HELD } from '../../programs/supervisor/unit.ts';
import { MINUTE, type Us } from '../../sim/time.ts';
import { INJECTORS } from './fault-kinds.ts';
import { Fleet } from './fleet.ts';
import { INCIDENT_MARKS, inject } from './incidents.ts';
import { OF_LATER_VERSIONS, POSTGRES_METRICS } from './monitoring/postgres-exporter.ts';
import { Scraper } from './monitoring/scraper.ts';
import { onServiceHosts } from './platforms/one-host.ts';
import { platformOf } from './platforms/table.ts';
import { POSTGRES_TOOLS } from './postgres/tools.ts';
import { redisCli } from './redis/redis-cli.ts';
import { releaseCommand } from './release-command.ts';
import { restsOn } from './rests-on.ts';
import { type Platform, type Site, serviceOn } from './site.ts';

const WATCH_US_MIN = MINUTE;

/** What only the run itself can do. */
export interface Run {
  /** For how long a recovered system is watched, where that does not depend on its alerts. */
  readonly watchUs: Us | undefined;
  /** Why services or clients are not as they were before the incident; '' when they are. */
  lack(): string;
  finish(): void;
  readonly realPrograms: NonNullable<Reach<Fleet>['realPrograms']>;
  programFiles(host: number): ProgramFiles;
}

/** The values of placeholders as a runbook's variables, so that `$POD_NAME` has that of `pod-name`. The shell keeps its own. */
function variablesOf(values: Site['values']): Record<string, string> {
  const names = (key: string): string[] => [key, key.toUpperCase()].map((name) => name.replace(/[ -]/g, '_'));
  const pairs = Object.entries(values).flatMap(([key, value]) => names(key).map((name) => [name, value] as const));
  return Object.fromEntries(
    pairs.filter(([name]) => /^(?!(PATH|HOME|USER|SHELL|PWD|LANG|IFS|HOSTNAME)$)[A-Za-z_]\w*$/.test(name)),
  );
}

export class OnCall {
  readonly platform: Platform;
  private readonly log: IncidentLog;
  private readonly site: Site;
  private readonly fleet: Fleet;
  private readonly scraper: Scraper;

  constructor(log: IncidentLog, site: Site) {
    this.log = log;
    this.site = site;
    this.fleet = new Fleet(site, log);
    this.platform = this.fleet.platform = platformOf(site, this.fleet);
    this.scraper = this.fleet.scraper = new Scraper(site, this.platform, this.fleet);
    INJECTORS.set(site.engine.world, (strike) => inject(site, this.platform, this.fleet.largeFiles, strike));
  }

  operations(run: Run): Operations {
    const { site, fleet, scraper, platform } = this;
    const tools = [
      ...HOST_TOOLS,
      ...PEOPLE,
      ...POSTGRES_TOOLS,
      ['redis-cli', redisCli],
      ['release', releaseCommand],
    ] as const;
    const commands = new Map<string, OperatorCommand<Fleet>>(tools);
    for (const name of ['systemctl', 'journalctl']) commands.set(name, onServiceHosts(commands.get(name)!));
    const watchUs = (): Us => run.watchUs ?? this.watchUs();
    return {
      reach: reachOf<Fleet>({
        table: { commands },
        fleet,
        attach: (treeOf) => this.attach(treeOf),
        realPrograms: run.realPrograms,
        programFiles: (host) => this.programsShownOn(host, run).map(run.programFiles),
        environment: (host) => this.environment(host),
        resolveHost: (name) =>
          fleet.resolve(name === 'operator' ? site.engine.world.machines[site.operator]!.name : name),
        canReach: (from, to) => fleet.canReach(from, to),
      }),
      acts: fleet.people.records,
      get watchUs() {
        return watchUs();
      },
      placeholders: site.values,
      offered: scraper,
      marks: () => this.marks(),
      isUp: () => this.isUp(),
      restsOn: () => [...restsOn(site, platform, this.log.commands()), ...this.exporterNotes()],
      targets: () => scraper.targets(),
      lack: () => {
        const pending = run.lack() || platform.lack?.() || this.firing();
        return pending === '' ? null : { pending };
      },
      start() {
        platform.start?.();
        scraper.start();
      },
      finish: run.finish,
    };
  }

  /** Every instance listens on a port. A system with a worker that never does is taken to be up after a while. */
  private isUp(): boolean {
    const { site, platform } = this;
    const machines = site.services.flatMap((service) => platform.instances(service));
    return machines.every((machine) => (site.kernel(machine)?.sockets.ports.length ?? 0) > 0);
  }

  private exporterNotes(): string[] {
    return this.log
      .rules()
      .metrics.filter((name) => OF_LATER_VERSIONS.test(name) && POSTGRES_METRICS.includes(name))
      .map((name) => `An alert reads ${name}, which postgres_exporter has only in some versions and settings.`);
  }

  private programsShownOn(name: string, { realPrograms }: Run): number[] {
    const { site } = this;
    const id = site.engine.world.machine(name)?.id;
    const hosts = site.services.flatMap(({ kind, pool }) => (kind === 'node' ? pool : []));
    if (realPrograms.size > 0) hosts.unshift(site.operator);
    return hosts.filter((host) => host === id || (site.oneHost && id === site.operator));
  }

  private marks(): (readonly [string, string])[] {
    const { site } = this;
    const has = (kind: string): boolean => site.services.some((each) => each.kind === kind);
    const own = [...site.engine.world.marks.keys()].filter((mark) => mark.startsWith(ASKED));
    return [
      ['fault:KIND', 'a fault of that kind has taken effect'],
      ['alert:NAME', 'the alert fires'],
      ['operator:STEP', 'the operator begins the step'],
      ['prepared', 'the steps under prepare have ended'],
      ...(has('postgres')
        ? [[INCIDENT_MARKS.idle, 'a session of postgres.idle-sessions has run its SQL'] as const]
        : []),
      ...(has('redis') ? [[INCIDENT_MARKS.full, 'Redis has refused a key of redis.fill'] as const] : []),
      ...own.map((mark) => [HELD + mark.slice(ASKED.length), 'this sometimes() of your code holds'] as const),
      ...site.serverMarks().map((mark) => [mark, 'only for `on` and `until` of a fault'] as const),
    ];
  }

  private get paging(): string[] {
    return this.site.engine.plan.alerts?.mustFire.map(({ id }) => id) ?? [];
  }

  /** A restart resets counters and labels, and so silences an alert. If the cause is still there, it takes as long again to show. */
  private watchUs(): Us {
    const { firstFiredUs } = this.site.engine.nemesis;
    const records = this.log.alerts();
    const shownUs = this.paging.map((id) => records.find((each) => each.id === id)?.pendingUs ?? 0);
    return WATCH_US_MIN + Math.max(0, ...shownUs.map((atUs) => atUs - firstFiredUs));
  }

  /** An incident is not over while its alert fires, or is on its way to fire again. */
  private firing(): string {
    const { paging } = this;
    const alert = this.log.alerts().find(({ id, resolvedUs }) => resolvedUs < 0 && paging.includes(id));
    if (alert !== undefined) return `the alert ${alert.name} still fires`;
    const pending = this.log.pending().find((id) => paging.includes(id));
    return pending === undefined ? '' : `the alert ${pending} is pending`;
  }

  private attach(treeOf: (host: string) => HostTree): void {
    const { site } = this;
    for (const machine of site.engine.world.machines) {
      if (machine.id !== site.operator && serviceOn(site, machine) === undefined) continue;
      for (const [path, bytes] of site.files) treeOf(machine.name).write(path, bytes, 0o755);
    }
    this.fleet.largeFiles.treeOf = treeOf;
    this.platform.attach?.(treeOf);
  }

  /** A container's shell has the variables of its program. One on a host under systemd does not. */
  private environment(host: string): Readonly<Record<string, string>> {
    const { site } = this;
    const machine = site.engine.world.machine(host);
    const service = machine === null ? undefined : serviceOn(site, machine);
    const usual = { ...variablesOf(site.values), ...site.env };
    if (service === undefined) return usual;
    return site.platform === 'systemd'
      ? { ...usual, ...service.shellEnv }
      : { ...site.programEnv(machine!), ...service.shellEnv };
  }
}
