import { isSnapshot, snapshotFile } from '../layout.ts';
import type { Context } from './context.ts';
import { errorText, type Task } from './files.ts';
import { encodeImage, flattened, type Image } from './image.ts';
import { snapshotFolder } from './recovery.ts';

const SNAPSHOTS_KEPT = 3;

/** The store's own, oldest first. */
export function snapshotFiles({ host, guards }: Context): string[] {
  return host.disk.files().filter((file) => isSnapshot(snapshotFolder(guards), file));
}

/** Returns the file, or '' when it could not be written. */
export function* writeSnapshot(context: Context, image: Image): Task<string> {
  const { host, files, guards, counters, slab } = context;
  const file = snapshotFile(guards.waives('snapshots-in-folder') ? '' : snapshotFolder(guards), image.sequence);
  const bare = guards.has('ttl-stored') ? image.items : flattened(image.items, 'expiresUs', 0);
  const bytes = encodeImage(
    bare !== image.items && guards.waives('ttl-stored') ? { ...image, items: bare } : image,
    slab,
  );
  const error = yield* files.replace(file, bytes);
  if (error !== '') {
    host.reached('store-snapshot-failed');
    host.log('error', () => `failed to create snapshot: ${errorText(error)}`);
    return '';
  }
  yield* files.remove(snapshotFiles(context).slice(0, -SNAPSHOTS_KEPT));
  counters.snapshots++;
  counters.snapshotBytes = bytes.length;
  host.reached('store-snapshot-written');
  host.log('info', () => `snapshot created: ${file} keys=${image.items.size}`);
  return file;
}
