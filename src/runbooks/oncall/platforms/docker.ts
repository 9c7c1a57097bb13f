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
import { FILE_NAMES } from '../../../programs/containers/compose/texts.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { inBackground } from '../link.ts';
import { noteAssumedRestart } from '../rests-on.ts';
import { machineAt, type Platform, type Service, type Site, serviceOn } from '../site.ts';
import { besideFile, ignoredKeys, readComposeFiles } from './compose-file.ts';
import { backOffUs, balancer, endOutage, imageOf, installFirst, keepsFiles, poolOf, withImages } from './containers.ts';

/** The first container has the service's name, and further ones are numbered. */
function placesOf(site: Site, service: Service): ComposeService[] {
  return poolOf(site, service).map((machine, at) => ({
    name: at === 0 ? service.name : `${service.name.replace(/-1$/, '')}-${at + 1}`,
    service: service.host,
    image: imageOf(service),
    command: service.command,
    restart: service.restart,
    machine,
    ports: () => site.kernel(machine)?.sockets.ports ?? [],
    variables: () => Object.entries(site.programEnv(machine)),
    isRemoved: at >= service.replicas,
    ...(keepsFiles(service) ? {} : { created: () => site.resetFiles(machine) }),
  }));
}

const COMPOSE_FILE = /\/(?:docker-)?compose[\w.-]*\.ya?ml$/;

function usualFile({ services }: Site): string {
  const entries = services.map((each) => [
    each.host,
    { image: imageOf(each), restart: each.restart, scale: each.replicas },
  ]);
  return yamlText({ services: Object.fromEntries(entries) });
}

/** Compose merges `compose.override.yaml` into the file that it has found by itself. */
function withOverride(file: string, readFile: (path: string) => string | null): string[] {
  const override = file.replace(/\.(ya?ml)$/, '.override.$1');
  return readFile(override) === null ? [file] : [file, override];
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
  private readonly shipped: ReadonlyMap<string, Wanted>;
  /** The texts of the team's files by their paths, with the compose file that is written for a team without one. */
  private readonly given: ReadonlyMap<string, string>;

  constructor(site: Site, fleet: PlainFleet) {
    const containers = site.services.flatMap((service) => placesOf(site, service));
    this.site = site;
    this.fleet = fleet;
    this.choose = balancer(site);
    const paths = site.files.map(([path]) => path);
    this.file =
      paths.find((path) => FILE_NAMES.includes(path.replace(/.*\//, ''))) ??
      paths.find((path) => COMPOSE_FILE.test(path)) ??
      '/root/compose.yaml';
    this.given = new Map([[this.file, usualFile(site)], ...site.files]);
    this.shipped = this.readFirst();
    for (const each of containers) each.restart = this.shipped.get(each.service)?.restart ?? each.restart!;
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
    if (tree.read(this.file) === null) tree.write(this.file, this.given.get(this.file)!);
  }

  private readFirst(): Map<string, Wanted> {
    const readFile = (path: string): string | null => this.given.get(path) ?? null;
    try {
      return readComposeFiles(withOverride(this.file, readFile), {
        readFile,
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
    machine.startsAtBoot = true;
  }

  stopped(machine: Machine, quickEnds: number): void {
    const { site } = this;
    const {
      restart = 'no',
      livesAtStart = 1,
      service,
    } = this.compose.services.find((each) => each.machine === machine)!;
    const [name, retries] = restart.split(':');
    const isUsedUp = Number(retries) > 0 && machine.incarnation - livesAtStart >= Number(retries);
    const policy = name === 'no' || isUsedUp ? 'no' : name === 'on-failure' ? name : 'always';
    Object.assign(machine.supervisor, { policy, delayUs: backOffUs(serviceOn(site, machine)!, quickEnds) });
    machine.startsAtBoot = policy !== 'no' && (machine.enabled || name === 'always');
    if (!this.shipped.has(service) || site.files.every(([path]) => path !== this.file))
      noteAssumedRestart(site, machine, 'give your compose file');
  }

  ignored(): [path: string, keys: string[]][] {
    const known = this.site.services.map(({ host }) => host);
    return this.site.files.flatMap(([path, text]) =>
      COMPOSE_FILE.test(path) ? [[path, ignoredKeys(text, known)]] : [],
    );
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
    const paths = around.files?.length ? around.files : withOverride(usual, around.readFile);
    const file = readComposeFiles(paths.map(resolve), around);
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
            restart: now?.restart,
            dependsOn: now?.dependsOn?.filter((name) => this.site.services.some(({ host }) => host === name)) ?? [],
          },
        ];
      }),
    );
  }
}
