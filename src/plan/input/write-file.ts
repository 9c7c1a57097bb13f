import { chmodSync, lstatSync, mkdirSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { attempt, succeeds } from '../attempt.ts';
import { published, withSecretsMasked } from '../publishing/data.ts';
import { IS_CI } from '../publishing/mode.ts';
import { keepWhole } from '../publishing/private.ts';
import type { Published } from '../publishing/text.ts';
import { hasWithheld } from '../publishing/text.ts';
import { warnOfSecrets } from '../secrets/leaving.ts';
import { isUserError, systemReason, UserError } from '../user-error.ts';

/** Turns a refusal of the file system into an error that names `what` could not be written. */
export function orCannotWrite<Value>(what: string, remedy: string, write: () => Value): Value {
  try {
    return write();
  } catch (error) {
    throw isUserError(error) ? error : new UserError(`cannot write ${what}: ${systemReason(error)}`, remedy);
  }
}

export const OTHER_REPORTS = 'free or unlock the folder, or name another one with --reports FOLDER';

/** The same for a file among the reports, whose folder may be new. */
export function writeInReports(path: string, write: () => void): void {
  orCannotWrite(path, OTHER_REPORTS, () => {
    makeFolder(dirname(path));
    write();
  });
}

/** Writes a file in one step, without the text of programs. A reader of JSON on this machine gets that back through `restored`. */
export function writeWhole(path: string, text: string): void {
  const shown = published(text);
  if (text.startsWith('{') && hasWithheld(shown) && !IS_CI) keepWhole(shown, withSecretsMasked(text));
  writePublished(path, shown);
}

export function writePublished(path: string, text: Published): void {
  warnOfSecrets(path, text);
  writeUnmasked(path, text);
}

/** Whether a file that the user has asked for by name is for their own eyes, and so gets the text of programs. */
export function isForOwnEyes(path: string | null, reports: string): boolean {
  const isAmong = (folder: string): boolean => path !== null && resolve(path).startsWith(resolve(folder) + sep);
  return !IS_CI && !isAmong('reports') && (resolve(reports) === resolve('.') || !isAmong(reports));
}

/** For such a file. */
export function writeAskedFor(path: string, text: string, reports: string): void {
  if (isForOwnEyes(path, reports)) writeUnmasked(path, withSecretsMasked(text));
  else writeWhole(path, text);
}

/**
 * Writes a file in one step: under another name first, so that no reader and no full disk ever leaves half of one, and
 * what was there before stays until the new text is whole. A pipe or a device is written to as it is. Throws what the
 * file system says.
 */
export function writeUnmasked(path: string, text: string | Uint8Array): void {
  const place = ordinaryPlace(path);
  if (place === null) {
    writeFileSync(path, text);
    return;
  }
  const unfinished = `${place}.unfinished-${process.pid}`;
  try {
    writeFileSync(unfinished, text, { flush: true });
    const before = statSync(place, { throwIfNoEntry: false });
    if (before !== undefined) chmodSync(unfinished, before.mode & 0o7777);
    renameSync(unfinished, place);
  } catch (error) {
    discard(unfinished);
    throw error;
  }
}

/** The file that a path names, behind its symbolic links; null for what must not be replaced by a file. */
function ordinaryPlace(path: string): string | null {
  if (/^\/(dev|proc)\//.test(path)) return null;
  const found = statSync(path, { throwIfNoEntry: false });
  if (found !== undefined) return found.isFile() ? realpathSync(path) : null;
  // A link to a file that is not there yet makes that file.
  return lstatSync(path, { throwIfNoEntry: false }) === undefined ? path : null;
}

/** Removes the file that a later write to this path would replace. That write reports a place that cannot be changed. */
export function removeFile(path: string): void {
  const place = attempt(() => ordinaryPlace(path), null);
  if (place !== null) discard(place);
}

/** A folder and those above it. Node's own `recursive` calls a read-only file system a missing file. */
export function makeFolder(path: string): void {
  try {
    mkdirSync(path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') return;
    if (code !== 'ENOENT' || dirname(path) === path) throw error;
    makeFolder(dirname(path));
    mkdirSync(path);
  }
}

/** Makes a folder and a file in it, which goes again: what cannot be written must be known before the work. */
export function checkFolder(folder: string): void {
  const probe = join(folder, `probe.unfinished-${process.pid}`);
  try {
    makeFolder(folder);
    writeFileSync(probe, 'firedrill', { flush: true });
    rmSync(probe);
  } catch (error) {
    discard(probe);
    throw new UserError(
      `cannot write into ${folder}: ${systemReason(error)}`,
      'free or unlock the folder, or name another one with --out FOLDER',
    );
  }
}

/** Refuses to write a result over the file that it is made from. */
export function refuseOwnInput(input: string, output: string | null, option: string): void {
  if (output === null || !sameFile(input, output)) return;
  throw new UserError(`${option} ${output} is the very file that is read`, `name another file with ${option}`);
}

export function sameFile(one: string, other: string): boolean {
  // One of them is not there, which is told by whoever reads it.
  return attempt(() => realpathSync(one) === realpathSync(other), false);
}

/** Refuses a place that a file of ours would destroy: a symbolic link, a folder, a pipe, a device. */
export function refuseOddPlace(path: string, what: string, remedy: string): void {
  // Whoever writes there reports an error of the place.
  const found = attempt(() => lstatSync(path, { throwIfNoEntry: false }), undefined);
  if (found === undefined || found.isFile()) return;
  const kind = found.isSymbolicLink() ? 'a symbolic link' : found.isDirectory() ? 'a folder' : 'no ordinary file';
  throw new UserError(`cannot write ${what} ${path}: it is ${kind}`, remedy);
}

function discard(path: string): void {
  // Where nothing could be written nothing can be removed either, and the first error is the one to report.
  succeeds(() => rmSync(path, { force: true }));
}
