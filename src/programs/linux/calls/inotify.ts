/** Watching files and folders. */
import { fail } from '../abi.ts';
import { IN, Inotify } from '../files/inotify.ts';
import { FLAG } from '../files/open-file.ts';
import { findExisting } from '../files/paths.ts';
import type { Caller, Calls } from './call.ts';

function inotify_init1({ host, descriptors }: Caller, flags: number): number {
  if (flags & ~(FLAG.O_NONBLOCK | FLAG.O_CLOEXEC)) fail('EINVAL');
  return descriptors.add(new Inotify(host.watches), flags);
}

function inotify_add_watch(caller: Caller, fd: number, pathAt: number, mask: number): number {
  const { watches } = caller.host;
  const inotify = caller.descriptors.getAs(Inotify, fd);
  if (mask === 0 || (mask & IN.MASK_ADD && mask & IN.MASK_CREATE)) fail('EINVAL');
  const { path, entry } = findExisting(caller, caller.memory.text(pathAt), !(mask & IN.DONT_FOLLOW));
  if (mask & IN.ONLYDIR && entry.status.kind !== 'folder') fail('ENOTDIR');
  const known = watches.of(inotify).find((each) => each.path === path);
  if (known !== undefined && mask & IN.MASK_CREATE) fail('EEXIST');
  const watch = known ?? { inotify, wd: ++inotify.lastWd, path, mask };
  watch.mask = mask & IN.MASK_ADD ? watch.mask | mask : mask;
  watches.all.add(watch);
  return watch.wd;
}

function inotify_rm_watch(caller: Caller, fd: number, wd: number): number {
  const { watches } = caller.host;
  return watches.remove(
    watches.of(caller.descriptors.getAs(Inotify, fd)).find((each) => each.wd === wd) ?? fail('EINVAL'),
  );
}

export const INOTIFY_CALLS: Calls = {
  inotify_init: ['', inotify_init1],
  inotify_init1: ['x', inotify_init1],
  inotify_add_watch: ['fsx', inotify_add_watch],
  inotify_rm_watch: ['fi', inotify_rm_watch],
};
