/** Gives a JVM an archive of the classes that it may load, so that it need not unpack, parse and verify them at each start. */
import { hash } from 'node:crypto';
import { posix } from 'node:path';
import type { Viewer } from '../../../programs/linux/files/made-up.ts';
import type { Entry } from '../../../programs/linux/files/open-file.ts';
import { namesIn } from '../../../programs/linux/files/paths.ts';
import { madeUpStatus } from '../../../programs/linux/files/status.ts';
import type { MemoryFile } from '../../../programs/linux/tracing/memory-file.ts';
import { digestOf } from '../digests.ts';
import { tracer } from '../tracer.ts';
import { type ClassList, classListOf } from './class-list.ts';
import type { JavaCommand } from './command-line.ts';
import { Derived, type RealFiles, WatchedFiles } from './derived.ts';
import { dumpArchive } from './dump.ts';
import { lookUp } from './look-up.ts';

/** With fewer classes in JAR files, the JDK's own archive does nearly as well. */
const CLASSES_MIN = 100;
const OWN_ARCHIVE =
  /^-Xshare:(off|on|dump)|^-XX:[+-]?(AOT|Shared(Archive|Class)|ArchiveClasses|DumpLoadedClass|\w+SharedSpaces)/;
/** The JVM would reject the archive, or would not use it for the program's classes. */
const PREVENTS =
  /^(-p=|--(module|upgrade-module-path|patch-module|limit-modules|source)|-Xbootclasspath|-javaagent|-agent(lib|path)|-Djava\.system\.class\.loader|-Xverify:all)|^-XX:.?(UseZGC|UseCompressed|UseCompactObjectHeaders|ObjectAlignment|CompactStrings)|^-(Xm[xs]|XX:MaxHeapSize=)((3[1-9]|[4-9]\d|\d{3,})g|(3[1-9]|[4-9]\d|\d{3,})\d{3}m)$/i;
/** A newer JVM complains if these differ from those of the archive. */
const MUST_MATCH = /^--(add-(modules|opens|exports|reads)=|enable-(native-access=|preview))/;

export interface Archive {
  readonly classCount: number;
  /** The class path that the JVM must get in the place of the user's. */
  readonly classPath: string | undefined;
  readonly path: string;
  readonly entry: Entry;
}

const lists = new Derived<ClassList, ClassList & { digest: string }>('class-lists', (list) => ({
  ...list,
  digest: hash('sha256', list.lines.join()),
}));

const archives = new Derived<Uint8Array | string, { memory: MemoryFile; digest: string; size: number } | string>(
  'class-archives',
  (bytes) => {
    if (typeof bytes === 'string') return bytes;
    // Another process may remove the file of the cache at any time.
    const memory = tracer().memoryFile();
    memory.write(bytes, 0);
    return { memory, digest: hash('sha1', bytes).slice(0, 8), size: bytes.length };
  },
  (held) => void (typeof held === 'string' || held.memory.close()),
);

/** Expands each `*`. The launcher finds another order of the files if their folder is on the simulated disk. */
function expand(viewer: Viewer, classPath: string): { entries: string[]; isSorted: boolean } {
  let isSorted = true;
  const entries = classPath.split(':').flatMap((name) => {
    if (!/(^|\/)\*$/.test(name)) return [name || '.'];
    const folder = lookUp(viewer, name.slice(0, -1) || '.');
    const jars = folder ? namesIn(viewer, folder.path).filter((each) => /\.(jar|JAR)$/.test(each)) : [];
    if (folder?.entry.isOnDisk) isSorted = false;
    return jars.map((jar) => name.slice(0, -1) + jar);
  });
  return { entries, isSorted };
}

/** Returns the reason if the user could have an archive and has none. Returns '' if there is no need for one. */
export function archiveFor(viewer: Viewer, java: string, command: JavaCommand): Archive | string {
  const { options, main, isJar, mainAt } = command;
  const { job } = viewer.process;
  if (options.some((option) => OWN_ARCHIVE.test(option)) || main.endsWith('.java')) return '';
  const preventing = options.find((option) => PREVENTS.test(option));
  if (preventing !== undefined) return `of the option ${preventing.replace(/[=:](?![+-]).*/s, '')}`;
  const files: RealFiles = job.container?.options.tree ?? job.tree;
  const real = new WatchedFiles(files);
  const folder = job.seen(viewer.process.folder);
  const absolute = (name: string): string => posix.resolve(folder, name);
  const realOf = (name: string): Entry | null => files.entry(real.resolve(absolute(name)));
  const home = posix.resolve(java, '../..');
  if (realOf(`${home}/lib/modules`)?.real === undefined) return 'it is older than Java 9';
  const { entries, isSorted } = expand(viewer, command.classPath);
  const kinds = Map.groupBy(entries, (name) => lookUp(viewer, name)?.entry.status.kind);
  const [jars = [], folders = []] = [kinds.get('file'), kinds.get('folder')];
  if (jars.length === 0) return '';
  const changed = [java, ...jars].find((name) => lookUp(viewer, name)?.entry.real !== (realOf(name)?.real ?? ''));
  if (changed !== undefined) return `${changed} is on the simulated disk`;

  const program = { home, jars: jars.map(absolute), folders: folders.map(absolute), main: isJar ? undefined : main };
  const digests = jars.map((jar) => digestOf(realOf(jar)!.real!));
  const list = lists.get(files, [program, digests], (watched) => classListOf(watched, program));
  if (list.inJars < CLASSES_MIN) return '';
  // An archive covers only the JAR files at the start of the class path.
  const isInOrder = isSorted && jars.every((jar, at) => entries[at] === jar);
  if (!isInOrder && (mainAt < 0 || list.duplicate !== undefined))
    return `its class path does not begin with its JAR files${list.duplicate ? `, one of which also has ${list.duplicate}` : ''}`;
  const dump = {
    java,
    folder: jars.every(posix.isAbsolute) ? '/' : folder,
    options: ['-cp', jars.join(':'), ...options.filter((option) => MUST_MATCH.test(option))],
  };
  const archive = archives.get(files, [dump, digests, list.digest], (watched) =>
    dumpArchive(viewer.host.addon, watched, { ...dump, lines: list.lines }),
  );
  if (typeof archive === 'string') return archive;
  // With the digest in its name, two runs that differ by their archives show that in their first differing call.
  const path = `/dev/firedrill-${archive.digest}.jsa`;
  return {
    classCount: list.lines.filter((line) => !line.startsWith('@')).length,
    classPath: isInOrder ? undefined : [...jars, ...entries.filter((name) => !jars.includes(name))].join(':'),
    path,
    entry: { status: madeUpStatus('file', path, 0o444, archive.size), real: archive.memory.path, isDerived: true },
  };
}
