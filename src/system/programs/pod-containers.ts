/** Loads the containers of a pod. This file is loaded only for systems that have some. */

import { UserError } from '../../plan/user-error.ts';
import { Container, type ContainerOptions, type InPod } from '../../programs/linux/container/container.ts';
import type { ImageTree } from '../../programs/linux/container/image-tree.ts';
import { giveToGroup } from '../../programs/linux/container/ownership.ts';
import { PodView, VolumeHomes } from '../../programs/linux/container/pod-view.ts';
import type { Surroundings } from '../../programs/linux/surroundings.ts';
import { ownDiskAt } from '../../sim/disk/own-disks.ts';
import { companionsOf, type Pod, searchPathOf } from '../definition/pods.ts';
import type { AnyProgram } from '../definition/programs.ts';
import { commandsIn, treeOf } from './containers.ts';
import type { PodCommands } from './pods.ts';
import { withAccount } from './service-account.ts';

/** Kubernetes never runs an image's health check, and a group without a user keeps the image's user. */
function inPod(program: AnyProgram, { image }: ImageTree, { sharesProcesses = false }: Pod): AnyProgram {
  const user = program.user?.startsWith(':') ? image.defaults.user.split(':')[0] + program.user : program.user;
  return { ...program, ...(user && { user }), healthCheck: [], init: sharesProcesses };
}

/** The kubelet does not read the image's /etc/passwd, so it cannot tell whether a user with a name is root. */
async function checkedTreeOf(name: string, container: AnyProgram, pod: Pod, root: string): Promise<ImageTree> {
  const tree = await treeOf(withAccount(container, pod), root, pod.context);
  const user = container.user?.split(':')[0] || tree.image.defaults.user.split(':')[0] || '0';
  if (!pod.context?.nonRoot?.includes(name) || Number(user) > 0) return tree;
  const reason = Number(user) === 0 ? 'would run as root' : `its image names the user ${user} and no number`;
  throw new UserError(
    `Kubernetes would not start the container ${name}, because it has runAsNonRoot and ${reason}`,
    "set runAsUser; if your cluster assigns the user, add 'runAsNonRoot' to `ignore` of kubernetes() in the config",
  );
}

interface PodVolume {
  readonly name: string;
  readonly lasts: string | undefined;
  readonly folders: readonly string[];
}

function mountVolumes(
  host: Surroundings,
  main: ContainerOptions,
  volumes: readonly PodVolume[],
  pod: Pod,
  isNewPod: boolean,
): void {
  const { journal } = host.files.files;
  const { fsGroup, checksOnlyRoot = false } = pod.context ?? {};
  const ended = volumes.filter(({ lasts }) => lasts === 'boot' || (isNewPod && lasts === 'pod'));
  new Container(host, main).forget((path) => ended.includes(ownDiskAt(volumes, path)!));
  // Each pod has folders of its own on its node, so no power loss can bring back the files of the last one.
  for (const { lasts, folders } of ended)
    if (lasts === 'pod') journal.commit(journal.pendingOn(journal.diskAt(folders[0]!)));
  if (fsGroup === undefined) return;
  for (const { name, lasts, folders } of volumes)
    if (name !== '') giveToGroup(host, folders, fsGroup, checksOnlyRoot && lasts === undefined);
}

function volumesOf(program: AnyProgram, pod: Pod, homes: VolumeHomes): PodVolume[] {
  const all = [program, ...companionsOf(pod)].flatMap(({ volumes = [] }) => volumes);
  const named = [...Map.groupBy(all, ({ name }) => name)].flatMap(([name, mounts]) => {
    if (name === undefined) return [];
    const folders = [...homes.foldersOf(name), ...mounts.map(({ subPath }) => homes.foldersOf(name, subPath)[0]!)];
    return { name, lasts: mounts[0]!.lasts, folders: [...new Set(folders)] };
  });
  const unknown = Object.keys(program.disks ?? {}).find(
    (key) => !key.startsWith('/') && !named.some(({ name }) => name === key),
  );
  if (unknown !== undefined)
    throw new UserError(
      `disks: the pod of ${pod.name} has no volume ${unknown}`,
      'give the `name` of a volume, or an absolute path',
    );
  return [...named, { name: '', lasts: 'boot', folders: ['/dev/shm'] }];
}

export async function podCommands(program: AnyProgram, pod: Pod, root: string): Promise<PodCommands> {
  const { hostname, cores = 1, ioUring = true } = program;
  const { sharesProcesses = false, subdomain, initContainers = [] } = pod;
  const tree = await checkedTreeOf(pod.name, program, pod, root);
  const homes = new VolumeHomes(tree.mounts);
  const search = searchPathOf(pod);
  const fullName = subdomain && hostname && `${hostname}.${subdomain}.${search[0]}`;
  const placed = (name: string, { mounts }: ImageTree, hasPidOne: boolean): InPod => {
    const view = new PodView(name, name === pod.name, mounts, homes);
    const { limits, fsGroup, groups = [] } = pod.context ?? {};
    const added = { limits: limits?.[name], fsGroup, groups: [fsGroup ?? [], groups].flat() };
    return { name, view, hasPidOne, sharesProcesses, fullName, search, ...added };
  };
  const main = commandsIn(tree, inPod(program, tree, pod), placed(pod.name, tree, true));
  const others = await Promise.all(
    companionsOf(pod).map(async (spec) => {
      const own = await checkedTreeOf(spec.name, spec, pod, root);
      const runsAlone = initContainers.includes(spec) && !spec.keepsRunning;
      const whole = inPod({ ...spec, ...(hostname && { hostname }), cores, ioUring }, own, pod);
      const place = placed(spec.name, own, runsAlone);
      const seenAt = (stored: string): string | undefined => place.view.seen(stored);
      return [spec.name, { ...commandsIn(own, whole, place), seenAt }] as const;
    }),
  );
  const volumes = volumesOf(program, pod, homes);
  const companions = Object.fromEntries(others.map(([name, { container }]) => [name, container!.digest]));
  // The path of an image differs between machines, and its digest stands for it. The context has a digest of its own.
  const described = JSON.stringify([{ ...pod, context: undefined }, companions], (key, value) =>
    key === 'image' ? undefined : value,
  );
  const settings = main.container!.settings + described;
  return {
    ...main,
    container: { ...main.container!, settings, companions },
    launching: [main.launching, described, pod.context],
    pod: {
      spec: pod,
      commands: new Map(others),
      foldersOf: (name) => homes.foldersOf(name),
      mountVolumes: (host, isNewPod) => mountVolumes(host, main.options, volumes, pod, isNewPod),
    },
  };
}
