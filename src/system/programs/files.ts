import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { systemReason, UserError } from '../../plan/user-error.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import type { Image } from '../../programs/node/realm/image.ts';
import type { AnyProgram } from '../definition/programs.ts';

/** An absolute path, and what a host's disk has there at first. */
export type GivenFile = readonly [path: string, content: Uint8Array | 'folder' | 'absent'];

/** A program's `files`. Real ones are read here, once for all runs. */
export function givenFiles(
  { files: listed = {}, disks = {}, image }: AnyProgram,
  placeOf = (name: string): string => posix.resolve(HOME, name),
): GivenFile[] {
  // In a container, the folder of a disk is a volume.
  const folders = image === undefined ? Object.keys(disks).map((folder) => [posix.join(folder, '/'), '']) : [];
  const files: NonNullable<AnyProgram['files']> = { ...Object.fromEntries(folders), ...listed };
  const given = Object.entries(files).flatMap(([name, content]): GivenFile[] => {
    const path = placeOf(name);
    if (content === null) return [[path, 'absent']];
    if (!(content instanceof URL)) return [[path, name.endsWith('/') ? 'folder' : Buffer.from(content)]];
    try {
      return copied(path, fileURLToPath(content));
    } catch (error) {
      throw new UserError(
        `files: cannot copy ${content} to ${name}: ${systemReason(error)}`,
        "name a file or folder as new URL('./config.json', import.meta.url)",
      );
    }
  });
  return given;
}

/**
 * Programs find a given file from the working folder, or from `__dirname`. So it is also placed beside the entry file,
 * unless it would hide a part of the program there.
 */
export function besideEntry(given: readonly GivenFile[], { path: entry, project }: Image): GivenFile[] {
  const folder = posix.dirname(entry);
  if (folder === HOME || folder.includes('/node_modules/')) return [];
  return given.flatMap(([path, content]): GivenFile[] => {
    const beside = folder + path.slice(HOME.length);
    const real = project.at(beside);
    const hides = real !== null && (real.isFolder || /\.[cm]?[jt]sx?$/.test(beside));
    return path.startsWith(`${HOME}/`) && !path.startsWith(`${folder}/`) && !hides ? [[beside, content]] : [];
  });
}

function copied(path: string, real: string): GivenFile[] {
  if (!statSync(real).isDirectory()) return [[path, readFileSync(real)]];
  const names = readdirSync(real).sort((left, right) => (left < right ? -1 : 1));
  return [[path, 'folder'], ...names.flatMap((name) => copied(posix.join(path, name), join(real, name)))];
}
