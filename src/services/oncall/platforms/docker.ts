/** The services are the containers of one Compose project, whose daemon runs on the operator's host. */

import type { HostTree } from '../../../engine/reach.ts';
import { UserError } from '../../../plan/user-error.ts';
import { Compose, type ComposeCaller, type ComposeService, type Wanted } from '../../../platform/host/compose.ts';
import { type Docker, daemonOf } from '../../../platform/host/docker.ts';
import { SSH_PORT } from '../../../platform/host/host-fleet.ts';
import { Ending } from '../../../platform/host/misuse.ts';
import type { PlainFleet } from '../../../platform/host/plain-fleet.ts';
import type { Steps } from '../../../platform/host/tool.ts';
import { daemonUnit } from '../../../platform/host/tools/containers/docker-compose.ts';
import { create, start, stop } from '../../../platform/host/tools/containers/docker-containers.ts';
import type { Unit } from '../../../platform/host/unit.ts';
import { yamlText } from '../../../platform/host/yaml-documents.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { inBackground } from '../link.ts';
import { machineAt, type Platform, type Service, type Site } from '../site.ts';
import { besideFile, FILE_NAMES, readComposeFiles } from './compose-file.ts';
import { balancer, endOutage, imageOf, installFirst, keepsFiles, poolOf, withImages } from './containers.ts';

/** The first container has the service's name, and further ones are numbered. */
function placesOf(site: Site, service: Service): ComposeService[] {
  return poolOf(site, service).map((machine, at) => ({
    name: at === 0 ? service.name : `${service.name.replace(/-1$/, '')}-${at + 1}`,
    service: service.host,
    image: imageOf(service),
    command: service.command,
    machine,
    ports: () => site.kernel(machine)?.sockets.ports ?? [],
    variables: () => Object.entries(site.programEnv(machine)),
    isRemoved: at >= service.replicas,
    ...(keepsFiles(service) ? {} : { created: () => site.resetFiles(machine) }),
  }));
}

export class OnDocker implements Platform {
  private readonly site: Site;
  private readonly fleet: PlainFleet;
  private readonly compose: Compose;
  private readonly choose: ReturnType<typeof balancer>;
  /** The team's own compose file among `files`, or the one that is written in its place. */
  private readonly file: string;
  private tree: HostTree | null = null;
  /** That file as it was at first. Its variables are those of the real hosts, so only changes of them count. */
  private shipped = new Map<string, Wanted>();

  constructor(site: Site, fleet: PlainFleet) {
    const containers = site.services.flatMap((service) => placesOf(site, service));
    this.site = site;
    this.fleet = fleet;
    this.choose = balancer(site);
    this.file = site.files.find(([path]) => FILE_NAMES.includes(path.replace(/.*\//, '')))?.[0] ?? '/root/compose.yaml';
    this.compose = new Compose(
      site.engine.world.network,
      machineAt(site, site.operator),
      `${site.namespace}_default`,
      containers,
    );
    this.compose.read = (around) => this.read(around);
    const docker: Docker = { ...daemonOf(containers), compose: this.compose };
    fleet.runtime = withImages(site, fleet.runtime);
    fleet.docker.set(this.compose.host, docker);
  }

  attach(treeOf: (host: string) => HostTree): void {
    const tree = (this.tree = treeOf(this.compose.host.name));
    const services = this.site.services.map((each) => [each.host, { image: imageOf(each), scale: each.replicas }]);
    if (tree.read(this.file) === null) tree.write(this.file, yamlText({ services: Object.fromEntries(services) }));
    try {
      this.shipped = readComposeFiles([this.file], {
        readFile: (path) => tree.read(path),
        env: new Map(Object.entries(this.site.env)),
      });
    } catch (error) {
      if (!(error instanceof Ending)) throw error;
      throw new UserError(
        `defineSystem: operations.files: ${error.message.trim()}`,
        `correct ${this.file}, or set its variables in operations.env`,
      );
    }
  }

  start(): void {
    installFirst(this.site);
  }

  starting(machine: Machine): void {
    endOutage(this.site, machine);
  }

  units(machine: Machine, usual: Unit[]): Unit[] {
    return machine === this.compose.host ? [...usual, daemonUnit(this.fleet, this.compose)] : usual;
  }

  /** A service of which no container is left is still meant to have one. */
  instances(service: Service): Machine[] {
    const existing = this.containersOf(service).map(({ machine }) => machine);
    return existing.length > 0 ? existing : poolOf(this.site, service).slice(0, 1);
  }

  route(name: string): Machine | undefined {
    const { services, aliases } = this.compose;
    const named = services.filter((each) => each.service === name);
    const meant = named.length > 0 ? named : services.filter((each) => each.name === name);
    return (
      this.choose(meant.map(({ machine }) => machine).filter((machine) => machine.isUp && aliases.has(machine))) ??
      meant[0]?.machine
    );
  }

  /** Every port on which a container listens is published on the daemon's host. */
  published(host: Machine, port: number): Machine | undefined {
    if (host !== this.compose.host || port === SSH_PORT) return undefined;
    const machines = [...this.compose.aliases.keys(), machineAt(this.site, this.site.monitor)];
    return machines.find((machine) => this.fleet.listens(machine, port));
  }

  /** A pipeline writes the new tag into the compose file or its `.env`, and makes the containers anew. */
  deploy(service: Service, release: string): void {
    const containers = this.containersOf(service);
    const [before, image] = [containers[0]?.image ?? imageOf(service), imageOf(service, release)];
    const { tree, file } = this;
    const text = tree?.read(file) ?? '';
    const variable = new RegExp(`${before.replace(/.*\/|:.*/g, '')}:\\$\\{?(\\w+)`).exec(text)?.[1];
    const dotEnv = besideFile(file, '.env');
    if (variable === undefined) tree?.write(file, text.replaceAll(before, image));
    else
      tree?.write(
        dotEnv,
        `${(tree.read(dotEnv) ?? '').replace(new RegExp(`^${variable}=.*\n?`, 'm'), '').replace(/[^\n]$/, '$&\n')}${variable}=${release}\n`,
      );
    inBackground(this.site.engine, this.replace(containers, image));
  }

  private *replace(containers: readonly ComposeService[], image: string): Steps<void> {
    const caller = { fleet: this.fleet, machine: this.compose.host, args: { name: 'a deployment' } };
    for (const container of containers) {
      yield* stop(caller, container);
      create(caller, container, { image });
      start(caller, container);
    }
  }

  private containersOf({ host }: Service): ComposeService[] {
    return this.compose.services.filter(({ service, isRemoved }) => service === host && isRemoved !== true);
  }

  /** Where the working folder has no compose file, a runbook is taken to mean the project's. */
  private read(around: ComposeCaller): Map<string, Wanted> {
    const resolve = (path: string): string => around.resolvePath?.(path) ?? path;
    const usual = FILE_NAMES.find((name) => around.readFile(name) !== null) ?? this.file;
    const file = readComposeFiles((around.files?.length ? around.files : [usual]).map(resolve), around);
    return new Map(
      this.site.services.map((service) => {
        const [now, first] = [file.get(service.host), this.shipped.get(service.host)];
        const changed = [...(now?.env ?? [])].filter(([name, value]) => first?.env.get(name) !== value);
        // An image that the config does not know, such as `postgres:16` or `latest`, stands for the first release.
        const isFirst =
          now?.image !== undefined && now.image === first?.image && !this.fleet.runtime.exists?.(now.image);
        return [
          service.host,
          {
            image: isFirst ? imageOf(service) : now?.image,
            env: new Map(changed),
            replicas: now?.replicas ?? service.replicas,
          },
        ];
      }),
    );
  }
}
