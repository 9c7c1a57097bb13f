/** A pack is a folder beside the bundles. It has the programs and libraries that their runs have read, named by their digests. */
import { hash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { attempt } from '../../../plan/attempt.ts';
import { makeFolder, writeUnmasked } from '../../../plan/input/write-file.ts';
import type { RealFiles } from '../../../plan/real-files.ts';
import { UserError } from '../../../plan/user-error.ts';
import { type SpareFile, writeIfRoom } from '../spare-room.ts';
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

/** By path, the size and time at which a file was found whole. A campaign writes many bundles into one pack. */
const whole = new Map<string, string>();

function isWhole(place: string, digest: string): boolean {
  const found = statSync(place, { throwIfNoEntry: false });
  if (!found?.isFile()) return found !== undefined;
  const state = `${found.size} ${found.ctimeMs}`;
  if (whole.get(place) !== state && attempt(() => digestOf(readFileSync(place)), '') !== digest) return false;
  whole.set(place, state);
  return true;
}

/** A process that was killed while it wrote has left such a file. That of a living process is still being written. */
function removeUnfinished(folder: string): void {
  for (const name of attempt(() => readdirSync(folder), [])) {
    const pid = /^[\da-f]{64}\.unfinished-(\d+)$/.exec(name)?.[1];
    if (pid !== undefined && (Number(pid) === process.pid || !existsSync(`/proc/${pid}`)))
      attempt(() => rmSync(join(folder, name)), undefined);
  }
}

/** Adds the files that the pack lacks, and replaces damaged ones, if there is room. Throws what else the file system says. */
export function fillPack(folder: string, files: RealFiles): void {
  if (folder === OFF) return;
  removeUnfinished(folder);
  const refused = keptOut.get(files) ?? new Set<string>();
  keptOut.set(files, refused);
  const lacking: SpareFile[] = [];
  for (const [digest, { path, real }] of files.contents()) {
    const place = join(folder, nameOf(digest));
    if (refused.has(digest) || isWhole(place, digest)) continue;
    const write = (): void => {
      const bytes = attempt(() => readFileSync(real), undefined);
      if (bytes !== undefined && digestOf(bytes) === digest && isPackable(path, real, bytes)) {
        makeFolder(folder);
        writeUnmasked(place, bytes);
      } else refused.add(digest);
    };
    lacking.push({ path: place, bytes: attempt(() => statSync(real).size, 0), write });
  }
  writeIfRoom('pack', lacking);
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
