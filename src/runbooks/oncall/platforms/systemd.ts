/** Each service is a unit on a host of its own. The link /opt/NAME/current says which release a start runs. */

import type { HostTree } from '../../../engine/reach.ts';
import { type HostFleet, type OtherProcess, processOn, SSH_PORT } from '../../../platform/host/host-fleet.ts';
import { lines, type Steps } from '../../../platform/host/tool.ts';
import { serverProcess } from '../../../platform/host/tools/processes/process-table.ts';
import { serviceUnit } from '../../../platform/host/tools/services/units.ts';
import type { Unit } from '../../../platform/host/unit.ts';
import { UnitFile } from '../../../platform/host/unit-file.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND } from '../../../sim/time.ts';
import { inBackground } from '../link.ts';
import { noteAssumedRestart } from '../rests-on.ts';
import { machineAt, type Platform, type Service, type Site, serviceOn } from '../site.ts';

const environmentText = ({ env }: Service): string =>
  lines(
    Object.entries(env).flatMap(([name, value]) =>
      /[\n']/.test(value) ? [] : [`${name}=${/[\s"&;]/.test(value) ? `'${value}'` : value}`],
    ),
  );

/** A crash loop without a start limit is slowed down after so many starts, because each start costs real time. */
const QUICK_STARTS_MAX = 20;
const SLOW_RESTART_US = 2 * SECOND;

/** The team's unit file among `files`, in any folder, and its drop-ins. */
function ownFilesOf({ files }: Site, { name }: Service) {
  return {
    main: files.find(([path]) => path.endsWith(`/${name}.service`)),
    dropIns: files
      .filter(([path]) => path.startsWith(`/etc/systemd/system/${name}.service.d/`) && path.endsWith('.conf'))
      .sort(([one], [other]) => (one < other ? -1 : 1)),
  };
}

export class Systemd implements Platform {
  private readonly site: Site;
  private readonly fleet: HostFleet;
  private readonly files = new Map<Machine, UnitFile>();
  /** The variables that each unit's files gave it at first. */
  private readonly shipped = new Map<Machine, Map<string, string>>();
  private readonly trees = new Map<Machine, HostTree>();
  /** The release that a pipeline last deployed. It counts where a run has no shells, and so no files. */
  private readonly deployed = new Map<Service, string>();

  constructor(site: Site, fleet: HostFleet) {
    this.site = site;
    this.fleet = fleet;
    for (const service of site.services) {
      const { name, command, restart, restartMs } = service;
      const [machine] = this.instances(service) as [Machine];
      const directives = [
        `ExecStart=${command}`,
        `EnvironmentFile=-/etc/default/${name}`,
        `Restart=${restart}`,
        `RestartSec=${restartMs}ms`,
      ];
      const effective = ['StartLimitBurst', 'StartLimitIntervalSec'] as const;
      const variables = service.kind === 'node' ? (['Environment', 'EnvironmentFile'] as const) : [];
      const { main, dropIns } = ownFilesOf(site, service);
      const own = { text: main?.[1], dropIns: dropIns.map(([, text]) => text) };
      this.files.set(machine, new UnitFile(machine, name, directives, [...effective, ...variables], own));
    }
  }

  instances({ pool }: Service): Machine[] {
    return pool.map((host) => machineAt(this.site, host));
  }

  unitFile(machine: Machine): UnitFile | undefined {
    return this.files.get(machine);
  }

  attach(treeOf: (host: string) => HostTree): void {
    for (const [machine, file] of this.files) file.install(treeOf(this.shownOn(machine).name));
    for (const service of this.site.services.filter(({ kind }) => kind === 'node')) {
      const [machine] = this.instances(service) as [Machine];
      const tree = treeOf(this.shownOn(machine).name);
      this.trees.set(machine, tree);
      tree.write(`/etc/default/${service.name}`, environmentText(service));
      this.shipped.set(machine, this.files.get(machine)!.environment());
      for (const tag of service.releases) tree.write(`/opt/${service.name}/releases/${tag}/RELEASE`, `${tag}\n`);
      this.choose(service, service.release);
    }
  }

  starting(machine: Machine): void {
    const service = serviceOn(this.site, machine)!;
    const linked = this.trees.get(machine)?.read(`/opt/${service.name}/current/RELEASE`)?.trim();
    // A release has variables of its own, so only what an operator has changed is put on top of them.
    const now = this.files.get(machine)!.environment();
    const shipped = this.shipped.get(machine) ?? now;
    const changed = [...now].filter(([name, value]) => shipped.get(name) !== value);
    const added = new Map([...this.fleet.managerEnvironment(machine), ...changed]);
    const removed = [...shipped.keys()].filter((name) => !now.has(name) && !added.has(name));
    this.site.install(machine, linked ?? this.deployed.get(service) ?? service.release, added, removed);
    if (this.site.isStrict()) this.files.get(machine)!.onStart(this.site.engine.world.nowUs);
    machine.keepLine(service.name, 'info', `Started ${service.name}.service.`);
  }

  stopped(machine: Machine, quickEnds: number): void {
    const service = serviceOn(this.site, machine)!;
    const file = this.files.get(machine)!;
    const { Restart: policy, RestartSec } = file.settings;
    const delayUs = !file.hasLimit && quickEnds > QUICK_STARTS_MAX ? Math.max(RestartSec, SLOW_RESTART_US) : RestartSec;
    Object.assign(machine.supervisor, { policy, delayUs });
    file.onStop(this.site.engine.world.nowUs);
    if (file.hasHitLimit) machine.keepLine(service.name, 'error', 'Start request repeated too quickly.');
    else if (ownFilesOf(this.site, service).main === undefined)
      noteAssumedRestart(this.site, machine, `give its unit file ${service.name}.service`);
  }

  ignored(): [path: string, keys: string[]][] {
    return [...this.files].flatMap(([machine, file]) => {
      const { main, dropIns } = ownFilesOf(this.site, serviceOn(this.site, machine)!);
      return [...(main === undefined ? [] : [main]), ...dropIns].map(([path, text]): [string, string[]] => [
        path,
        file.ignoredIn(text),
      ]);
    });
  }

  deploy(service: Service, release: string): void {
    this.choose(service, release);
    inBackground(this.site.engine, this.restart(this.instances(service)[0]!));
  }

  units(machine: Machine, usual: Unit[]): Unit[] {
    const shown = this.shownBy(machine).flatMap((each) => this.withRedisDown(each, [serviceUnit(this.fleet, each)]));
    return [...this.withRedisDown(machine, usual), ...shown];
  }

  published(machine: Machine, port: number): Machine | undefined {
    if (!this.site.oneHost || machine.id !== this.site.operator || port === SSH_PORT) return undefined;
    return [...this.shownBy(machine), machineAt(this.site, this.site.monitor)].find((each) =>
      this.fleet.listens(each, port),
    );
  }

  processes(machine: Machine): OtherProcess[] {
    return this.shownBy(machine).flatMap((each) => {
      const process = serverProcess(this.fleet, each);
      // On their own hosts, all services count their processes alike.
      return process === null
        ? []
        : [{ ...process, pid: process.pid + 100 * each.id, ports: processOn(this.fleet, each).ports }];
    });
  }

  /** The host whose shells see the files of a service. */
  private shownOn(machine: Machine): Machine {
    return this.site.oneHost ? machineAt(this.site, this.site.operator) : machine;
  }

  /** The machines of the services that a host shows as its own. */
  private shownBy(host: Machine): Machine[] {
    return [...this.files.keys()].filter((machine) => machine !== host && this.shownOn(machine) === host);
  }

  /** Under `redis.down` the host's kernel goes on, so the unit has to be told that its server is gone. */
  private withRedisDown(machine: Machine, usual: Unit[]): Unit[] {
    const { engine } = this.site;
    const down = [...engine.nemesis.inForce].find(
      ({ fault, hosts }) => fault.kind === 'redis.down' && hosts.includes(machine.id),
    );
    const name = serviceOn(this.site, machine)?.name;
    return usual.map((unit) => {
      if (down === undefined || unit.name !== name) return unit;
      const start = (): void => {
        unit.start();
        engine.mend(down.fault.label);
      };
      return { ...unit, state: 'failed', result: 'signal', pid: 0, start };
    });
  }

  private choose(service: Service, release: string): void {
    const folder = `/opt/${service.name}`;
    const tree = this.trees.get(this.instances(service)[0]!);
    const before = tree?.read(`${folder}/current/RELEASE`)?.trim() ?? release;
    this.deployed.set(service, release);
    tree?.link(`${folder}/previous`, `${folder}/releases/${before}`);
    tree?.link(`${folder}/current`, `${folder}/releases/${release}`);
  }

  private *restart(machine: Machine): Steps<void> {
    const unit = serviceUnit(this.fleet, machine);
    yield* unit.stop('a deployment');
    unit.start();
  }
}
