/** Which of a node's executables the debugger follows. */
import { posix } from 'node:path';
import type { Engine } from '../../../engine/engine.ts';
import { UserError } from '../../../plan/user-error.ts';
import { programOf } from '../../../programs/linux/debugging/crash-scene.ts';
import type { Process } from '../../../programs/linux/tasks/tasks.ts';
import { ownBinaryIn } from '../../../system/code/own-binary.ts';
import { programsOf } from '../moment.ts';

export interface Executable {
  readonly names: readonly string[];
  readonly hasSymbols: boolean;
  readonly isOfScript: boolean;
  /** Whether all its libraries have the same paths on the real machine. */
  readonly hasLocalLibraries: boolean;
}

/** The real file, where there is one. It tells two releases apart that have the same path on their host. */
export const fileOf = ({ job, executable }: Process): string => job.tree.loaded.get(executable) ?? executable;

/** Adds each executable that runs on the node, by its file. */
export function noteExecutables(engine: Engine, node: number, executables: Map<string, Executable>): void {
  const code = programsOf(engine)?.code;
  if (code === undefined) return;
  code.onHost = (host, linux) => {
    if (host !== node) return;
    linux.onCode.push((thread, mapping) => {
      const { process } = thread;
      // The code of the executable comes before that of its libraries.
      const executable = executables.get(fileOf(process)) ?? {
        names: [],
        hasSymbols: ownBinaryIn(thread, mapping) !== undefined,
        isOfScript: programOf(process) === '',
        hasLocalLibraries: true,
      };
      const names = [...new Set([...executable.names, process.startedAs, posix.basename(process.executable)])];
      const isLocal = mapping.path === process.executable || mapping.path === mapping.real;
      const hasLocalLibraries = executable.hasLocalLibraries && isLocal;
      executables.set(fileOf(process), { ...executable, names, hasLocalLibraries });
    });
  };
}

const isJava = ({ names }: Executable): boolean => names.includes('java');

/** A node with a JVM gets a Java debugger, unless the user has chosen another of its executables. */
export function wantsJava(executables: ReadonlyMap<string, Executable>, wanted: string | undefined): boolean {
  return [...executables.values()].some(
    (each) => isJava(each) && (wanted === undefined || each.names.includes(posix.basename(wanted))),
  );
}

/** The files that may be the node's server. Those with symbols go before the tools that a start script calls. */
export function candidatesAmong(
  executables: ReadonlyMap<string, Executable>,
  node: string,
  wanted: string | undefined,
): Map<string, Executable> {
  const all = [...executables.values()];
  const isNamed = ({ names }: Executable): boolean => names.includes(posix.basename(wanted ?? ''));
  const tests: ((each: Executable) => boolean)[] =
    wanted === undefined ? [(each) => each.hasSymbols, (each) => !each.isOfScript, () => true] : [isNamed];
  const test = tests.find((each) => all.some(each));
  if (test === undefined)
    throw new UserError(
      `--program ${wanted}: no such executable runs on ${node}`,
      `name one of ${[...new Set(all.map(({ names }) => names[0]))].join(', ')}`,
    );
  return new Map([...executables].filter(([, each]) => test(each)));
}
