/** Each service is a unit on a host of its own. The link /opt/NAME/current says which release a start runs. */

import type { HostTree } from '../../../engine/reach.ts';
import { type HostFleet, type OtherProcess, processOn, SSH_PORT } from '../../../platform/host/host-fleet.ts';
import { lines, type Steps } from '../../../platform/host/tool.ts';
import { serverProcess } from '../../../platform/host/tools/processes/process-table.ts';
import { serviceUnit } from '../../../platform/host/tools/services/units.ts';
import type { Unit } from '../../../platform/host/unit.ts';
import { UnitFile, variablesIn } from '../../../platform/host/unit-file.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { inBackground } from '../link.ts';
import { machineAt, type Platform, type Service, type Site, serviceOn } from '../site.ts';

const environmentText = ({ env }: Service): string =>
  lines(
    Object.entries(env).flatMap(([name, value]) =>
      /[\n']/.test(value) ? [] : [`${name}=${/[\s"&;]/.test(value) ? `'${value}'` : value}`],
    ),
  );

export class Systemd implements Platform {
  private readonly site: Site;
  private readonly fleet: HostFleet;
  private readonly files = new Map<Machine, UnitFile>();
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
      this.files.set(
        machine,
        new UnitFile(machine, name, directives, service.kind === 'node' ? ['Environment', 'EnvironmentFile'] : []),
      );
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
      for (const tag of service.releases) tree.write(`/opt/${service.name}/releases/${tag}/RELEASE`, `${tag}\n`);
      this.choose(service, service.release);
    }
  }

  starting(machine: Machine): void {
    const service = serviceOn(this.site, machine)!;
    const linked = this.trees.get(machine)?.read(`/opt/${service.name}/current/RELEASE`)?.trim();
    // A release has variables of its own, so only what an operator has changed is put on top of them.
    const shipped = variablesIn(environmentText(service));
    const changed = [...this.files.get(machine)!.environment()].filter(([name, value]) => shipped.get(name) !== value);
    const added = new Map([...this.fleet.managerEnvironment(machine), ...changed]);
    this.site.install(machine, linked ?? this.deployed.get(service) ?? service.release, added);
    machine.keepLine(service.name, 'info', `Started ${service.name}.service.`);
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
