import { accessSync, constants, globSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { systemReason, UserError } from '../../../plan/user-error.ts';
import { findNamed, saveNamed } from './engines.ts';
import type { ContainerImage } from './image.ts';
import type { ImageSource } from './source.ts';
import { ImageStore } from './store.ts';

/** The number changes with the form of the store. */
const STORE = 'images-1';

/** The nodes of a cluster ask for the same image at the same time. */
const loading = new Map<string, Promise<ContainerImage>>();

async function unpack(path: string, tag: string, draft: string): Promise<ContainerImage> {
  return (await import('./unpack.ts')).unpack(path, tag, draft);
}

/** A text that changes with any file of the archive or layout. */
function stampOf(path: string): string {
  const remedy = 'give the path of an archive or an OCI layout; docker save -o image.tar NAME writes an archive';
  try {
    const names = statSync(path).isDirectory() ? globSync(['index.json', 'blobs/*/*'], { cwd: path }).sort() : [''];
    const stamps = names.map((name) => {
      const status = statSync(join(path, name), { bigint: true });
      accessSync(join(path, name), constants.R_OK);
      if (!status.isFile()) throw new UserError(`${name || 'it'} is not a regular file`, remedy);
      return `${name} ${status.ino} ${status.size} ${status.ctimeNs}`;
    });
    return [path, ...stamps].join('\n');
  } catch (error) {
    throw error instanceof UserError ? error : new UserError(systemReason(error), remedy);
  }
}

async function fromStore(source: ImageSource, store: ImageStore): Promise<ContainerImage> {
  if ('path' in source)
    return store.get(`${stampOf(source.path)}#${source.tag}`, (draft) => unpack(source.path, source.tag, draft));
  const named = await findNamed(source.name);
  return store.get(`${named.tool} ${named.id}`, async (draft) => {
    const archive = join(draft, 'saved.tar');
    await saveNamed(source.name, named, archive);
    return unpack(archive, '', draft);
  });
}

async function load(source: ImageSource, cache: string | null): Promise<ContainerImage> {
  const title = 'name' in source ? source.name : relative('.', source.path);
  const remedy = 'set FIREDRILL_CACHE to a folder that may be written, has room, and is not mounted with noexec';
  try {
    if (cache === null) throw new UserError('there is no cache folder to unpack it in', remedy);
    const image = await fromStore(source, new ImageStore(join(cache, STORE)));
    const stored = [...image.files.values()].find((file) => file.stored)?.stored;
    if (stored !== undefined) accessSync(join(image.folder, stored), constants.X_OK);
    return image;
  } catch (error) {
    if (error instanceof UserError)
      throw new UserError(`cannot use the image ${title}: ${error.problem}`, error.remedy);
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    throw new UserError(`cannot unpack the image ${title} in ${cache}: ${systemReason(error)}`, remedy);
  }
}

/** Unpacks an image into firedrill's cache folder, unless it is there already. */
export function loadImage(source: ImageSource, cache: string | null): Promise<ContainerImage> {
  const key = JSON.stringify([source, cache]);
  const image = loading.get(key) ?? load(source, cache).finally(() => loading.delete(key));
  loading.set(key, image);
  return image;
}
