/** A pack is a folder beside the bundles. It has the programs and libraries that their runs have read, named by their digests. */
import { hash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { attempt } from '../../plan/attempt.ts';
import { makeFolder, writeUnmasked } from '../../plan/input/write-file.ts';
import type { RealFiles } from '../../plan/real-files.ts';
import { UserError } from '../../plan/user-error.ts';
import { isPackable } from './packable.ts';

/** The value of FIREDRILL_PACK with which no pack is written or read. */
const OFF = 'off';

const nameOf = (digest: string): string => digest.replace('sha256:', '');
const digestOf = (bytes: Buffer): string => `sha256:${hash('sha256', bytes)}`;

/** Each file is searched for secrets once, although many bundles list it. */
const keptOut = new WeakMap<RealFiles, Set<string>>();

/** Bundles that are set apart, such as those of canaries, share the pack of the campaign's other bundles. */
export function packFolderOf(bundle: string): string {
  const beside = join(dirname(bundle), 'pack');
  const shared = beside.replace(/(^|\/)((canaries|corpus)\/runs|excused|logged)\/pack$/, '$1runs/pack');
  return process.env['FIREDRILL_PACK'] || (existsSync(beside) ? beside : shared);
}

/** Adds the files that the pack lacks. Throws what the file system says. */
export function fillPack(folder: string, files: RealFiles): void {
  if (folder === OFF) return;
  const refused = keptOut.get(files) ?? new Set<string>();
  keptOut.set(files, refused);
  for (const [digest, { path, real }] of files.contents()) {
    const place = join(folder, nameOf(digest));
    if (refused.has(digest) || existsSync(place)) continue;
    const bytes = attempt(() => readFileSync(real), undefined);
    if (bytes !== undefined && digestOf(bytes) === digest && isPackable(path, bytes)) {
      makeFolder(folder);
      writeUnmasked(place, bytes);
    } else refused.add(digest);
  }
}

export class DamagedPack extends UserError {}

export class Pack {
  readonly folder: string;
  private readonly checked = new Set<string>();

  /** Without a bundle, it is empty. */
  constructor(bundle: string | undefined) {
    this.folder = bundle === undefined ? OFF : packFolderOf(bundle);
  }

  /** The real path of the file with this digest, if the pack has one. Throws a `UserError` if its contents are others. */
  fileOf(digest: string, path: string): string | undefined {
    const file = resolve(this.folder, nameOf(digest));
    if (this.checked.has(digest)) return file;
    if (this.folder === OFF || !attempt(() => statSync(file).isFile(), false)) return undefined;
    if (attempt(() => digestOf(readFileSync(file)), '') !== digest)
      throw new DamagedPack(
        `${file}: this copy of ${path} in the pack is damaged, because it does not have the digest that the bundle lists`,
        'fetch the pack again, or use --no-pack to run the files of this machine',
      );
    this.checked.add(digest);
    return file;
  }
}
