/** What programs have learned about real files apart from their contents. A marker file or a mode can turn a sync off. */

import { posix } from 'node:path';
import { ANSWER_PARTS, LISTED, LOOKED_FOR, MISSING } from '../plan/attested-keys.ts';
import { areOneName, hasDigest } from '../plan/name-digest.ts';
import { withoutSettings, withoutUnknownWords } from '../plan/publishing/file-names.ts';
import { HOME } from '../programs/kernel/calls.ts';
import type { Image } from '../programs/node/realm/image.ts';
import { answerOf, kindWords, listingWords, pathIn, questionsTo } from '../system/programs/tree-answers.ts';

/** A store asks for ever new names in the folder of its data. Beyond so many, the folder's listing stands for them. */
const ABSENT_NAMES_MAX = 200;
/** Whether a linked package exists depends on what has been resolved so far. The code that is loaded has its digest. */
const OF_LINKED = /^\/linked(\/|$)/;
/** These have no real files, and their paths have pids. */
const OF_KERNEL = /^\/(proc|sys|dev)\//;
/** The job that runs a gate leaves such files in the project's folder. */
const OUTPUT = /\.(log|out|err|txt|json|xml|md|html|gz|zip)$/;

/** The tree of Linux programs has the project too. */
const exists = ({ commands, project }: Image, path: string): boolean =>
  (commands ? commands.tree.entry(path) : project.at(path)) !== null;

const isFolderOfProject = ({ commands, project }: Image, path: string): boolean =>
  !commands?.container && project.at(path)?.isFolder === true;

const mayBeOutput = ({ project }: Image, path: string): boolean =>
  posix.dirname(path) === HOME && (OUTPUT.test(path) || project.at(path)?.isFolder === true);

/** The questions of its programs that a build records. `read` has the paths whose contents it records. */
export function lookupsOf(image: Image, read: ReadonlySet<string>): string[] {
  const { commands, project } = image;
  // Those are the mounted paths. The digest of the image covers the others.
  if (commands?.container) return [...read].map((path) => path + LOOKED_FOR);
  const ofNode = commands?.argv
    ? []
    : [
        ...[...project.looked].map((path) => path + LOOKED_FOR),
        ...[...project.listed].map((folder) => folder + LISTED),
      ];
  const questions = [...(commands ? questionsTo(commands.tree) : []), ...ofNode];
  const pathsOf = (use: string): string[] =>
    questions
      .flatMap((question) => (question.endsWith(use) ? pathIn(question) : []))
      .filter((path) => (commands && read.has(path)) || !(OF_LINKED.test(path) || OF_KERNEL.test(path)));
  const listed = new Set(pathsOf(LISTED));
  const asked = new Set(pathsOf(LOOKED_FOR).map((path) => firstAbsent(image, path)));
  // A listing asks about each name in its folder.
  const isCounted = (path: string): boolean => read.has(path) || !(listed.has(HOME) && mayBeOutput(image, path));
  const looked = [...Map.groupBy(asked, (path) => posix.dirname(path))].flatMap(([folder, paths]) => {
    const present = paths.filter((path) => exists(image, path) && isCounted(path));
    const absent = paths.filter((path) => !exists(image, path));
    // A program looks for its markers before it has made many files.
    if (absent.length > ABSENT_NAMES_MAX) listed.add(folder);
    return [...present, ...absent.slice(0, ABSENT_NAMES_MAX).map((path) => publishedPath(image, path))];
  });
  return [...looked.map((path) => path + LOOKED_FOR), ...[...listed].map((folder) => folder + LISTED)];
}

/** A path without a file is a program's text. Only in the project can `answerTo` find a file by the digest of its name. */
export function publishedPath(image: Image, path: string): string {
  if (exists(image, path)) return path;
  const { dir, base } = posix.parse(path);
  return isFolderOfProject(image, dir) ? posix.join(dir, withoutUnknownWords(base)) : withoutSettings(path);
}

/** A missing folder stands for all paths below it. */
function firstAbsent(image: Image, path: string): string {
  const folder = posix.dirname(path);
  return folder !== '/' && !exists(image, path) && !exists(image, folder) ? firstAbsent(image, folder) : path;
}

/** The lookup of the file whose name has this digest, if its folder has one now. */
function withRealName(image: Image, lookup: string): string {
  const { dir, base } = posix.parse(pathIn(lookup));
  const names = isFolderOfProject(image, dir) ? image.project.names(dir) : [];
  const name = names.find((each) => areOneName(each, base));
  return name === undefined ? lookup : posix.join(dir, name) + LOOKED_FOR;
}

/** The present answer to one of those lookups. */
export function answerTo(image: Image, stored: string): string {
  const { commands, project } = image;
  const lookup = hasDigest(stored) ? withRealName(image, stored) : stored;
  const path = pathIn(lookup);
  const isCounted = (name: string): boolean => !mayBeOutput(image, `${path}/${name}`);
  if (commands && commands.tree.entry(path)?.target === undefined) return answerOf(commands.tree, lookup, isCounted);
  // Node programs see what a link in the project leads to, as Linux programs did in earlier releases.
  const found = commands?.container ? null : project.at(path);
  const isListed = found?.isFolder && lookup.endsWith(LISTED);
  const followed =
    found && (isListed ? listingWords(project.names(path).filter(isCounted)) : kindWords(found.isFolder, found.size));
  const link = commands ? answerOf(commands.tree, lookup) : found && found.target !== path && `link to ${found.target}`;
  return [link || [], followed ?? []].flat().join(ANSWER_PARTS) || MISSING;
}
