/** What a pod finds in its volumes beside its own files. */
import type { Mount } from '../../programs/linux/container/image-tree.ts';
import type { PodContext } from '../definition/pod-context.ts';

/** The kubelet names this folder after the time at which it wrote the files. */
const VERSION_FOLDER = '..2026_02_06_10_00_00.1000000000';

/** The kubelet replaces all keys in one step by replacing the link `..data` (pkg/volume/util/atomic_writer.go of Kubernetes). */
function behindLinks(contents: NonNullable<Mount['contents']>): Partial<Mount> {
  const names = Object.keys(contents).map((path) => path.split('/')[0]!);
  return {
    contents: Object.fromEntries(Object.entries(contents).map(([path, file]) => [`${VERSION_FOLDER}/${path}`, file])),
    links: { '..data': VERSION_FOLDER, ...Object.fromEntries(names.map((name) => [name, `..data/${name}`])) },
    folders: { [VERSION_FOLDER]: 0o755 },
  };
}

/** Both are at the root of a volume, so a mount of a part of it has neither. */
export function asOnKubernetes(mount: Mount, context: PodContext | undefined): Mount {
  const { name = '', subPath, contents } = mount;
  if (context === undefined || subPath || Object.hasOwn(contents ?? {}, '')) return mount;
  if (contents !== undefined) return { ...mount, ...behindLinks(contents) };
  return context.lostAndFound?.includes(name) ? { ...mount, folders: { 'lost+found': 0o700 } } : mount;
}
