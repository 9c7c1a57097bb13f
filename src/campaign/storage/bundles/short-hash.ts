/** The name of a bundle ends with the first eight digits of its run's hash, and commands take those in place of its path. */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { attempt } from '../../../plan/attempt.ts';
import { UserError } from '../../../plan/user-error.ts';
import { commandFor } from '../../target-words.ts';
import { hasRecording } from './recording-file.ts';

const HASH = /^[0-9a-f]{4,16}$/;
/** A second failure of one run has four more digits. */
const NAME = /-([0-9a-f]{8})(-shrunk|-[0-9a-f]{4})?\.json$/;
/** This reaches a downloaded artifact such as `ci/reports/gate/canaries/runs`, and ends soon in a huge tree. */
const DEPTH_MAX = 5;
const FOLDERS_MAX = 5_000;

export const isShrunk = (path: string): boolean => NAME.exec(path)?.[2] === '-shrunk';

/** A file with such a name goes first. */
export const isHash = (word: string): boolean => HASH.test(word) && !existsSync(word);

/** The bundles in the folders called `runs`, the nearest first. */
function bundlesBelow(root: string): string[] {
  const folders = [{ path: root, depth: 0 }];
  const bundles: string[] = [];
  for (const { path, depth } of folders) {
    for (const entry of attempt(() => readdirSync(path, { withFileTypes: true }), [])) {
      const { name } = entry;
      if (basename(path) === 'runs' && NAME.test(name)) bundles.push(join(path, name));
      const isSearched = entry.isDirectory() && name !== 'node_modules' && !name.startsWith('.');
      if (isSearched && depth < DEPTH_MAX && folders.length < FOLDERS_MAX)
        folders.push({ path: join(path, name), depth: depth + 1 });
    }
  }
  return bundles;
}

const wholeHashOf = (path: string): string =>
  attempt(() => String(JSON.parse(readFileSync(path, 'utf8')).expected.hash), NAME.exec(path)![1]!);

/** One path for each run with such a hash. Of the copies of one run it is the newest, preferably with a recording. */
export function bundlesWithHash(hash: string, reports = 'reports'): string[] {
  const writtenMs = (path: string): number => attempt(() => statSync(path).mtimeMs, 0);
  const all = [reports, '.'].flatMap(bundlesBelow);
  const hasRun = (path: string): boolean => wholeHashOf(path).startsWith(hash);
  const named = all.filter((path) => NAME.exec(path)![1]!.startsWith(hash.slice(0, 8)));
  const exact = named.filter(hasRun);
  // `explore` writes the shrunk run into the file of its original, which both hashes then open.
  const paths = (exact.length > 0 ? exact : named.length > 0 && hash.length <= 8 ? named : all.filter(hasRun)).sort(
    (one, other) => Number(hasRecording(other)) - Number(hasRecording(one)) || writtenMs(other) - writtenMs(one),
  );
  const runs = Map.groupBy(paths, (path) => basename(path).replace(NAME, '') + wholeHashOf(path));
  return [...runs.values()].map(([newest]) => newest!);
}

/** The path that a word of the command line stands for. */
export function bundleNamed(word: string, reports?: string): string {
  if (!isHash(word)) return word;
  const [only, ...others] = bundlesWithHash(word, reports).sort();
  if (only === undefined)
    throw new UserError(
      `${word} is neither a file nor the hash of a failure that is saved below this folder`,
      "run the command where the failure was found or its reports were unpacked, or give the path of the failure's file",
    );
  if (others.length === 0) return only;
  throw new UserError(
    `the hash ${word} fits several failures: ${[only, ...others].join(', ')}`,
    'give one of these paths instead',
  );
}

/** A command for people to type. It has the hash only if that leads back to this very file. */
export function commandOn(verb: string, path: string): string {
  const hash = NAME.exec(path)?.[1] ?? '';
  const found = isHash(hash) && !relative('.', path).startsWith('..') ? bundlesWithHash(hash) : [];
  const isClear = found.length === 1 && relative(found[0]!, path) === '';
  return commandFor(verb, isClear ? hash : path);
}
