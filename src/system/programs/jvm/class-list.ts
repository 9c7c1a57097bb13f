/** Chooses the classes for an archive by reading class files. No code of the user's runs for that. */
import { posix } from 'node:path';
import { zipMembers } from '../../../campaign/storage/pack/zip.ts';
import { attempt } from '../../../plan/attempt.ts';
import { classesOfImage, namesInClass } from './class-files.ts';
import type { WatchedFiles } from './derived.ts';

/** Each class of a JAR file takes about 6 kB and a few milliseconds. Those that are farthest from the main class are left out. */
const CLASSES_MAX = 10_000;
/** So many references lead to nine in ten of the classes that ZooKeeper loads of the JDK. Further ones mostly add others. */
const JDK_STEPS = 3;
/** Many libraries mention these, and servers seldom load them. */
const UNLIKELY_MODULES = /^(java\.desktop|jdk\.(compiler|javadoc))$/;

/** All paths are absolute. */
export interface Program {
  /** The folder of the JDK. */
  readonly home: string;
  readonly jars: readonly string[];
  readonly folders: readonly string[];
  /** Undefined if the manifest of the first JAR file names it. */
  readonly main: string | undefined;
}

export interface ClassList {
  /** As `-XX:SharedClassListFile` takes them. */
  readonly lines: readonly string[];
  /** How many of the classes are in JAR files. */
  readonly inJars: number;
  /** A file that both a folder and a JAR file have, so that their order matters. */
  readonly duplicate: string | undefined;
}

type Read = () => Buffer;

const slashed = (name: string): string => name.replaceAll('.', '/');

export function attributeOf(manifest: Read | undefined, name: string): string {
  const text = attempt(() => manifest!().toString(), '').replace(/\r?\n /g, '');
  return new RegExp(`^${name}: *(.*)`, 'im').exec(text)?.[1]?.trim() ?? '';
}

/** The members of each JAR file, followed by those of the files that its manifest adds. */
function readJars(files: WatchedFiles, paths: readonly string[], read = new Map<string, Map<string, Read>>()) {
  for (const path of paths) {
    if (read.has(path)) continue;
    const members = attempt(() => new Map(zipMembers(files.bytes(path)!)), new Map<string, Read>());
    const added = attributeOf(members.get('META-INF/MANIFEST.MF'), 'Class-Path').match(/\S+/g) ?? [];
    const beside = added.map((name) => posix.resolve(posix.dirname(files.resolve(path)), name));
    readJars(files, beside, read.set(path, members));
  }
  return read;
}

/** This asks about few paths, because it stops at the first folder that is missing. */
function isFileIn(files: WatchedFiles, folder: string, name: string): boolean {
  let path = folder;
  for (const part of name.split('/')) {
    path = `${path}/${part}`;
    if (files.entry(path) === null) return false;
  }
  return files.entry(path)!.status.kind !== 'folder';
}

/** Service loaders find these classes, and no other class refers to them. */
function providersIn(members: ReadonlyMap<string, Read>): string[] {
  return [...members]
    .filter(([name]) => name.startsWith('META-INF/services/'))
    .flatMap(([, read]) => attempt(() => read().toString(), '').match(/^[\w.$]+/gm) ?? []);
}

function namesIn(read: Read): ReturnType<typeof namesInClass> {
  return attempt(() => namesInClass(read()), { classes: [], strings: [] });
}

/** Adds the classes of the JDK that lie within a few references of those given. */
function withNeighbours(given: ReadonlySet<string>, ofJdk: ReadonlyMap<string, Read>): Set<string> {
  const reached = new Set(given);
  for (let step = 0, done = 0; step < JDK_STEPS; step++) {
    const latest = [...reached].slice(done);
    done = reached.size;
    for (const name of latest)
      for (const next of namesIn(ofJdk.get(name)!).classes) if (ofJdk.has(next)) reached.add(next);
  }
  return reached;
}

export function classListOf(files: WatchedFiles, { home, jars, folders: named, main }: Program): ClassList {
  const byJar = [...readJars(files, jars).values()];
  const members = new Map(byJar.toReversed().flatMap((each) => [...each]));
  const folders = named.map((folder) => files.resolve(folder));
  const folderWith = (name: string): string | undefined => folders.find((folder) => isFileIn(files, folder, name));
  const ofJdk = new Map<string, Read>();
  for (const [module, name, read] of classesOfImage(files.open(`${home}/lib/modules`)!))
    if (!UNLIKELY_MODULES.test(module)) ofJdk.set(name, read);

  const first = main ?? attributeOf(byJar[0]?.get('META-INF/MANIFEST.MF'), 'Main-Class');
  const reached = new Set([first, ...byJar.flatMap(providersIn)].map(slashed));
  const [inJars, inJdk]: [string[], Set<string>] = [[], new Set()];
  for (const name of reached) {
    const member = members.get(`${name}.class`);
    if (member !== undefined && inJars.push(name) === CLASSES_MAX) break;
    // A class in a folder cannot be archived, but it leads to others.
    const { classes, strings } = namesIn(
      member ?? (() => files.bytes(`${folderWith(`${name}.class`)}/${name}.class`)!),
    );
    for (const next of [...classes, ...strings.map(slashed)])
      if (ofJdk.has(next)) inJdk.add(next);
      else if (members.has(`${next}.class`)) reached.add(next);
    if (member === undefined) for (const next of classes) if (folderWith(`${next}.class`)) reached.add(next);
  }
  // The JDK's own list has the classes of its start, and the forms of its lambdas.
  const usual = (files.bytes(`${home}/lib/classlist`) ?? '').toString().match(/^[^#\n].*/gm) ?? [];
  const isUsual = new Set(usual.map((line) => line.split(' ')[0]));
  const listed = [...withNeighbours(inJdk, ofJdk), ...inJars].filter((name) => !isUsual.has(name));
  return {
    lines: [...usual, ...listed.sort()],
    inJars: inJars.length,
    duplicate: [...members.keys()].find((name) => !name.endsWith('/') && folderWith(name) !== undefined),
  };
}
