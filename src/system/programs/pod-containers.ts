/** Loads the containers of a pod. This file is loaded only for systems that have some. */
import { Container, type InPod } from '../../linux/container/container.ts';
import type { ImageTree } from '../../linux/container/image-tree.ts';
import { PodView, VolumeHomes } from '../../linux/container/pod-view.ts';
import { UserError } from '../../plan/user-error.ts';
import { ownDiskAt } from '../../sim/disk/own-disks.ts';
import { companionsOf, type Pod, searchPathOf } from '../definition/pods.ts';
import type { AnyProgram } from '../definition/programs.ts';
import { commandsIn, treeOf } from './containers.ts';
import type { PodCommands } from './pods.ts';

/** Kubernetes never runs an image's health check, and a group without a user keeps the image's user. */
function inPod(program: AnyProgram, { image }: ImageTree, { sharesProcesses = false }: Pod): AnyProgram {
  const user = program.user?.startsWith(':') ? image.defaults.user.split(':')[0] + program.user : program.user;
  return { ...program, ...(user && { user }), healthCheck: [], init: sharesProcesses };
}

function volumesOf(program: AnyProgram, pod: Pod, homes: VolumeHomes) {
  const all = [program, ...companionsOf(pod)].flatMap(({ volumes = [] }) => volumes);
  const named = all.flatMap(({ name, lasts }) =>
    name === undefined ? [] : { name, lasts, folders: homes.foldersOf(name) },
  );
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
  const tree = await treeOf(program, root);
  const homes = new VolumeHomes(tree.mounts);
  const search = searchPathOf(pod);
  const fullName = subdomain && hostname && `${hostname}.${subdomain}.${search[0]}`;
  const placed = (name: string, { mounts }: ImageTree, hasPidOne: boolean): InPod => {
    const view = new PodView(name, name === pod.name, mounts, homes);
    return { name, view, hasPidOne, sharesProcesses, fullName, search };
  };
  const main = commandsIn(tree, inPod(program, tree, pod), placed(pod.name, tree, true));
  const others = await Promise.all(
    companionsOf(pod).map(async (spec) => {
      const own = await treeOf(spec, root);
      const runsAlone = initContainers.includes(spec) && !spec.keepsRunning;
      const whole = inPod({ ...spec, ...(hostname && { hostname }), cores, ioUring }, own, pod);
      const place = placed(spec.name, own, runsAlone);
      const seenAt = (stored: string): string | undefined => place.view.seen(stored);
      return [spec.name, { ...commandsIn(own, whole, place), seenAt }] as const;
    }),
  );
  const volumes = volumesOf(program, pod, homes);
  const companions = Object.fromEntries(others.map(([name, { container }]) => [name, container!.digest]));
  // The path of an image differs between machines, and its digest stands for it.
  const described = JSON.stringify([pod, companions], (key, value) => (key === 'image' ? undefined : value));
  const settings = main.container!.settings + described;
  return {
    ...main,
    container: { ...main.container!, settings, companions },
    launching: [main.launching, described],
    pod: {
      spec: pod,
      commands: new Map(others),
      foldersOf: (name) => homes.foldersOf(name),
      empty(host, isNewPod) {
        const ended = isNewPod ? ['pod', 'boot'] : ['boot'];
        new Container(host, main.options).forget((path) => ended.includes(ownDiskAt(volumes, path)?.lasts ?? ''));
      },
    },
  };
}
