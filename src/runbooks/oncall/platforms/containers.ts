/** What Docker and Kubernetes have in common when they run a user's services: images, and the choice of an instance. */

import { UserError } from '../../../plan/user-error.ts';
import type { Runtime } from '../../../platform/host/runtime.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { DOMAIN, mix2 } from '../../../sim/mix.ts';
import { MINUTE, MS, type Us } from '../../../sim/time.ts';
import { machineAt, type Service, type Site, serviceOn } from '../site.ts';

const repositoryOf = ({ container, kind, name }: Service): string => container.image ?? (kind === 'node' ? name : kind);
export const imageOf = (service: Service, tag = service.release): string =>
  service.pod?.images.get(tag) ?? `${repositoryOf(service)}:${tag}`;
export const poolOf = (site: Site, { pool }: Service): Machine[] => pool.map((host) => machineAt(site, host));
export const keepsFiles = ({ kind, container }: Service): boolean => kind !== 'node' || container.volume === true;

/** Docker's pause before a restart. It doubles with each end in a row that comes soon after a start. */
export const backOffUs = ({ restartMs }: Service, quickEnds: number): Us =>
  Math.max(restartMs * MS, Math.min(MINUTE, restartMs * MS * 2 ** Math.max(0, quickEnds - 1)));

/** The release that an image stands for. Its registry counts only where the config names one. */
function releaseIn(service: Service, image: string): string | undefined {
  const whole = service.container.image === undefined ? image.replace(/.*\//, '') : image;
  return service.releases.find((tag) => imageOf(service, tag) === whole || `${repositoryOf(service)}:${tag}` === whole);
}

/** Lets a platform start the releases of the config as images. */
export function withImages(site: Site, runtime: Runtime): Runtime {
  const [twice] = site.services.filter(
    ({ name, pod }, at) => pod === undefined && site.services.findIndex((each) => each.name === name) < at,
  );
  if (twice !== undefined)
    throw new UserError(
      `defineSystem: operations.services.${twice.host}: another service has the name ${twice.name}`,
      `under ${site.platform}, list the service once and give it \`replicas\``,
    );
  return {
    ...runtime,
    exists: (image, machine) =>
      site.services.some(
        (service) => service.pool.includes(machine?.id ?? service.pool[0]!) && releaseIn(service, image) !== undefined,
      ),
    variablesOf: (machine) => Object.keys(site.programEnv(machine)),
    install(machine, { image, env, unset }) {
      const service = serviceOn(site, machine)!;
      site.install(machine, releaseIn(service, image) ?? service.release, env, unset);
    },
  };
}

/** The first instances are scheduled before a platform has made any container. */
export function installFirst(site: Site): void {
  for (const service of site.services)
    for (const machine of poolOf(site, service)) site.install(machine, service.release, new Map());
}

/** Under `redis.down` only the server is gone and not its machine's process. A new container has it again. */
export function endOutage({ engine }: Site, { id }: Machine): void {
  for (const { fault, hosts } of [...engine.nemesis.inForce])
    if (fault.kind === 'redis.down' && hosts.includes(id))
      engine.appoint(engine.world.nowUs, () => engine.mend(fault.label));
}

/** Spreads connections over instances at random, as kube-proxy and Docker's name server do. */
export function balancer({ engine: { world } }: Site): (machines: readonly Machine[]) => Machine | undefined {
  let choices = 0;
  return (machines) =>
    machines.length < 2
      ? machines[0]
      : machines[(mix2(world.seed, DOMAIN.program, -1, choices++) >>> 0) % machines.length];
}
