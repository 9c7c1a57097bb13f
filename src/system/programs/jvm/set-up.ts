/** Adds to each `java` command of a run what makes it cheap, wherever a program starts one (docs/reference/speed.md). */

import { posix } from 'node:path';
import { factsIn } from '../../../plan/facts/fact-log.ts';
import { UserError } from '../../../plan/user-error.ts';
import type { Viewer } from '../../../programs/linux/files/made-up.ts';
import type { LinuxHost } from '../../../programs/linux/host.ts';
import { argumentsFor } from '../../../programs/linux/tasks/exec.ts';
import { noteMainClass } from '../../code/java/own-classes.ts';
import { digestOf } from '../digests.ts';
import { type Archive, archiveFor } from './archive.ts';
import { readJavaCommand } from './command-line.ts';
import { lookUp, textAt } from './look-up.ts';
import { mainClassOf } from './main-class.ts';
import { knownOptions, optionsToAdd } from './options.ts';

const VARIABLE = 'FIREDRILL_JVM';
const [OFF, NO_ARCHIVE] = ['off', 'no-archive'];
/** Where HotSpot is from its launcher's folder: since Java 9, in a JDK 8, and in a JRE 8. */
const LIBRARIES = ['../lib/server', '../jre/lib/amd64/server', '../lib/amd64/server'];

function sentenceOf(main: string, options: readonly string[], archive: Archive | string): string {
  const ofArchive = typeof archive === 'string' ? [] : [`an archive of ${archive.classCount} classes`];
  const added = [...ofArchive, ...(options.length === 0 ? [] : [options.join(' ')])].join(', and ') || 'nothing';
  const first = `firedrill added to the JVM of ${posix.basename(main)}: ${added}.`;
  if (typeof archive === 'string')
    return archive === '' ? first : `${first} It has no class archive, because ${archive}.`;
  return archive.classPath === undefined ? first : `${first} Its JAR files were moved to the front of its class path.`;
}

function withAdditions(viewer: Viewer, java: string, argv: readonly Buffer[], variables: readonly Buffer[]) {
  const { job } = viewer.process;
  const env = Object.fromEntries(variables.map((each) => each.toString().split(/=(.*)/s)));
  const command = readJavaCommand(argv.slice(1).map(String), env, (path) => textAt(viewer, path));
  noteMainClass(viewer.process, command && mainClassOf(viewer, command));
  const wish = env[VARIABLE] ?? job.launch.env[VARIABLE];
  if (wish === OFF) return argv;
  const library = LIBRARIES.map((each) => lookUp(viewer, posix.join(java, '..', each, 'libjvm.so'))).find(Boolean);
  const real = library?.entry.real;
  if (real === undefined || command === undefined) return argv;
  const known = knownOptions(real, digestOf(real));
  // Another JVM than HotSpot knows none of them.
  if (known.length === 0) return argv;
  const options = optionsToAdd(command.options, known);
  const archive = wish === NO_ARCHIVE ? `${VARIABLE} is ${NO_ARCHIVE}` : archiveFor(viewer, java, command);
  if (options.length > 0 || archive !== '') {
    const facts = factsIn(job.surroundings.world);
    facts.add('jvms', { sentence: sentenceOf(command.main, options, archive) });
    if (typeof archive === 'string' && archive !== '') facts.note('missingArchives', { reason: archive });
  }
  const buffers = (words: readonly string[]): Buffer[] => words.map((word) => Buffer.from(word));
  if (typeof archive === 'string') return argv.toSpliced(1, 0, ...buffers(options));
  job.derivedFiles.set(archive.path, archive.entry);
  // The last class path counts.
  const classPath = archive.classPath === undefined ? [] : ['-cp', archive.classPath];
  return argv
    .toSpliced(1 + command.mainAt, 0, ...buffers(classPath))
    .toSpliced(1, 0, ...buffers([...options, `-XX:SharedArchiveFile=${archive.path}`]));
}

/** Arguments carry the additions, because a JVM announces the options of a variable in its output. */
export function setUpJvms(host: LinuxHost): void {
  argumentsFor.set(host, (process, path, argv, env) => {
    const wish = process.job.launch.env[VARIABLE];
    if (wish && wish !== OFF && wish !== NO_ARCHIVE)
      throw new UserError(`env: ${VARIABLE} is ${wish}`, `set it to ${OFF} or ${NO_ARCHIVE}, or leave it out`);
    return path.endsWith('/java') ? withAdditions({ host, process }, path, argv, env) : argv;
  });
}
