/** What the key `image` of a program names. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

/** `tag` chooses among several images in one archive or layout, and is '' otherwise. */
export type ImageSource = { readonly name: string } | { readonly path: string; readonly tag: string };

const isArchiveName = (path: string): boolean => /\.(tar|tgz|oci|tar\.(gz|zst))$/.test(path);

/** A project often has a folder with the name of its image, so only a layout makes such a word a path. */
export function sourceOf(given: URL | string, root: string): ImageSource {
  const text = String(given);
  if (text.startsWith('file:')) return { path: fileURLToPath(text), tag: new URL(text).hash.slice(1) };
  const [start = '', tag = ''] = text.split(/#([^#]*)$/);
  const path = resolve(root, start);
  const isPath = /^[./]/.test(start) || isArchiveName(start) || existsSync(resolve(path, 'oci-layout'));
  return isPath ? { path, tag } : { name: text };
}
