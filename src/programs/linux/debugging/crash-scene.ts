/** Where a thread is when it gets a fatal signal. This needs no symbols, so it also works in the libraries of a distribution. */
import { posix } from 'node:path';
import { offsetName, shortName } from '../../../plan/own-code.ts';
import { HOME } from '../../kernel/calls.ts';
import type { CrashScene } from '../surroundings.ts';
import { binaryAt } from '../symbols/binaries.ts';
import { ignoreUnreadable } from '../symbols/elf.ts';
import { demangled } from '../symbols/source-frames.ts';
import type { Process, Thread } from '../tasks/tasks.ts';
import { crashedStackOf, type StackFrame } from './stacks.ts';

const FRAMES_MAX = 10;
/** These run a script, test a condition for one, or pass on the end of the program that they have started. */
const OF_SCRIPTS =
  /^((ba|da|a|k|z)?sh|busybox|(python|perl|ruby)[\d.]*|grep|test|\[|false|env|timeout|flock|su|runuser|gosu|su-exec|tini(-static)?|dumb-init)$/;
/** Every abort passes through these, and a bad pointer that they get is their caller's bug. */
const RUNTIME = /^(lib(c|pthread|stdc\+\+|c\+\+(abi)?|gcc_s|[atl]san|ubsan)|ld)[.-]/;

/** The programs of a distribution are outside the project, and have no debug information. */
function isOfDistribution({ executable, code }: Process): boolean {
  const mapping = code.find(({ path }) => path === executable);
  const binary = mapping && binaryAt(mapping.real);
  if (binary === undefined || binary.launcher !== undefined) return true;
  return !executable.startsWith(`${HOME}/`) && !binary.isGo && !binary.elf.sections.has('.debug_info');
}

/** A user's own program may have such a name too. */
const isPartOfScript = (process: Process): boolean =>
  OF_SCRIPTS.test(posix.basename(process.executable)) && isOfDistribution(process);

/** The name under which a process was started, or '' if it is part of a script. */
export const programOf = (process: Process): string => (isPartOfScript(process) ? '' : process.startedAs);

function fileOf(process: Process, { code: { path } }: StackFrame): string {
  return path === process.executable ? programOf(process) : posix.basename(path).replace(/(?<=\.so\.\d+)\.[.\d]+$/, '');
}

function nameOf(process: Process, frame: StackFrame): string {
  const { binary, address, code } = frame;
  const name = binary.symbolAt(address);
  if (name === undefined) return offsetName(fileOf(process, frame) || posix.basename(code.path), address);
  return /^_[ZR]/.test(name) ? demangled([name]).get(name)! : shortName(name);
}

function placeOf(thread: Thread): Partial<CrashScene> {
  const { process } = thread;
  const all = crashedStackOf(thread);
  const frames = all.filter((frame) => !RUNTIME.test(fileOf(process, frame)));
  const [first = all[0]] = frames;
  if (first === undefined || fileOf(process, first) === '') return {};
  const { path } = first.code;
  const isOfProject = path === process.executable || path.startsWith(`${HOME}/`);
  return {
    file: fileOf(process, first),
    functions: frames.slice(0, FRAMES_MAX).map((frame) => nameOf(process, frame)),
    isInOwnCode: isOfProject && first.binary.routineAt(first.address) !== undefined,
    hasLeftRuntime: first !== all[0],
  };
}

export function sceneOf(thread: Thread, signal: string): CrashScene {
  const bare = { signal, file: programOf(thread.process), functions: [], isInOwnCode: false, hasLeftRuntime: false };
  try {
    return { ...bare, ...placeOf(thread) };
  } catch (error) {
    // A crash must still be reported where a binary cannot be read.
    return ignoreUnreadable(error) ?? bare;
  }
}
