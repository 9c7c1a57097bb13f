/** Each service is a unit on a host of its own. The link /opt/NAME/current says which release a start runs. */
import type { HostFleet } from '../../cluster/host/host-fleet.ts';
import type { Steps } from '../../cluster/host/tool.ts';
import { serviceUnit } from '../../cluster/host/tools/services/units.ts';
import type { Unit } from '../../cluster/host/unit.ts';
import type { HostTree } from '../../engine/reach.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { inBackground } from '../link.ts';
import { machineAt, type Platform, type Service, type Site, serviceOn } from '../site.ts';

export class Systemd implements Platform {
  private readonly site: Site;
  private readonly fleet: HostFleet;
  private readonly trees = new Map<Machine, HostTree>();
  /** The release that a pipeline last deployed. It counts where a run has no shells, and so no files. */
  private readonly deployed = new Map<Service, string>();

  constructor(site: Site, fleet: HostFleet) {
    this.site = site;
    this.fleet = fleet;
  }

  instances({ pool }: Service): Machine[] {
    return pool.map((host) => machineAt(this.site, host));
  }

  attach(treeOf: (host: string) => HostTree): void {
    for (const service of this.site.services.filter(({ kind }) => kind === 'node')) {
      const [machine] = this.instances(service) as [Machine];
      const tree = treeOf(machine.name);
      this.trees.set(machine, tree);
      for (const tag of service.releases) tree.write(`/opt/${service.name}/releases/${tag}/RELEASE`, `${tag}\n`);
      this.choose(service, service.release);
    }
  }

  starting(machine: Machine): void {
    const service = serviceOn(this.site, machine)!;
    const linked = this.trees.get(machine)?.read(`/opt/${service.name}/current/RELEASE`)?.trim();
    this.site.install(machine, linked ?? this.deployed.get(service) ?? service.release, new Map());
    machine.keepLine(service.name, 'info', `Started ${service.name}.service.`);
  }

  deploy(service: Service, release: string): void {
    this.choose(service, release);
    inBackground(this.site.engine, this.restart(this.instances(service)[0]!));
  }

  /** Under `redis.down` the host's kernel goes on, so the unit has to be told that its server is gone. */
  units(machine: Machine, usual: Unit[]): Unit[] {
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
