/** Applies the layers of an image to a tree in memory, as layer.md of the OCI image specification describes it. */
import { posix } from 'node:path';
import { damaged, type ImageFile, LIMITS, pastLimit } from './image.ts';
import type { Member } from './tar-file.ts';

const WHITEOUT = '.wh.';
const OPAQUE = '.wh..wh..opq';
/** Linux's limit. */
const LINKS_MAX = 40;

export const PLAIN_FOLDER: ImageFile = { kind: 'folder', mode: 0o755, uid: 0, gid: 0, size: 0, timeMs: 0 };

/** Follows the symbolic links in an absolute path. The path need not exist, and it never leaves the root. */
export function resolveLinks(asked: string, targetAt: (path: string) => string | undefined): string {
  const rest = asked.split('/');
  let path = '/';
  for (let links = 0; rest.length > 0;) {
    const next = posix.join(path, rest.shift()!);
    const target = targetAt(next);
    if (target === undefined) {
      path = next;
      continue;
    }
    if (++links > LINKS_MAX) throw damaged(`the symbolic links in ${JSON.stringify(asked)} form a loop`);
    if (target.startsWith('/')) path = '/';
    rest.unshift(...target.split('/'));
  }
  return path;
}

export class Layers {
  readonly files = new Map<string, ImageFile>([['/', PLAIN_FOLDER]]);
  private readonly children = new Map<string, Set<string>>([['/', new Set()]]);
  private pathBytes = 0;

  apply(members: readonly Member[]): void {
    // A whiteout hides only what lower layers have, wherever it is in its own layer.
    const own = new Map(members.map((member) => [member.path, member]));
    // A folder of this layer replaces a link below it, and its whiteouts then say nothing about the link's target.
    const targetAt = (path: string): string | undefined => {
      const file = own.get(path) ?? this.files.get(path);
      return file?.kind === 'link' ? file.target : undefined;
    };
    for (const { path } of members) {
      const name = posix.basename(path);
      if (!name.startsWith(WHITEOUT)) continue;
      const folder = resolveLinks(posix.dirname(path), targetAt);
      if (name === OPAQUE) this.empty(folder);
      else this.remove(`${folder.replace(/\/$/, '')}/${name.slice(WHITEOUT.length)}`);
    }
    for (const member of members) if (!member.path.includes(`/${WHITEOUT}`)) this.add(member);
  }

  private placeOf(path: string): string {
    const folder = posix.dirname(path);
    if (this.children.has(folder)) return path;
    const resolved = resolveLinks(folder, (each) => this.files.get(each)?.target);
    return posix.join(resolved, posix.basename(path));
  }

  private add({ path, kind, ...attributes }: Member): void {
    if (path === '/') return;
    const place = this.placeOf(path);
    // The simulation has its own devices.
    if (kind === 'device') this.remove(place);
    else if (kind !== 'hard link') this.put(place, { kind, ...attributes });
    else {
      const linked = this.files.get(this.placeOf(posix.resolve('/', attributes.target!)));
      if (linked === undefined || linked.kind === 'folder')
        throw damaged(`the hard link ${JSON.stringify(path)} leads to no file of the image`);
      this.put(place, linked);
    }
  }

  private put(path: string, file: ImageFile): void {
    // Links and implied folders can make more and longer paths than the archive lists.
    this.pathBytes += path.length;
    if (path.length > LIMITS.pathBytes) throw pastLimit(`${LIMITS.pathBytes} bytes in a path`);
    if (this.pathBytes > LIMITS.allPathBytes) throw pastLimit(`${LIMITS.allPathBytes / 2 ** 20} MiB in all paths`);
    if (this.files.size > LIMITS.entries) throw pastLimit(`${LIMITS.entries} files`);
    const folder = posix.dirname(path);
    if (!this.children.has(folder)) this.put(folder, PLAIN_FOLDER);
    if (file.kind !== 'folder') this.remove(path);
    else if (!this.children.has(path)) this.children.set(path, new Set());
    this.files.set(path, file);
    this.children.get(folder)!.add(path);
  }

  private empty(folder: string): void {
    for (const child of this.children.get(folder) ?? []) this.remove(child);
  }

  private remove(path: string): void {
    if (path === '/' || !this.files.delete(path)) return;
    this.empty(path);
    this.children.delete(path);
    this.children.get(posix.dirname(path))!.delete(path);
  }
}
