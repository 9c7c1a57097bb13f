/** Lists the places of a JVM from its class files, for those who must know them without a run. */
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { zipMembers } from '../../../campaign/storage/pack/zip.ts';
import { attempt } from '../../../plan/attempt.ts';
import type { PlaceName, UserBinary } from '../../../plan/own-code.ts';
import { ClassFile } from '../../../programs/linux/jvm/class-file.ts';
import type { Commands } from '../../../programs/linux/surroundings.ts';
import { placesIn } from './java-places.ts';
import { OwnClasses } from './own-classes.ts';

const ENDING = '.class';
/** Spring Boot and JAR files for several releases have their classes below these folders. */
const FOLDER_IN_JAR = /^(BOOT-INF\/classes|META-INF\/versions\/\d+)\//;

type Member = readonly [path: string, read: () => Buffer];

/** The folder of the class path in which this class file is. A file of an image has a name that does not tell it. */
function folderOf(file: string): string | undefined {
  const tail = `${new ClassFile(readFileSync(file)).name.replaceAll('.', '/')}${ENDING}`;
  return file.endsWith(tail) ? file.slice(0, -tail.length) : undefined;
}

/** A run opens only some classes of a folder, and others may have places too. */
function membersOf(files: readonly string[]): Member[] {
  const members: Member[] = [];
  const folders = new Set<string>();
  for (const file of files) {
    const read = (): Buffer => readFileSync(file);
    if (file.endsWith('.jar')) members.push(...attempt(() => zipMembers(read()), []));
    else if (file.endsWith(ENDING)) {
      const folder = attempt(() => folderOf(file), undefined);
      if (folder !== undefined) folders.add(folder);
      else members.push(...attempt((): Member[] => [[new ClassFile(read()).name + ENDING, read]], []));
    }
  }
  for (const cwd of folders)
    for (const path of globSync(`**/*${ENDING}`, { cwd })) members.push([path, () => readFileSync(join(cwd, path))]);
  return members;
}

function placesAmong(members: readonly Member[], own: OwnClasses): PlaceName[] {
  return members.flatMap(([path, read]) => {
    const name = path.replace(FOLDER_IN_JAR, '').slice(0, -ENDING.length).replaceAll('/', '.');
    if (!path.endsWith(ENDING) || own.originOf(name) !== 'own') return [];
    // The JVM would not load a damaged class either.
    const places = attempt(() => placesIn(name, new ClassFile(read()).methods()), []);
    return places.map((each) => ({ function: each.function, place: each.place }));
  });
}

const ofPrograms = new WeakMap<Commands, OwnClasses>();

/** The run without faults shows the main class, which is '' if it is unknown. That run may have been made by another process. */
export function noteJvmOf(program: Commands, main: string): void {
  ofPrograms.set(program, new OwnClasses(main || undefined, program.code()[0]?.packages));
}

/** By the own classes and the files of a JVM. */
const known = new Map<string, readonly PlaceName[]>();

function placesOf(programs: readonly Commands[]): PlaceName[] {
  const started = programs.filter((program) => ofPrograms.has(program));
  const byOwn = Map.groupBy(started, (program) => ofPrograms.get(program)!.key);
  return [...byOwn.values()].flatMap((alike) => {
    const own = ofPrograms.get(alike[0]!)!;
    const files = [...new Set(alike.flatMap(({ opened }) => [...opened.values()]))];
    const key = JSON.stringify([own.key, files.map((file) => [file, attempt(() => statSync(file).ctimeMs, 0)])]);
    if (!known.has(key)) known.set(key, placesAmong(membersOf(files), own));
    return known.get(key)!;
  });
}

/** Adds the places of the JVMs that these programs have started to what is known of one of their files. */
export function withJavaPlaces(binary: UserBinary, programs: readonly Commands[]): UserBinary {
  const { path, key, calleesOf, callersOf, placesIn: coveredIn } = binary;
  return {
    path,
    key,
    code: () => binary.code(),
    sleepPlaces: () => ({ places: [...(binary.sleepPlaces?.().places ?? []), ...placesOf(programs)] }),
    ...(calleesOf && { calleesOf: calleesOf.bind(binary) }),
    ...(callersOf && { callersOf: callersOf.bind(binary) }),
    ...(coveredIn && { placesIn: coveredIn.bind(binary) }),
  };
}
