/** Unpacks an archive or a layout, and checks its digests. */
import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { type ContainerImage, damaged } from './image.ts';
import { Layers, resolveLinks } from './layers.ts';
import { type Parts, readManifest } from './manifests.ts';
import { TarReader } from './tar-file.ts';

/** Only these names in a layout's documents are looked up in its real folder. */
const LAYOUT_NAME = /^(index\.json|blobs\/sha256\/[0-9a-f]{64})$/;

function partsOfLayout(folder: string): Parts {
  return (name) => {
    const real = join(folder, name);
    return LAYOUT_NAME.test(name) && statSync(real, { throwIfNoEntry: false })?.isFile() ? real : undefined;
  };
}

/** The manifest usually comes last, and the archive may be compressed. So its files are first copied to `folder`. */
async function partsOfArchive(path: string, folder: string): Promise<Parts> {
  mkdirSync(folder);
  const { members, hasEnd } = await new TarReader(folder).read(path, 'the archive');
  if (!hasEnd) throw damaged(members.length === 0 ? 'the archive is not a tar file' : 'the archive is cut off');
  const tree = new Layers();
  tree.apply(members);
  return (name) => {
    // `docker save` stores a repeated layer as a link.
    const resolved = resolveLinks(posix.resolve('/', name), (each) => tree.files.get(each)?.target);
    const stored = tree.files.get(resolved)?.stored;
    return stored && join(folder, stored);
  };
}

/** The image's folder is made inside `draft`. */
export async function unpack(path: string, tag: string, draft: string): Promise<ContainerImage> {
  const parts = statSync(path).isDirectory() ? partsOfLayout(path) : await partsOfArchive(path, join(draft, 'parts'));
  const { digest, defaults, layers } = readManifest(parts, tag);
  const folder = join(draft, 'image');
  mkdirSync(folder);
  const reader = new TarReader(folder);
  const tree = new Layers();
  for (const [at, layer] of layers.entries()) {
    const found = await reader.read(layer.real, `layer ${at + 1}`);
    if (found.digest !== layer.digest)
      throw damaged(`layer ${at + 1} has the wrong digest: it is ${found.digest}, and should be ${layer.digest}`);
    tree.apply(found.members);
  }
  const used = new Set([...tree.files.values()].map(({ stored }) => stored));
  for (const name of readdirSync(folder)) if (!used.has(name)) rmSync(join(folder, name));
  return { digest, defaults, files: tree.files, folder };
}
